/** Applies a Job's pod failure policy and computes the back-off before a failed pod is replaced. */
import type { Job, Pod, PodFailurePolicyRule } from "../../api/gen/types.ts";
import { podCondition } from "../../api/pods.ts";
import { type ClockJumpCorrection, noClockJumpCorrection, parseTime } from "../../api/time.ts";
import { backoffMs } from "../../base/backoff.ts";
import { failureCountKey, ignoredFailureCountKey } from "./job_indexes.ts";
import { sidecarStatuses } from "./pod_ranking.ts";

/** The maximum is upstream's constant, although its documentation still says six minutes. */
const backoff = { initialMs: 10_000, maxMs: 600_000 };

/** The failures since the last success. As upstream, this is kept in memory and resets with a new leader. */
export interface BackoffRecord {
  readonly failures: number;
  /** The time of the last failure, in ms since the epoch. */
  readonly lastFailureMs: number;
}

export interface JobBackoff extends BackoffRecord {
  /**
   * The UIDs of the finished pods that the record includes and the Job's status does not. An ignored failure never
   * enters the status, so it looks new in every sync until its finalizer is gone.
   */
  readonly included: ReadonlySet<string>;
}

export const noFailures: JobBackoff = { failures: 0, lastFailureMs: 0, included: new Set() };

/** Adds the finished pods that the Job's status does not list, each only once. */
export function updateBackoffRecord(
  record: JobBackoff,
  succeeded: readonly Readonly<Pod>[],
  failed: readonly Readonly<Pod>[],
): JobBackoff {
  const uidOf = (pod: Readonly<Pod>) => pod.metadata?.uid ?? "";
  const newEnds = (pods: readonly Readonly<Pod>[]) =>
    pods.filter((pod) => !record.included.has(uidOf(pod))).map(finishedAt);
  const successes = newEnds(succeeded);
  const lastSuccessMs = Math.max(-Infinity, ...successes);
  const after = newEnds(failed).filter((time) => time > lastSuccessMs);
  const before = successes.length === 0 ? record : noFailures;
  return {
    failures: before.failures + after.length,
    lastFailureMs: after.length === 0 ? before.lastFailureMs : Math.max(...after),
    included: new Set([...succeeded, ...failed].map(uidOf)),
  };
}

/** Returns the remaining back-off in ms. It starts at 10 s and doubles per failure. @param now ms since the epoch */
export function remainingBackoffMs(
  { failures, lastFailureMs }: BackoffRecord,
  now: number,
  rebase: ClockJumpCorrection = noClockJumpCorrection,
): number {
  if (failures === 0) return 0;
  return Math.max(0, rebase(lastFailureMs) + backoffMs(backoff, failures - 1) - now);
}

/** Returns the epoch ms at which the pod's last container or sidecar ended, or else it became unready or was deleted. */
export function finishedAt(pod: Readonly<Pod>): number {
  const statuses = [...pod.status?.containerStatuses ?? [], ...sidecarStatuses(pod)];
  const ends = statuses.map((each) => each.state?.terminated?.finishedAt);
  const times = ends.map((text) => parseTime(text ?? "")).filter((time) => time !== undefined);
  if (ends.length > 0 && times.length === ends.length) return Math.max(...times);
  const ready = podCondition(pod, "Ready");
  const unready = ready?.status === "False" ? parseTime(ready.lastTransitionTime ?? "") : undefined;
  if (unready !== undefined) return unready;
  const deleted = parseTime(pod.metadata?.deletionTimestamp ?? "");
  if (deleted !== undefined) return deleted - (pod.metadata?.deletionGracePeriodSeconds ?? 0) * 1000;
  return parseTime(pod.metadata?.creationTimestamp ?? "") ?? 0;
}

/** Returns whether the Job replaces a pod only once it is Failed, and not while it is terminating. */
export function replacesOnlyFailed({ spec }: Readonly<Job>): boolean {
  return spec?.podReplacementPolicy === "Failed" || spec?.podFailurePolicy !== undefined;
}

/** Returns whether a pod counts as failed. A terminating pod does, unless the Job waits for the Failed phase. */
export function hasFailed(job: Readonly<Job>, pod: Readonly<Pod>): boolean {
  if (pod.status?.phase === "Failed") return true;
  return !replacesOnlyFailed(job) && pod.metadata?.deletionTimestamp !== undefined &&
    pod.status?.phase !== "Succeeded";
}

export interface PolicyResult {
  readonly action: "Ignore" | "Count" | "FailJob" | "FailIndex";
  readonly message: string;
}

/** Applies the first rule that matches a failed pod. If none does, the failure counts. */
export function matchFailurePolicy({ spec }: Readonly<Job>, pod: Readonly<Pod>): PolicyResult {
  const { namespace, name } = pod.metadata ?? {};
  for (const [index, rule] of (spec?.podFailurePolicy?.rules ?? []).entries()) {
    const cause = matchExitCode(rule, pod) ?? matchCondition(rule, pod);
    if (cause === undefined) continue;
    const message = `${cause.before}${namespace}/${name} ${cause.after} matching ${rule.action} rule at index ${index}`;
    const { action } = rule;
    if (action === "Ignore" || action === "Count" || action === "FailJob") return { action, message };
    if (action === "FailIndex" && spec?.backoffLimitPerIndex !== undefined) return { action, message };
  }
  return { action: "Count", message: "" };
}

interface Cause {
  readonly before: string;
  readonly after: string;
}

function matchExitCode({ onExitCodes }: PodFailurePolicyRule, pod: Readonly<Pod>): Cause | undefined {
  if (onExitCodes === undefined) return undefined;
  const statuses = [...pod.status?.containerStatuses ?? [], ...pod.status?.initContainerStatuses ?? []];
  for (const { name, state } of statuses) {
    const code = state?.terminated?.exitCode ?? 0;
    if (code === 0 || (onExitCodes.containerName ?? name) !== name) continue;
    if (onExitCodes.values.includes(code) === (onExitCodes.operator === "In")) {
      return { before: `Container ${name} for pod `, after: `failed with exit code ${code}` };
    }
  }
  return undefined;
}

function matchCondition({ onExitCodes, onPodConditions }: PodFailurePolicyRule, pod: Readonly<Pod>): Cause | undefined {
  if (onExitCodes !== undefined) return undefined;
  const found = onPodConditions?.find(({ type, status }) => podCondition(pod, type)?.status === (status ?? "True"));
  return found === undefined ? undefined : { before: "Pod ", after: `has condition ${found.type}` };
}

/** Returns the earlier failure counts of the pod's index, from its annotations. */
export function priorIndexFailures(
  { metadata }: Readonly<Pod>,
): { readonly counted: number; readonly ignored: number } {
  const read = (key: string) => Number.parseInt(metadata?.annotations?.[key] ?? "0", 10) || 0;
  return { counted: read(failureCountKey), ignored: read(ignoredFailureCountKey) };
}

export function failsIndex(job: Readonly<Job>, pod: Readonly<Pod>): boolean {
  if (!hasFailed(job, pod)) return false;
  const { action } = matchFailurePolicy(job, pod);
  if (action === "FailIndex") return true;
  return action !== "Ignore" && priorIndexFailures(pod).counted >= (job.spec?.backoffLimitPerIndex ?? Infinity);
}
