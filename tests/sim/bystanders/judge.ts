/** The rules for bystanders. Their bounds follow from the timers that docs/timers.md names, and from no internal limit. */
import type { ClusterTimers } from "../../../cluster/model/mod.ts";
import type { Change } from "./history.ts";

export interface Episode {
  readonly startMs: number;
  /** The workers that were cut off, and the end of their partition. */
  readonly cutOff: readonly string[];
  readonly healedAtMs: number;
  readonly hitControlPlane: boolean;
  /** Whether every worker was cut off. The node monitor then removes its taints, as Kubernetes's does. */
  readonly areAllCutOff: boolean;
}

/** The time for a few requests, and for the batching of watch events. */
const slackMs = 300;
/** docs/timers.md gives a component this long to leave a connection that has fallen silent. */
const silentConnectionMs = 7_000;

/** Returns how long after the end of all faults every pod must be ready, the replacements of evicted ones too. */
export function recoveryMs({ node, leaderElection }: ClusterTimers): number {
  return 2 * silentConnectionMs + 2 * leaderElection.leaseDurationMs + 3 * node.heartbeatMs + node.monitorPeriodMs;
}

/** Returns a sentence for each harm that the episode's faults do not explain. */
export function judge(episode: Episode, history: readonly Change[], timers: ClusterTimers): string[] {
  const changes = history.filter(({ atMs }) => atMs >= episode.startMs);
  const isHarm = ({ kind }: Change) => ["NotReady", "tainted", "pod unready", "evicted"].includes(kind);
  return [
    ...changes.filter((each) => isHarm(each) && !episode.cutOff.includes(each.node))
      .map((each) => `${describe(each)}, although that node had no fault`),
    ...episode.cutOff.flatMap((node) => judgeReturn(episode, changes.filter((each) => each.node === node), timers)),
  ];
}

/** @param changes those of one node that was cut off */
function judgeReturn(episode: Episode, changes: readonly Change[], { node }: ClusterTimers): string[] {
  const { healedAtMs, hitControlPlane } = episode;
  const problems: string[] = [];
  const after = (atMs: number, ...kinds: Change["kind"][]) =>
    changes.filter((each) => each.atMs > atMs && kinds.includes(each.kind));
  const returnedAtMs = after(healedAtMs - 1, "heartbeat")[0]?.atMs ?? Infinity;
  const noticedAtMs = returnedAtMs + node.heartbeatMs + node.monitorPeriodMs + slackMs;
  for (const each of after(noticedAtMs, "evicted")) {
    problems.push(`${describe(each)}, although its heartbeats returned at ${seconds(returnedAtMs)}`);
  }
  let isLost = false;
  for (const each of changes) {
    if (each.kind === "Ready" || each.kind === "NotReady") isLost = each.kind === "NotReady";
    if (each.kind === "untainted" && isLost && !episode.areAllCutOff) {
      problems.push(`${describe(each)}, although it was still lost`);
    }
  }
  // A second fault may interrupt the heartbeats again, or delay the controller manager's writes.
  if (hitControlPlane) return problems;
  const late = [
    ...after(healedAtMs + 2 * node.heartbeatMs + slackMs, "Ready", "NotReady"),
    ...after(healedAtMs + 2 * node.heartbeatMs + node.monitorPeriodMs + slackMs, "tainted", "untainted"),
  ];
  const wasTainted = changes.findLast(({ atMs, kind }) => atMs <= healedAtMs && kind.endsWith("tainted"))?.kind;
  if (wasTainted !== "tainted") late.push(...after(healedAtMs + slackMs, "evicted"));
  return [...problems, ...late.map((each) => `${describe(each)}, after the heal at ${seconds(healedAtMs)}`)];
}

export function describe({ atMs, kind, node, pod }: Change): string {
  return `${seconds(atMs)}: ${kind}: ${pod === undefined ? node : `${pod} on ${node}`}`;
}

export function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(2)} s`;
}
