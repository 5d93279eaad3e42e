/** Reads the evidence about each workload from the recording of a run. */
import type { TrafficResult } from "../../engine/analysis/run_result.ts";
import {
  type PodRow,
  type Replicas,
  requestErrors,
  type RequestRow,
  type RunRecording,
} from "../../engine/recording/rows.ts";
import { outstaysLoss } from "../../model/placement/hung_nodes.ts";
import { nameOf } from "../../objects/objects.ts";
import type { Evidence, LossFailure, Requests, Times } from "../evidence.ts";
import type { Workload } from "../input/application.ts";
import { hasRollout } from "../input/workloads.ts";
import { isOutage, type Loss, maximumOf, replacementSecondsOf } from "../losses.ts";
import { type Obstacle, obstacleOfMessage, severeFirst, standingObstacles } from "../obstacles.ts";

export interface RunEvidence extends Evidence {
  readonly times: Times;
  /** The time for which it had fewer ready pods than before. */
  readonly shortMs: number;
  /** Whether its rollout or scaling had not finished at the end of the run, be it stuck or only slow. */
  readonly isUnfinished?: boolean;
}

export interface Recorded {
  readonly loss: Loss;
  readonly run: Pick<RunRecording, "traffic" | "timeline" | "podsBefore" | "podsAfter" | "problems">;
  /** The figures of each Service. */
  readonly results: readonly Pick<TrafficResult, "name" | keyof Requests["figures"]>[];
  readonly losesControlPlane: boolean;
}

/** Proxies, DNS caches and a load balancer's health checks have all followed a node's change by then. */
const reactionMs = 20_000;

const failuresByError: ReadonlyMap<string, LossFailure> = new Map([
  [requestErrors.starting, "starting"],
  [requestErrors.stopped, "stopped"],
  [requestErrors.noEndpoints, "no endpoints"],
  [requestErrors.noLocalEndpoints, "no local endpoints"],
]);

/** Returns undefined for a workload that had no ready pod when the run began. */
export function evidenceInRun(workload: Workload, recorded: Recorded): RunEvidence | undefined {
  const { loss, run } = recorded;
  const replicasOf = ({ object }: Workload) => run.traffic.find(({ name }) => name === nameOf(object))?.replicas;
  const replicas = replicasOf(workload);
  const before = replicas?.counts[0]?.ready ?? 0;
  if (replicas === undefined || before === 0) return undefined;
  const names = new Set(replicas.pods);
  const isOwn = ({ namespace, name }: PodRow) => namespace === workload.namespace && names.has(name);
  const isInPlace = ({ node, zone }: PodRow) =>
    loss.place !== "" && (loss.kind === "zone" ? zone : node) === loss.place;
  const spared =
    run.podsBefore.filter((pod) => isOwn(pod) && pod.isReady && !pod.isTerminating && !isInPlace(pod)).length;
  const least = replicas.counts.reduce((most, { ready }) => Math.min(most, ready), before);
  // With short timers, a lost control plane can make healthy nodes NotReady for a moment, although their pods serve.
  const lowest = isOutage(loss) && !loss.isInRollout ? Math.max(least, spared) : least;
  const after = replicas.counts.at(-1)?.ready ?? 0;
  const remaining = run.podsAfter.filter((pod) => isOwn(pod) && isInPlace(pod));
  const obstacle = obstacleOf(workload, replicas, remaining, recorded);
  const isDrain = loss.kind === "drain" && !loss.isInRollout;
  const kept = isDrain && run.problems.length > 0 && workload.replicas !== null ? remaining : [];
  return {
    loss,
    workload,
    before,
    spared,
    lowest,
    after,
    obstacle,
    isServed: lowest > 0 || isAlwaysServed([replicas, ...workload.standbys.flatMap((each) => replicasOf(each) ?? [])]),
    refusals: kept.filter(({ isTerminating }) => !isTerminating).map(({ name, node, isReady }) => (
      { pod: `pod/${name}`, node, isReady, reason: "unknown", budgets: [], detail: "" }
    )),
    isStuck: isStuck(workload, loss, replicas),
    isUnfinished: isUnfinished(workload, loss, replicas),
    shortMs: timeBelow(before, replicas),
    times: {
      downMs: timeBelow(1, replicas),
      requests: requestsOf(workload, names, recorded),
      hasStoppedPod: (loss.kind === "rollout" || isDrain) && (lowest < before || names.size > before),
      isEstimate: false,
    },
  };
}

function timeBelow(needed: number, { counts, endMs }: Replicas): number {
  const spans = counts.map(({ atMs, ready }, i) => ready < needed ? (counts[i + 1]?.atMs ?? endMs) - atMs : 0);
  return Math.round(spans.reduce((total, ms) => total + ms, 0));
}

function isAlwaysServed(family: readonly Replicas[]): boolean {
  const readyAt = ({ counts }: Replicas, ms: number) => counts.findLast(({ atMs }) => atMs <= ms)?.ready ?? 1;
  return family.flatMap(({ counts }) => counts.filter(({ ready }) => ready === 0))
    .every(({ atMs }) => family.some((each) => readyAt(each, atMs) > 0));
}

function obstacleOf(
  workload: Workload,
  { obstacle, otherObstacles = [] }: Replicas,
  remaining: readonly PodRow[],
  { loss, losesControlPlane }: Recorded,
): Obstacle | null {
  if (losesControlPlane) return standingObstacles.controlPlane;
  if (workload.replicas === null && isOutage(loss)) return standingObstacles.ownNode;
  if (obstacle !== "") {
    return [obstacle, ...otherObstacles].map((each) => obstacleOfMessage(each)).sort(severeFirst(loss))[0] ?? null;
  }
  if (remaining.length === 0 || !isOutage(loss)) return null;
  if (workload.object.kind === "StatefulSet") return standingObstacles.terminating;
  return outstaysLoss(workload.template) ? standingObstacles.toleration : null;
}

/** A step's time is limited, so one that is still advancing at its end is only slow. */
function isStuck(workload: Workload, loss: Loss, replicas: Replicas): boolean {
  const idleMs = replicas.endMs - (replicas.counts.at(-1)?.atMs ?? 0);
  return isUnfinished(workload, loss, replicas) &&
    (replicas.obstacle !== "" || idleMs > replacementSecondsOf(workload) * 1_000);
}

function isUnfinished(workload: Workload, { kind }: Loss, { counts, isRolledOut }: Replicas): boolean {
  const { ready = 0 } = counts.at(-1) ?? {};
  return kind === "rollout" && hasRollout(workload) && !isRolledOut ||
    kind === "scale" && ready < maximumOf(workload) || kind === "webhook" && ready === 0;
}

function requestsOf({ services }: Workload, pods: ReadonlySet<string>, { run, results, loss }: Recorded): Requests[] {
  const knownLostAtMs = run.timeline.findLast(({ event }) => event === "NotReady")?.atMs ?? Infinity;
  const failureOf = ({ error, dueMs }: RequestRow): LossFailure =>
    error === requestErrors.timeout && isOutage(loss)
      ? dueMs > knownLostAtMs + reactionMs ? "late" : "lost pod"
      : failuresByError.get(error) ?? "other";
  return services.flatMap((service) => {
    const result = results.find(({ name }) => name === service.name);
    if (result === undefined) return [];
    const rows = run.traffic.find(({ name }) => name === service.name)?.requests ?? [];
    const failures = new Set(rows.filter(({ error, pod }) => error && (pod === "" || pods.has(pod))).map(failureOf));
    const { requests, failed, outageMs, gapMs, hasRecovered } = result;
    return { service, figures: { requests, failed, outageMs, gapMs, hasRecovered }, failures: [...failures] };
  });
}
