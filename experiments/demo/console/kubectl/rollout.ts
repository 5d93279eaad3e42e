import { type Rollout, rolloutHistory } from "../../../../addons/dashboard/core/rollout.ts";
import { equalJson, getPath } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { applyJsonPatch } from "../../../../api/patch/json_patch.ts";
import { controllerRevisions, replicaSets } from "../../../../api/resources.ts";
import { escapeForTerminal } from "../../../../base/printable.ts";
import { alignColumns } from "../../../../base/text_table.ts";
import { nullIfNotFound } from "../../../../client/errors.ts";
import type { FlagForms } from "../arguments.ts";
import { kubectlError } from "./errors.ts";
import { daemonSetProgress, deploymentProgress, type Progress, statefulSetProgress } from "./rollout_progress.ts";
import { type Found, nameText, selectObjects, selectorFlag, targetOf } from "./selection.ts";
import type { KubectlCommand, Session } from "./session.ts";

const progressByKind = new Map<string, (object: KubeObject) => Progress>([
  ["Deployment", deploymentProgress],
  ["DaemonSet", daemonSetProgress],
  ["StatefulSet", statefulSetProgress],
]);

const restartedAt = "kubectl.kubernetes.io/restartedAt";
const changeCause = "kubernetes.io/change-cause";

/** Defines a subcommand that acts on each chosen workload. */
function onWorkloads(
  { summary, example, flags = {}, unsupported, act }: {
    readonly summary: string;
    readonly example: string;
    readonly flags?: FlagForms;
    /** Returns the message for an object that has no rollouts. */
    unsupported(found: Found): string;
    act(session: Session, found: Found): Promise<void>;
  },
): KubectlCommand {
  return {
    summary,
    examples: [example],
    flags: { ...selectorFlag, ...flags },
    async run(session) {
      if (session.given.operands.length === 0) throw kubectlError("required resource not specified");
      const all = await selectObjects(session, session.given.operands, { needsName: false });
      if (all.length + session.failures.length === 0) {
        session.print(`No resources found in ${session.namespace} namespace.`);
      }
      for (const found of all) {
        if (found.info.group === "apps" && progressByKind.has(found.info.kind)) {
          await session.attempt(() => act(session, found));
        } else session.failures.push(`error: ${unsupported(found)}`);
      }
    },
  };
}

function groupKindText({ info: { kind, group } }: Found): string {
  return group === "" ? kind : `${kind}.${group}`;
}

function noVisitorText(what: string, found: Found): string {
  const { group, kind } = found.info;
  return `error retrieving ${what} for "${groupKindText(found)}", no visitor method exists for {${group} ${kind}}`;
}

/** Returns a name such as `deployments.apps "web"`. */
function resourceText({ info: { resource, group }, object }: Found): string {
  return `${group === "" ? resource : `${resource}.${group}`} "${object.metadata?.name}"`;
}

export const rolloutStatus = onWorkloads({
  summary: "follow a rollout until it is complete",
  example: "rollout status deployment/web",
  flags: { timeout: { value: "<duration>" }, watch: { short: "-w" } },
  unsupported: (found) => `no status viewer has been implemented for ${groupKindText(found)}`,
  async act(session, { info, object }) {
    const { name, namespace } = targetOf(object);
    let lastLine = "";
    const isDone = await session.until(session.timeoutMs, async () => {
      const current = await session.client.get(info, name, namespace).catch(nullIfNotFound);
      const progress = current && progressByKind.get(info.kind)?.(current);
      if (!progress) throw kubectlError("object has been deleted");
      if (progress.line !== lastLine) session.print(progress.line);
      lastLine = progress.line;
      return progress.isDone || session.given.text("watch") === "false";
    });
    if (!isDone) throw kubectlError("timed out waiting for the condition");
  },
});

export const rolloutRestart = onWorkloads({
  summary: "replace all pods of a workload, a few at a time",
  example: "rollout restart deployment/web",
  unsupported: (found) => `${resourceText(found)} restarting is not supported`,
  async act(session, found) {
    const { info, object } = found;
    if (getPath(object, "spec", "paused") === true) {
      throw kubectlError(`${resourceText(found)} can't restart paused deployment (run rollout resume first)`);
    }
    const time = new Date(session.context.subject.platform.clock.now()).toISOString().replace(/\.\d+/, "");
    if (getPath(object, "spec", "template", "metadata", "annotations", restartedAt) === time) {
      throw kubectlError(
        `failed to create patch for ${object.metadata?.name}: if restart has already been triggered within the past ` +
          "second, please wait before attempting to trigger another",
      );
    }
    const patch = { spec: { template: { metadata: { annotations: { [restartedAt]: time } } } } };
    await session.client.patch(info, targetOf(object), "merge", patch);
    session.print(`${nameText(found)} restarted`);
  },
});

export const rolloutHistoryCommand = onWorkloads({
  summary: "list the revisions of a workload",
  example: "rollout history deployment/web",
  unsupported: (found) => noVisitorText("history", found),
  async act(session, found) {
    const rows = (await historyOf(session, found)).toReversed()
      .map(({ revision, cause }) => [`${revision}`, escapeForTerminal(cause) || "<none>"]);
    const lines = rows.length === 0
      ? ["No rollout history found."]
      : [...alignColumns([["REVISION", "CHANGE-CAUSE"], ...rows], { gap: "  " }), ""];
    session.print([nameText(found), ...lines].join("\n"));
  },
});

export const rolloutUndo = onWorkloads({
  summary: "go back to the previous revision",
  example: "rollout undo deployment/web",
  flags: { toRevision: { value: "<number>" } },
  unsupported: (found) => noVisitorText("rollbacker", found),
  async act(session, found) {
    const { info, object } = found;
    const wanted = session.integer("toRevision") ?? 0;
    const history = await historyOf(session, found);
    const chosen = wanted === 0 ? history[1] : history.find(({ revision }) => revision === wanted);
    const isDeployment = info.kind === "Deployment";
    if (chosen === undefined) {
      if (wanted !== 0) throw kubectlError(`unable to find specified revision ${wanted} in history`);
      const name = object.metadata?.name;
      throw kubectlError(
        isDeployment ? `no rollout history found for deployment "${name}"` : "no last revision to roll back to",
      );
    }
    if (getPath(object, "spec", "paused") === true) {
      throw kubectlError(
        "you cannot rollback a paused deployment; resume it first with 'kubectl rollout resume' and try again",
      );
    }
    if (equalJson(applyJsonPatch(object, chosen.patch), object)) {
      return session.print(`${nameText(found)} skipped rollback (current template already matches revision ${wanted})`);
    }
    const patch = isDeployment ? [...chosen.patch, restoredCause(object, chosen)] : chosen.patch;
    await session.client.patch(info, targetOf(object), "json", patch);
    session.print(`${nameText(found)} rolled back`);
  },
});

/** The controller copies a Deployment's change cause to the revision, so the old one must come back with its template. */
function restoredCause({ metadata }: KubeObject, { cause }: Rollout): object {
  const { [changeCause]: _current, ...others } = metadata?.annotations ?? {};
  return {
    op: "add",
    path: "/metadata/annotations",
    value: { ...others, ...cause !== "" && { [changeCause]: cause } },
  };
}

async function historyOf({ client }: Session, { info, object }: Found): Promise<Rollout[]> {
  const records = info.kind === "Deployment" ? replicaSets : controllerRevisions;
  const { items } = await client.list(records, { namespace: targetOf(object).namespace });
  return rolloutHistory(object.metadata?.uid ?? "", items);
}
