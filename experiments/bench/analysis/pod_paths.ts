/** Divides each pod's latency into the five parts of its path, by the times that the apiservers have noted. */
import type { TimedClient } from "../../../api/pod_timing.ts";
import { mean, quantile } from "../../report/statistics.ts";
import { counted } from "../../report/text.ts";
import type { PodLog } from "../pod_log.ts";
import {
  type DecideMeans,
  type PartTimes,
  pathParts,
  type PathTimes,
  type SchedulerSteps,
} from "../report/latency_types.ts";

/** Times are milliseconds since the epoch. Of several apiservers, the one that knew first counts. */
export interface PodTimes {
  readonly key: string;
  readonly createdMs: number;
  readonly sent: readonly { readonly atMs: number; readonly client: TimedClient }[];
  readonly binding: { readonly atMs: number; readonly client: TimedClient } | undefined;
  /** It is Infinity for a pod without a node. */
  readonly boundMs: number;
}

export const benchUserAgent = "sauropod-bench";
const controllerManagerUser = "system:kube-controller-manager";
/** Two processes of a machine read the same clock, but a program may round it to milliseconds. */
const clockToleranceMs = 2;

/**
 * Returns when the scheduler first got a pod. The scheduler is the client that sent the binding. If that client never read
 * the pod, as when one program lists pods and another binds them, it is any other of the same user.
 * @param scheduler is undefined if no pod was bound
 */
function deliveredMs({ sent, binding }: PodTimes, scheduler: TimedClient | undefined): number | undefined {
  const isCandidate = ({ user }: TimedClient) =>
    scheduler === undefined ? user !== controllerManagerUser : user === scheduler.user;
  const own = sent.filter(({ atMs, client }) => isCandidate(client) && atMs <= (binding?.atMs ?? Infinity));
  const same = own.filter(({ client }) => client.userAgent === scheduler?.userAgent);
  const best = [
    same.filter(({ client }) => !client.isBatched),
    same,
    own.filter(({ client }) => client.userAgent !== benchUserAgent),
  ].find(({ length }) => length > 0);
  return best && Math.min(...best.map(({ atMs }) => atMs));
}

/**
 * Fills the log's `pathMs`. The parts of a pod add up to its latency. One without a node spends the rest of it in the
 * part that it has reached.
 * @param originMs the time since the epoch from which the log counts
 * @returns warnings about the pods whose path is missing or doubtful
 */
export function addPaths(
  log: PodLog,
  rows: ReadonlyMap<string, number>,
  timesByKey: ReadonlyMap<string, PodTimes>,
  originMs: number,
): string[] {
  const anyScheduler = timesByKey.values().find(({ binding }) => binding !== undefined)?.binding?.client;
  let undelivered = 0;
  const unseen: string[] = [];
  for (const [key, row] of rows) {
    const times = timesByKey.get(key);
    if (times === undefined || !log.isMeasured[row]) continue;
    const { createdMs, binding } = times;
    const dueMs = originMs + (log.arrivedMs[row] ?? NaN);
    const endMs = dueMs + log.waitMsOf(row);
    const isBound = log.nodes[row] !== "";
    // A pod that names its node is stored with it, and needs no binding.
    const needsBinding = times.boundMs - createdMs > clockToleranceMs || binding !== undefined;
    const isPlausible = times.boundMs <= endMs + clockToleranceMs && times.boundMs >= dueMs - clockToleranceMs;
    if (isBound && (!isPlausible || needsBinding && binding === undefined)) continue;
    const sentMs = deliveredMs(times, binding?.client ?? anyScheduler);
    if (isBound && needsBinding && sentMs === undefined) undelivered++;
    if (log.isWaiting(row) && sentMs === undefined) unseen.push(key);
    const ends = isBound
      ? [createdMs, sentMs ?? createdMs, binding?.atMs ?? createdMs, times.boundMs, endMs]
      : [createdMs, sentMs ?? endMs, endMs, endMs, endMs];
    let fromMs = dueMs;
    for (const [i, part] of pathParts.entries()) {
      const toMs = Math.min(endMs, Math.max(fromMs, ends[i] ?? endMs));
      log.pathMs[part][row] = toMs - fromMs;
      fromMs = toMs;
    }
  }
  const untimed = log.isMeasured.filter((isMeasured, row) => isMeasured && log.pathMs.submit[row] === undefined).length;
  return [
    untimed > 0 &&
    `The path leaves out ${
      counted(untimed, "pod")
    }, so its parts may not add up to the latency. They belong to jobs that never started, or no apiserver reported a plausible time for them, as after a step of the clock.`,
    unseen.length > 0 &&
    `It never read ${counted(unseen.length, "pod")}, such as ${
      unseen[0]
    }. Does it read that namespace? --namespace moves generated pods.`,
    undelivered > 0 &&
    `No watch or list of the scheduler's user was seen to deliver ${
      counted(undelivered, "pod")
    }, whose deliver therefore counts under decide.`,
  ].filter((warning) => typeof warning === "string");
}

export function partTimesOf(valuesMs: Float64Array): PartTimes {
  const sorted = valuesMs.toSorted();
  const rounded = (ms: number) => Math.round(ms * 1_000) / 1_000;
  return {
    mean: rounded(sorted.reduce((sum, each) => sum + each, 0) / sorted.length),
    p50: rounded(quantile(sorted, 50)),
    p99: rounded(quantile(sorted, 99)),
  };
}

/** @param valuesOf returns a part's time for each pod that has a path @returns null if none has */
export function pathTimesOf(valuesOf: (part: typeof pathParts[number]) => Float64Array): PathTimes | null {
  if (valuesOf("submit").length === 0) return null;
  const of = (part: typeof pathParts[number]) => partTimesOf(valuesOf(part));
  return {
    submit: of("submit"),
    deliver: of("deliver"),
    decide: of("decide"),
    commit: of("commit"),
    notify: of("notify"),
  };
}

/** Returns the means of the built-in scheduler's steps, or null if it has not timed every bound pod. */
export function builtInStepsOf(log: PodLog, boundRows: readonly number[]): SchedulerSteps | null {
  const { queue, filter, score, extender } = log.stagesMs;
  if (boundRows.length === 0 || boundRows.some((row) => queue[row] === undefined)) return null;
  const of = (column: readonly number[]) => mean(boundRows.map((row) => column[row] ?? 0));
  return { queue: of(queue), filter: of(filter), score: of(score), extender: of(extender) };
}

/** Returns null if a pod has no node, because the scheduler's steps are then those of other pods than `decide` is. */
export function decideMeansOf(
  steps: SchedulerSteps | null,
  path: PathTimes | null,
  unbound: number,
): DecideMeans | null {
  if (steps === null || path === null || unbound > 0) return null;
  return { ...steps, rest: path.decide.mean - steps.queue - steps.filter - steps.score - steps.extender };
}
