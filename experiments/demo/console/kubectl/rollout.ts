import { type Rollout, rolloutHistory } from "../../../../addons/dashboard/core/rollout.ts";
import { asRecord, equalJson, getPath, setPath } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { applyJsonPatch } from "../../../../api/patch/json_patch.ts";
import { controllerRevisions, replicaSets } from "../../../../api/resources.ts";
import { escapeForTerminal } from "../../../../base/printable.ts";
import { alignColumns } from "../../../../base/text_table.ts";
import { nullIfNotFound } from "../../../../client/errors.ts";
import type { FlagForms } from "../arguments.ts";
import { flat } from "./describe/layout.ts";
import { templateLines } from "./describe/pod.ts";
import { groupKindText } from "./discovery.ts";
import { kubectlError } from "./errors.ts";
import { filenameFlag } from "./files.ts";
import { warnOfMarkedPods } from "./not_modelled.ts";
import { reclaimedManager } from "./ownership.ts";
import { changeCause } from "./record.ts";
import { daemonSetProgress, deploymentProgress, type Progress, statefulSetProgress } from "./rollout_progress.ts";
import { type Found, nameText, selectObjects, selectorFlag, targetOf } from "./selection.ts";
import type { KubectlCommand, KubectlSession } from "./session.ts";
import { Writer } from "./writer.ts";

const progressByKind = new Map<string, (object: KubeObject) => Progress>([
  ["Deployment", deploymentProgress],
  ["DaemonSet", daemonSetProgress],
  ["StatefulSet", statefulSetProgress],
]);

const restartedAt = "kubectl.kubernetes.io/restartedAt";

/** Defines a subcommand that acts on each chosen workload. */
function onWorkloads(
  { summary, example, flags = {}, unsupported, act }: {
    readonly summary: string;
    readonly example: string;
    readonly flags?: FlagForms;
    /** Returns the message for an object that has no rollouts. */
    unsupported(found: Found): string;
    act(session: KubectlSession, found: Found): Promise<void>;
  },
): KubectlCommand {
  return {
    summary,
    examples: [example],
    flags: { ...selectorFlag, ...filenameFlag, ...flags },
    async run(session) {
      if (session.given.operands.length === 0 && !session.given.text("filename")) {
        throw kubectlError("required resource not specified");
      }
      const all = await selectObjects(session, session.given.operands, { needsName: false });
      if (all.length + session.failures.length === 0) {
        session.printError(`No resources found in ${session.namespace} namespace.`);
      }
      for (const found of all) {
        if (found.info.group === "apps" && progressByKind.has(found.info.kind)) {
          await session.attempt(() => act(session, found));
        } else session.failures.push(`error: ${unsupported(found)}`);
      }
    },
  };
}

function noVisitorText(what: string, found: Found): string {
  const { group, kind } = found.info;
  return `error retrieving ${what} for "${groupKindText(found.info)}", no visitor method exists for {${group} ${kind}}`;
}

/** Returns a name such as `deployments.apps "web"`. */
function resourceText({ info: { resource, group }, object }: Found): string {
  return `${group === "" ? resource : `${resource}.${group}`} "${object.metadata?.name}"`;
}

export const rolloutStatus = onWorkloads({
  summary: "follow a rollout until it is complete",
  example: "rollout status deployment/web",
  flags: { timeout: { value: "<duration>" }, watch: { short: "-w" } },
  unsupported: (found) => `no status viewer has been implemented for ${groupKindText(found.info)}`,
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
    warnOfMarkedPods(session, [{ info, object }]);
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
  flags: { revision: { value: "<number>" } },
  unsupported: (found) => noVisitorText("history", found),
  async act(session, found) {
    const wanted = session.integer("revision") ?? 0;
    if (wanted < 0) throw kubectlError(`revision must be a positive integer: ${wanted}`);
    if (wanted > 0) return await printRevision(session, found, wanted);
    const rows = (await historyOf(session, found)).toReversed()
      .map(({ revision, cause }) => [`${revision}`, escapeForTerminal(cause) || "<none>"]);
    const lines = rows.length === 0
      ? ["No rollout history found."]
      : [...alignColumns([["REVISION", "CHANGE-CAUSE"], ...rows], { gap: "  " }), ""];
    session.print([nameText(found), ...lines].join("\n"));
  },
});

async function printRevision(session: KubectlSession, found: Found, wanted: number): Promise<void> {
  const record = (await recordsOf(session, found)).find((each) =>
    rolloutHistory(found.object.metadata?.uid ?? "", [each])[0]?.revision === wanted
  );
  if (record === undefined) throw kubectlError("unable to find the specified revision");
  const template = asRecord(getPath(record, "spec", "template") ?? getPath(record, "data", "spec", "template"));
  const cause = record.metadata?.annotations?.[changeCause];
  if (cause && found.info.kind === "Deployment") setPath(template, ["metadata", "annotations", changeCause], cause);
  // kubectl leaves the tabs of this description to the terminal.
  session.print([`${nameText(found)} with revision #${wanted}`, ...flat(templateLines(template)), ""].join("\n"));
}

function pauseCommand(verb: "pause" | "resume", summary: string): KubectlCommand {
  const paused = verb === "pause";
  const unsupported = (found: Found) => `${resourceText(found)} ${paused ? "pausing" : "resuming"} is not supported`;
  return onWorkloads({
    summary,
    example: `rollout ${verb} deployment/web`,
    unsupported,
    async act(session, found) {
      const { info, object } = found;
      if (info.kind !== "Deployment") throw kubectlError(unsupported(found));
      if ((getPath(object, "spec", "paused") ?? false) === paused) {
        throw kubectlError(`${resourceText(found)} is ${paused ? "already" : "not"} paused`);
      }
      await session.client.patch(info, targetOf(object), "merge", { spec: { paused: paused || null } });
      session.print(`${nameText(found)} ${verb}d`);
    },
  });
}

export const rolloutPause = pauseCommand("pause", "let changes of a Deployment start no rollout");
export const rolloutResume = pauseCommand("resume", "roll the changes of a paused Deployment out");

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
    await new Writer(session).patch(found, "json", patch, { manager: reclaimedManager });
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

async function historyOf(session: KubectlSession, found: Found): Promise<Rollout[]> {
  return rolloutHistory(found.object.metadata?.uid ?? "", await recordsOf(session, found));
}

async function recordsOf({ client }: KubectlSession, { info, object }: Found): Promise<KubeObject[]> {
  const records = info.kind === "Deployment" ? replicaSets : controllerRevisions;
  return (await client.list(records, { namespace: targetOf(object).namespace })).items;
}
