/**
 * Says why each kind of event on a timeline came when it did. A timer is cited only if the observed wait fits it, and
 * where the run has no evidence of a cause, the text says only what was seen.
 */
import type { ContainerStatus, Pod, PodCondition, Probe, Taint } from "../../../api/gen/types.ts";
import { podCondition, tolerates } from "../../../api/pods.ts";
import { parseTime } from "../../../api/time.ts";
import type { LeaseObject } from "../../../client/mod.ts";
import type { BackendChange } from "../../../cluster/host/balancer/mod.ts";
import { type ClusterTimers, readTimer, type TimerName } from "../../../cluster/model/mod.ts";
import { forceDetachMs } from "../../../controllers/limits.ts";

/** The timers that a cause may name. tests/sim/cited_timers_test.ts varies each, and sees its event move. */
export const citedTimers = [
  "nodeHeartbeat",
  "nodeMonitorGrace",
  "nodeMonitorPeriod",
  "nodeEvictionInterval",
  "podEviction",
  "leaseDuration",
  "retryPeriod",
  "storeElection",
  "balancerHealthPeriod",
  "balancerHealthTimeout",
] as const satisfies readonly TimerName[];

export type CitedTimer = typeof citedTimers[number];

/** Matches the Leases of the scheduler and the controller manager, as a timeline names them. */
export const controlPlaneLease = /^lease\/kube-system\/(kube-scheduler|sauropod-scheduler|kube-controller-manager)$/;

/** The run sees each change through a watch, so a wait may seem this much longer or shorter than it was. */
const slackMs = 1_000;

/** Formats a time as the value of a timer, such as `50s` or `250ms`. */
export function timerText(ms: number): string {
  return ms < 1_000 && ms > 0 ? `${ms}ms` : `${ms / 1_000}s`;
}

function timer(timers: ClusterTimers, name: CitedTimer): string {
  return `${name} ${timerText(readTimer(timers, name))}`;
}

/** Returns a clause for the part of a wait that its timers do not explain. */
function unexplained(waitedMs: number, longestMs: number): string {
  const lateMs = waitedMs - longestMs;
  return lateMs > slackMs ? `; ${Math.round(lateMs / 1_000)}s more are not explained by that` : "";
}

export function ofHeartbeat(timers: ClusterTimers): string {
  return `sent every ${timer(timers, "nodeHeartbeat")}`;
}

export interface NotReadyEvidence {
  /** The time since the last heartbeat, if the run saw one. */
  readonly silenceMs: number | undefined;
  /** The time since the controller manager last got a new leader, if the run saw that. */
  readonly sinceElectionMs: number | undefined;
}

export function ofNotReady(timers: ClusterTimers, { silenceMs, sinceElectionMs }: NotReadyEvidence): string {
  const { monitorGraceMs, monitorPeriodMs } = timers.node;
  if (silenceMs === undefined || silenceMs < monitorGraceMs - slackMs) return "the controller manager saw no heartbeat";
  // One check notices the last heartbeat, and another the end of the grace period.
  const longestMs = monitorGraceMs + 2 * monitorPeriodMs;
  const isRestarted = sinceElectionMs !== undefined && sinceElectionMs < silenceMs &&
    sinceElectionMs >= monitorGraceMs - slackMs;
  const since = isRestarted ? "the controller manager's election" : "the last heartbeat";
  return `${timer(timers, "nodeMonitorGrace")} after ${since}, checked every ${timer(timers, "nodeMonitorPeriod")}` +
    unexplained(isRestarted ? sinceElectionMs : silenceMs, longestMs);
}

export function isLostNodeTaint(key: string): boolean {
  return key === "node.kubernetes.io/unreachable" || key === "node.kubernetes.io/not-ready";
}

export interface TaintEvidence {
  /** The time since the node became NotReady. */
  readonly waitedMs: number | undefined;
  /** The time since another lost node of its zone was tainted. */
  readonly sinceOtherMs: number | undefined;
}

export function ofTaint(key: string, timers: ClusterTimers, { waitedMs = 0, sinceOtherMs }: TaintEvidence): string {
  const { evictionIntervalMs, monitorPeriodMs } = timers.node;
  if (!isLostNodeTaint(key)) return key;
  if (Math.abs(waitedMs - monitorPeriodMs) <= Math.min(slackMs, monitorPeriodMs / 2)) {
    return `${key}, at the next check after ${timer(timers, "nodeMonitorPeriod")}`;
  }
  const hasQueued = waitedMs > Math.min(slackMs, evictionIntervalMs / 2) &&
    sinceOtherMs !== undefined && sinceOtherMs >= evictionIntervalMs - slackMs &&
    sinceOtherMs <= evictionIntervalMs + monitorPeriodMs + slackMs;
  return hasQueued ? `${key}, ${timer(timers, "nodeEvictionInterval")} after another node of its zone` : key;
}

/** A NoExecute taint of a pod's node, with the time since the run saw it appear. */
export interface SeenTaint {
  readonly taint: Taint;
  readonly ageMs: number | undefined;
}

export function ofEviction(
  { spec }: Readonly<Pod>,
  { reason, message = "" }: PodCondition,
  taints: readonly SeenTaint[],
  timers: ClusterTimers,
): string {
  if (reason === "EvictionByEvictionAPI") return "through the Eviction API, which a drain uses";
  if (reason !== "DeletionByTaintManager") return message;
  const waits = taints.flatMap(({ taint, ageMs }) => {
    const own = spec?.tolerations?.find((toleration) => tolerates(toleration, taint));
    const seconds = own === undefined ? undefined : own.tolerationSeconds ?? Infinity;
    // Admission gives a pod without such a toleration one for the time of podEviction.
    const isDefault = isLostNodeTaint(taint.key) &&
      (seconds === undefined || Math.abs(seconds * 1_000 - timers.node.podEvictionMs) < 1_000);
    const waitMs = seconds === undefined ? isDefault ? timers.node.podEvictionMs : 0 : seconds * 1_000;
    const text = isDefault
      ? `${timer(timers, "podEviction")} after the taint`
      : seconds === undefined
      ? `it does not tolerate ${taint.key}`
      : `its tolerationSeconds ${seconds} after the taint`;
    const lateMs = (ageMs ?? waitMs) - waitMs;
    return waitMs === Infinity || lateMs < -slackMs ? [] : [{ waitMs, lateMs, text: text + unexplained(lateMs, 0) }];
  });
  return waits.toSorted((a, b) => b.lateMs - a.lateMs || a.waitMs - b.waitMs)[0]?.text ?? message;
}

export function ofNodeDeletion(timers: ClusterTimers, isTerminated: boolean): string {
  if (!isTerminated) return "the autoscaler or a user deleted it";
  return `it is not Ready and its machine is gone, checked every ${timer(timers, "nodeMonitorPeriod")}`;
}

/** @param waitedMs the time since the pod's Node was deleted */
export function ofOrphanDeletion(
  { node: { podGc: { periodMs, quarantineMs } } }: ClusterTimers,
  waitedMs: number,
): string {
  if (waitedMs < quarantineMs - slackMs) return "its Node was deleted";
  return `its Node was missing for ${timerText(quarantineMs)}, checked every ${timerText(periodMs)}` +
    unexplained(waitedMs, quarantineMs + 2 * periodMs);
}

/** A kubelet tries a volume again within this time, and then starts its pod. */
const mountRetryMs = 15_000;

/** Returns a clause for a pod that starts this long after a lost node's pod with the same claim was deleted. */
export function ofVolumeWait(waitedMs: number): string {
  if (waitedMs < forceDetachMs - slackMs || waitedMs > forceDetachMs + mountRetryMs) return "";
  return `; its volume was detached by force ${timerText(forceDetachMs)} after the lost node's pod was deleted`;
}

export function ofDeletion({ spec, status }: Readonly<Pod>, isNodeLost: boolean): string {
  if (!spec?.nodeName) return "it had no node";
  if (!status?.containerStatuses?.some(({ state }) => state?.running)) return "none of its containers runs any more";
  return isNodeLost ? "by force, while its node is lost" : "before its containers were reported to have stopped";
}

/**
 * @param before the container's status before this one
 * @param powerLostAtMs when its node last lost power, on the wall clock
 */
export function ofStart(
  { name, restartCount, lastState }: ContainerStatus,
  before: ContainerStatus | undefined,
  powerLostAtMs: number | undefined,
): string {
  if (restartCount === 0 && !before?.state?.running) return `container ${name}`;
  const restart = `container ${name}, restart ${restartCount}`;
  const { exitCode, reason, startedAt = before?.state?.running?.startedAt } = lastState?.terminated ?? {};
  if ((parseTime(startedAt ?? "") ?? Infinity) <= (powerLostAtMs ?? -Infinity)) {
    return `${restart}, after its node lost power`;
  }
  const exit = exitCode === undefined ? [] : [`exit code ${exitCode}${reason ? ` (${reason})` : ""}`];
  const reasons = [...exit, ...before?.state?.waiting?.reason === "CrashLoopBackOff" ? ["its back-off"] : []];
  return reasons.length === 0 ? restart : `${restart}, after ${reasons.join(" and ")}`;
}

function probeText(kind: string, { initialDelaySeconds, periodSeconds = 10 }: Probe): string {
  return `${kind}${
    initialDelaySeconds ? ` after initialDelaySeconds ${initialDelaySeconds},` : ""
  } every ${periodSeconds}s`;
}

function statusOf({ status }: Readonly<Pod>, container: string): ContainerStatus | undefined {
  return status?.containerStatuses?.find(({ name }) => name === container);
}

function closedGateOf(pod: Readonly<Pod>): string | undefined {
  return pod.spec?.readinessGates?.find(({ conditionType }) => podCondition(pod, conditionType)?.status !== "True")
    ?.conditionType;
}

export function ofReadiness(old: Readonly<Pod>, pod: Readonly<Pod>): string {
  const isNew = (name: string) => statusOf(old, name)?.containerID !== statusOf(pod, name)?.containerID;
  const awaited = (pod.spec?.containers ?? []).filter(({ name }) => isNew(name) || !statusOf(old, name)?.ready);
  if (awaited.length === 0) {
    const gate = closedGateOf(old);
    return gate === undefined ? "its kubelet reports it ready" : `its readiness gate ${gate}`;
  }
  const probes = awaited.flatMap(({ name, startupProbe, readinessProbe }) => [
    ...startupProbe && (isNew(name) || !statusOf(old, name)?.started) ? [probeText("startupProbe", startupProbe)] : [],
    ...readinessProbe ? [probeText("readinessProbe", readinessProbe)] : [],
  ]);
  return probes.length === 0 ? "it runs, and has no readinessProbe" : [...new Set(probes)].join("; ");
}

export function ofUnreadiness(old: Readonly<Pod>, pod: Readonly<Pod>, isNodeLost: boolean): string {
  const { reason, message } = podCondition(pod, "DisruptionTarget") ?? {};
  if (reason === "TerminationByKubelet" && message !== undefined) return `its kubelet says: ${message}`;
  const failing = pod.status?.containerStatuses?.find(({ ready }) => !ready);
  if (failing === undefined) {
    const gate = closedGateOf(pod);
    if (gate !== undefined) return `its readiness gate ${gate}`;
    return isNodeLost ? "its node is NotReady" : podCondition(pod, "Ready")?.message ?? "";
  }
  const { name, state, containerID } = failing;
  if (state?.running === undefined) return `its container ${name} does not run`;
  if (containerID !== statusOf(old, name)?.containerID) return `its container ${name} was restarted`;
  const probe = pod.spec?.containers.find((each) => each.name === name)?.readinessProbe;
  if (probe === undefined) return `its container ${name} is not ready`;
  const { failureThreshold = 3, periodSeconds = 10 } = probe;
  return `readinessProbe, failureThreshold ${failureThreshold} times periodSeconds ${periodSeconds}`;
}

export interface ElectionEvidence {
  readonly holder: string;
  /** The Lease as a timeline names it. */
  readonly object: string;
  /** The Lease as its last holder left it, and the time since its last renewal. */
  readonly before: NonNullable<LeaseObject["spec"]>;
  readonly waitedMs: number;
}

export function ofLeaseElection(timers: ClusterTimers, { holder, object, before, waitedMs }: ElectionEvidence): string {
  if (!before.holderIdentity) return `${holder}, since the Lease was released`;
  if (before.holderIdentity === holder) return `${holder} again`;
  const { leaseDurationMs, retryPeriodMs, waitsForExpiry } = timers.leaderElection;
  const isOurs = controlPlaneLease.test(object);
  const durationMs = isOurs ? leaseDurationMs : 1_000 * (before.leaseDurationSeconds ?? Infinity);
  if (waitedMs < durationMs - slackMs) return `${holder}, before the Lease had expired`;
  if (!isOurs) return `${holder}, once its leaseDurationSeconds ${before.leaseDurationSeconds} had passed`;
  // A candidate that polls may be late for the last renewal and for the expiry, each by up to 2.2 periods.
  const checked = waitsForExpiry ? `, checked every ${timer(timers, "retryPeriod")}` : "";
  return `${holder}: ${timer(timers, "leaseDuration")} after the last renewal${checked}` +
    unexplained(waitedMs, leaseDurationMs + 4.4 * retryPeriodMs);
}

/** A candidate counts a Lease's duration from when it first reads the Lease, which a new process can do only with a quorum. */
export function ofLeaseAfterQuorumLoss(timers: ClusterTimers, holder: string, sinceQuorumMs: number): string {
  const hasWaited = sinceQuorumMs >= timers.leaderElection.leaseDurationMs - slackMs;
  return hasWaited ? `${holder}, which had to watch it for ${timer(timers, "leaseDuration")}` : holder;
}

export interface StoreElectionEvidence {
  /** The time since the last fault of a member. */
  readonly waitedMs: number;
  /** Whether that fault killed a process, whose connections the kernel then closed. */
  readonly closesConnections: boolean;
  /** The time since a fault was last healed, if one was. */
  readonly sinceHealMs?: number | undefined;
}

export function ofStoreElection(timers: ClusterTimers, evidence: StoreElectionEvidence): string {
  const { waitedMs, closesConnections, sinceHealMs = Infinity } = evidence;
  const timeoutMs = readTimer(timers, "storeElection");
  // Split votes take a few timeouts at most.
  const longestMs = 2 * slackMs + 8 * timeoutMs;
  if (waitedMs > longestMs) {
    if (sinceHealMs <= longestMs) return "only after a fault was healed";
    return `${Math.round(waitedMs / 1_000)}s after the fault, which its election timeout does not explain`;
  }
  if (closesConnections && !timers.store.ignoresClosedConnections) return "after a member's connections closed";
  if (waitedMs < timeoutMs / 2) return "sooner after the fault than its election timeout";
  return `${timer(timers, "storeElection")} after the leader's last heartbeat, randomised`;
}

export function ofBalancerChange(timers: ClusterTimers, apiServer: string, change: BackendChange): string {
  const timeout = timer(timers, "balancerHealthTimeout");
  const period = timer(timers, "balancerHealthPeriod");
  switch (change) {
    case "admitted":
      return `${apiServer} passed the balancer's health check`;
    case "unreachable":
      return `${apiServer} accepted no connection, so the balancer chose another`;
    case "unready":
      return `${apiServer} failed the balancer's health check, which comes every ${period} and waits ${timeout}`;
    case "silent":
      return `${apiServer} was silent for twice ${timeout}, so the balancer closed its connections`;
    case "isolated":
      return `${apiServer} had no quorum for twice ${timeout}, so the balancer closed its connections`;
  }
}
