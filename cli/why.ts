import type { Pod } from "../api/gen/types.ts";
import { isPodTerminal } from "../api/pods.ts";
import { pods } from "../api/resources.ts";
import { isNotFound } from "../client/mod.ts";
import { failedError, usageError } from "../cluster/system/mod.ts";
import type { SchedulingExplanation } from "../scheduler/mod.ts";
import { adminClient, cliPlatform } from "../cluster/host/access/mod.ts";
import { requireRunning } from "../cluster/operations/control/mod.ts";
import { requireScheduler } from "../cluster/options/mod.ts";
import { explainScheduling } from "../cluster/wiring/mod.ts";
import type { ClusterSpec } from "../cluster/model/mod.ts";
import { print, table } from "./output.ts";
import { escapeForTerminal } from "../base/printable.ts";

/** The maximum number of nodes shown in text output. `-o json` is not truncated. */
const shownMax = 5;

export async function explainPod(
  spec: ClusterSpec,
  { pod: name, namespace, output }: {
    readonly pod: string;
    readonly namespace: string;
    readonly output: "text" | "json";
  },
): Promise<void> {
  requireScheduler(spec);
  const platform = cliPlatform();
  await requireRunning(spec.name, platform);
  const pod = await adminClient(spec, platform).get<Pod>(pods, name, namespace).catch((error) => {
    throw isNotFound(error) ? usageError(`There is no pod ${name} in namespace ${namespace}`) : error;
  });
  const answer = await explainScheduling(spec, `${namespace}/${name}`);
  if (answer === null) {
    const reason = isPodTerminal(pod)
      ? "it has ended"
      : `it asks for the scheduler ${escapeForTerminal(pod.spec?.schedulerName ?? "")}`;
    throw failedError(`No scheduler of this cluster knows of ${name}: ${reason}`);
  }
  print(
    output === "json"
      ? JSON.stringify(answer, null, 2)
      : [...paragraphs(pod, answer), ...aboutUserPlugins(answer)].join("\n\n"),
  );
}

function paragraphs(
  { metadata, spec, status }: Pod,
  { decision, gate, fitting, refusing, weights }: SchedulingExplanation,
): string[] {
  const total = refusing.reduce((sum, { nodes }) => sum + nodes.length, fitting.length);
  const now = `${fitting.length} of ${total} nodes would take it now.`;
  const sections: string[] = [];
  if (decision !== null && decision.node === spec?.nodeName) {
    const tieNote = decision.ties > 1 ? `, chosen at random among ${decision.ties} with the same score` : "";
    sections.push(
      `${metadata?.name} went to ${decision.node}${tieNote}; ${decision.feasible} of ${decision.evaluated} nodes fitted.`,
    );
    sections.push(scoreTable(decision.nodes.filter((each) => "total" in each), weights));
  } else {
    const nominated = status?.nominatedNodeName;
    const waitReason = gate ?? (nominated ? `waiting for preemption on ${nominated}` : "Pending");
    sections.push(
      `${metadata?.name} is ${
        spec?.nodeName ? `on ${spec.nodeName}, with no recorded scheduling decision` : escapeForTerminal(waitReason)
      }. ${now}`,
    );
    if (fitting.length > 0) sections.push(scoreTable(fitting, weights));
  }
  if (refusing.length === 0) return sections;
  const rows = refusing.flatMap(({ nodes, objections }) => {
    const names = nodes.slice(0, shownMax).join(", ") +
      (nodes.length > shownMax ? ` and ${nodes.length - shownMax} more` : "");
    return objections.map(({ plugin, reasons }, i) => [i === 0 ? names : "", plugin, reasons.join(", ")]);
  });
  return [
    ...sections,
    "Why the nodes reject it now, the closest fit first:",
    table(["NODES", "PLUGIN", "REASON"], rows),
  ];
}

function aboutUserPlugins({ userPlugins = [] }: SchedulingExplanation): string[] {
  return userPlugins.flatMap(({ name, failure, microsecondsPerNode: cost }) =>
    failure ?? (cost === null ? [] : `${name} takes ${cost.toFixed(1)} microseconds a node.`)
  );
}

function scoreTable(nodes: SchedulingExplanation["fitting"], weights: SchedulingExplanation["weights"]): string {
  const best = nodes.slice(0, shownMax);
  const rows = Object.keys(best[0]?.scores ?? {}).map((
    plugin,
  ) => [plugin, `${weights[plugin]}`, ...best.map(({ scores }) => `${scores[plugin]}`)]);
  return table(["PLUGIN", "WEIGHT", ...best.map(({ node }) => node)], [...rows, [
    "total",
    "",
    ...best.map(({ total }) => `${total}`),
  ]]);
}
