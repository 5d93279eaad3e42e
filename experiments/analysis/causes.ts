/** Says which timer, probe or setting governs the wait for each kind of event on a timeline. */
import type { ObjectMeta, Pod, PodCondition, Probe, Taint } from "../../api/gen/types.ts";
import { tolerates } from "../../api/pods.ts";
import type { LeaseObject } from "../../client/mod.ts";
import { type ClusterTimers, readTimer, type TimerName } from "../../cluster/model/mod.ts";

/** Formats a time as the value of a timer, such as `50s` or `250ms`. */
export function timerText(ms: number): string {
  return ms < 1_000 && ms > 0 ? `${ms}ms` : `${ms / 1_000}s`;
}

function timer(timers: ClusterTimers, name: TimerName): string {
  return `${name} ${timerText(readTimer(timers, name))}`;
}

export function ofHeartbeat(timers: ClusterTimers): string {
  return `sent every ${timer(timers, "nodeHeartbeat")}`;
}

/** @param silenceMs the time since the last heartbeat */
export function ofNotReady(timers: ClusterTimers, silenceMs: number): string {
  const { monitorGraceMs, monitorPeriodMs } = timers.node;
  const lateS = Math.floor((silenceMs - monitorGraceMs - 2 * monitorPeriodMs) / 1_000);
  const late = lateS > 0 ? `; ${lateS}s more, as when the controller manager loses its apiserver or its leader` : "";
  const [grace, period] = [timer(timers, "nodeMonitorGrace"), timer(timers, "nodeMonitorPeriod")];
  return `${grace} after the last heartbeat, checked every ${period}${late}`;
}

function isLostNodeTaint(key: string): boolean {
  return key === "node.kubernetes.io/unreachable" || key === "node.kubernetes.io/not-ready";
}

export function ofTaint(key: string, timers: ClusterTimers): string {
  return isLostNodeTaint(key) ? `${key}, for one node of a zone every ${timer(timers, "nodeEvictionInterval")}` : key;
}

export function ofEviction(
  { spec }: Readonly<Pod>,
  { reason, message = "" }: PodCondition,
  taints: readonly Taint[],
  timers: ClusterTimers,
): string {
  if (reason === "EvictionByEvictionAPI") return "by a drain, as its disruption budget allows";
  if (reason !== "DeletionByTaintManager") return message;
  const waits = taints.filter(({ effect }) => effect === "NoExecute").map((taint): [seconds: number, text: string] => {
    const own = spec?.tolerations?.find((toleration) => tolerates(toleration, taint));
    // Admission gives a pod without such a toleration one for the time of podEviction.
    const isDefault = isLostNodeTaint(taint.key) &&
      Math.abs((own?.tolerationSeconds ?? Infinity) - timers.node.podEvictionMs / 1_000) < 1;
    if (own !== undefined && !isDefault) {
      return [own.tolerationSeconds ?? Infinity, `its tolerationSeconds ${own.tolerationSeconds} after the taint`];
    }
    return isLostNodeTaint(taint.key)
      ? [readTimer(timers, "podEviction") / 1_000, `${timer(timers, "podEviction")} after the taint`]
      : [0, `it does not tolerate ${taint.key}`];
  });
  return waits.toSorted(([a], [b]) => a - b)[0]?.[1] ?? message;
}

export function ofDeletion({ spec }: Readonly<Pod>, isNodeLost: boolean): string {
  if (isNodeLost) return "by force, while its node is lost";
  const hasHook = spec?.containers.some(({ lifecycle }) => lifecycle?.preStop !== undefined);
  const grace = spec?.terminationGracePeriodSeconds ?? 30;
  return `its kubelet has stopped it${
    hasHook ? " after its preStop hook" : ""
  }, within terminationGracePeriodSeconds ${grace}`;
}

export function ofStart(restarts: number): string {
  return restarts === 0 ? "after its volumes, image and init containers" : `restart ${restarts}, after its back-off`;
}

function probeText(kind: string, { initialDelaySeconds, periodSeconds = 10 }: Probe): string {
  return `${kind}${
    initialDelaySeconds ? ` after initialDelaySeconds ${initialDelaySeconds},` : ""
  } every ${periodSeconds}s`;
}

export function ofReadiness({ spec }: Readonly<Pod>): string {
  const probes = (spec?.containers ?? []).flatMap(({ startupProbe, readinessProbe }) => [
    ...startupProbe ? [probeText("startupProbe", startupProbe)] : [],
    ...readinessProbe ? [probeText("readinessProbe", readinessProbe)] : [],
  ]);
  return probes.length === 0 ? "at once, without a readinessProbe" : [...new Set(probes)].join("; ");
}

export function ofUnreadiness({ spec, status }: Readonly<Pod>, isNodeLost: boolean): string {
  const failing = status?.containerStatuses?.find(({ ready }) => !ready);
  if (isNodeLost || failing === undefined) return "its node is NotReady";
  const probe = spec?.containers.find(({ name }) => name === failing.name)?.readinessProbe;
  if (failing.state?.running === undefined || probe === undefined) return `its container ${failing.name} has exited`;
  return `readinessProbe, failureThreshold ${probe.failureThreshold ?? 3} times periodSeconds ${
    probe.periodSeconds ?? 10
  }`;
}

/** @param before the Lease as its last holder left it */
export function ofLeaseElection(
  holder: string,
  { namespace, name = "" }: ObjectMeta,
  before: NonNullable<LeaseObject["spec"]>,
  timers: ClusterTimers,
): string {
  if (!before.holderIdentity) return `${holder}, since the Lease was released`;
  if (before.holderIdentity === holder) return `${holder} again, after its restart`;
  const wait = namespace === "kube-system" && /^(kube-scheduler|sauropod-scheduler|kube-controller-manager)$/.test(name)
    ? `${timer(timers, "leaseDuration")} after the last renewal, checked every ${timer(timers, "retryPeriod")}`
    : `its leaseDurationSeconds ${before.leaseDurationSeconds} after the last renewal`;
  return `${holder}: ${wait}`;
}

/** @param waitedMs the time since the fault */
export function ofStoreElection(timers: ClusterTimers, waitedMs: number): string {
  // Split votes take a few timeouts at most.
  if (waitedMs > 2_000 + 8 * readTimer(timers, "storeElection")) return "once a majority of the members could vote";
  const shortcut = timers.store.ignoresClosedConnections ? "" : ", or at once if the leader's connections close";
  return `${timer(timers, "storeElection")} after the leader's last heartbeat, randomised${shortcut}`;
}
