import type { Pod, Service } from "../../api/gen/types.ts";
import { podCondition } from "../../api/pods.ts";

/** The time of the change that triggered an endpoints update. Proxies measure their latency from it. */
export const triggerTimeAnnotation = "endpoints.kubernetes.io/last-change-trigger-time";

/** The state that is kept for a Service from one reconciliation to the next. */
export interface TriggerTimeState {
  readonly serviceUid: string | undefined;
  /** The last readiness transition of each pod, by name. API timestamps sort correctly as strings. */
  readonly pods: ReadonlyMap<string, string>;
  /** The earliest change since the previous sync, or undefined if no change has a timestamp. */
  readonly time: string | undefined;
}

/** @see kubernetes staging/src/k8s.io/endpointslice/util/trigger_time_tracker.go */
export function nextTriggerTimeState(
  before: TriggerTimeState | undefined,
  { metadata }: Readonly<Service>,
  selected: readonly Readonly<Pod>[],
): TriggerTimeState {
  const pods = new Map<string, string>();
  let earliest: string | undefined;
  for (const pod of selected) {
    const name = pod.metadata?.name ?? "";
    const time = podCondition(pod, "Ready")?.lastTransitionTime;
    if (time === undefined) continue;
    pods.set(name, time);
    if (time > (before?.pods.get(name) ?? "") && (earliest === undefined || time < earliest)) earliest = time;
  }
  const isKnown = before !== undefined && before.serviceUid === metadata?.uid;
  return { serviceUid: metadata?.uid, pods, time: isKnown ? earliest : metadata?.creationTimestamp };
}
