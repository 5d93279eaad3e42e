import { setConditions } from "../../api/conditions.ts";
import { equalJson } from "../../api/json_value.ts";
import type { LabelSelector, Pod, PodDisruptionBudget } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { controllerOf, isPodReady } from "../../api/pods.ts";
import { podDisruptionBudgets, pods as podsInfo } from "../../api/resources.ts";
import { type ClockJumpCorrection, noClockJumpCorrection, parseTime } from "../../api/time.ts";
import { type Action, type Decision, eventsFor, makeDecision, minDelay } from "./action.ts";

export interface DisruptionView {
  readonly budget: Readonly<PodDisruptionBudget>;
  readonly pods: readonly Readonly<Pod>[];
  /** The scale of each pod controller, by its UID. One that is absent is unknown. */
  readonly scales: ReadonlyMap<string, ControllerScale>;
  readonly rebase?: ClockJumpCorrection;
}

/** A controller's replica count and its source (a Deployment for its ReplicaSets), or the reason it is unknown. */
export type ControllerScale = { readonly by: string; readonly replicas: number } | { readonly problem: string };

/** An evicted pod that still exists after this time counts as healthy again (upstream's DeletionTimeout). */
const deletionTimeoutMs = 120_000;

/**
 * Computes how many of a budget's pods may be evicted. Each eviction decrements `disruptionsAllowed` and lists its pod
 * in `disruptedPods`, where it counts as unhealthy until it is deleted.
 * @param now ms since the epoch
 * @see kubernetes pkg/controller/disruption
 */
export function reconcileBudget(view: DisruptionView, now: number): Decision {
  const { budget, pods, scales, rebase = noClockJumpCorrection } = view;
  const expected = expectedCounts(budget, pods, scales);
  if (typeof expected === "string") return failed(budget, expected, now);
  const { disrupted, notDeleted, requeueAfterMs } = stillDisrupted(budget, pods, now, rebase);
  const nonTerminating = pods.filter((pod) => pod.metadata?.deletionTimestamp === undefined);
  const healthy = nonTerminating.filter((pod) => !(nameOf(pod) in disrupted) && isPodReady(pod)).length;
  const allowedDisruptions = expected.pods > 0 ? Math.max(0, healthy - expected.healthy) : 0;
  const status = {
    observedGeneration: budget.metadata?.generation ?? 0,
    ...(Object.keys(disrupted).length > 0 ? { disruptedPods: disrupted } : {}),
    disruptionsAllowed: allowedDisruptions,
    currentHealthy: healthy,
    desiredHealthy: expected.healthy,
    expectedPods: expected.pods,
    conditions: conditionsOf(budget, allowedDisruptions > 0 ? "SufficientPods" : "InsufficientPods", "", now),
  };
  const write = sameStatus(status, budget.status) ? [] : [update(budget, status)];
  return makeDecision([...write, ...notDeleted, ...diagnosticEvents(budget, pods)], requeueAfterMs);
}

/** Returns whether the budget depends on the controllers' replica counts instead of the existing pods. */
export function needsControllerScales({ spec }: Readonly<PodDisruptionBudget>): boolean {
  return spec?.maxUnavailable !== undefined || typeof spec?.minAvailable === "string";
}

function diagnosticEvents(budget: Readonly<PodDisruptionBudget>, pods: readonly Readonly<Pod>[]): Action[] {
  const makeEvent = eventsFor(podDisruptionBudgets, budget);
  if (pods.length === 0) return [{ kind: "announce", event: makeEvent("Normal", "NoPods", "No matching pods found") }];
  if (!needsControllerScales(budget) || pods.every(({ metadata }) => controllerOf(metadata) !== undefined)) return [];
  const message =
    `Pods selected by this PodDisruptionBudget (selector: ${goSelectorString(budget.spec?.selector ?? {})}) were ` +
    "found to be unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may result in " +
    'undefined behavior. To account for these pods please set ".spec.minAvailable" field of the PDB to an integer value.';
  return [{ kind: "announce", event: makeEvent("Warning", "UnmanagedPods", message) }];
}

/** Formats a label selector as Go prints it. */
function goSelectorString({ matchLabels = {}, matchExpressions = [] }: LabelSelector): string {
  const labels = Object.keys(matchLabels).sort().map((key) => `${key}: ${matchLabels[key]},`);
  const expressions = matchExpressions.map(({ key, operator, values = [] }) =>
    `LabelSelectorRequirement{Key:${key},Operator:${operator},Values:[${values.join(" ")}],},`
  );
  return `&LabelSelector{MatchLabels:map[string]string{${labels.join("")}},` +
    `MatchExpressions:[]LabelSelectorRequirement{${expressions.join("")}},}`;
}

function nameOf(pod: Readonly<Pod>): string {
  return pod.metadata?.name ?? "";
}

/** Returns the expected and the desired healthy pod counts, or an error message if they cannot be determined. */
export function expectedCounts(
  { spec }: Readonly<PodDisruptionBudget>,
  pods: readonly Readonly<Pod>[],
  scales: ReadonlyMap<string, ControllerScale>,
): { readonly pods: number; readonly healthy: number } | string {
  const { minAvailable, maxUnavailable } = spec ?? {};
  // A budget with neither field expects no pods, and therefore allows no disruptions.
  if (maxUnavailable === undefined && minAvailable === undefined) return { pods: 0, healthy: 0 };
  if (maxUnavailable === undefined && typeof minAvailable !== "string") {
    return { pods: pods.length, healthy: minAvailable ?? 0 };
  }
  const counted = new Map<string, number>();
  for (const pod of pods) {
    const uid = controllerOf(pod.metadata)?.uid;
    if (uid === undefined) continue;
    const scale = scales.get(uid);
    if (scale === undefined) return `found no controllers for pod "${nameOf(pod)}"`;
    if ("problem" in scale) return scale.problem;
    counted.set(scale.by, scale.replicas);
  }
  const total = [...counted.values()].reduce((sum, scale) => sum + scale, 0);
  if (maxUnavailable !== undefined) return { pods: total, healthy: Math.max(0, total - share(maxUnavailable, total)) };
  return { pods: total, healthy: share(minAvailable ?? 0, total) };
}

/** Resolves a number or a percentage of `total`, rounding up. */
function share(value: number | string, total: number): number {
  return typeof value === "number" ? value : Math.ceil(Number.parseInt(value, 10) * total / 100);
}

/** Returns the evicted pods that are not deleted yet, and the delay until the first of them times out. */
function stillDisrupted(
  { metadata, status }: Readonly<PodDisruptionBudget>,
  pods: readonly Readonly<Pod>[],
  now: number,
  rebase: ClockJumpCorrection,
) {
  const disrupted: Record<string, string> = {};
  const notDeleted: Action[] = [];
  let requeueAfterMs: number | undefined;
  for (const pod of pods) {
    const since = status?.disruptedPods?.[nameOf(pod)];
    if (since === undefined || pod.metadata?.deletionTimestamp !== undefined) continue;
    const remainingMs = rebase(parseTime(since) ?? 0) + deletionTimeoutMs - now;
    if (remainingMs < 0) {
      const message = `Pod was expected by PDB ${metadata?.namespace}/${metadata?.name} to be deleted but it wasn't`;
      notDeleted.push({ kind: "announce", event: eventsFor(podsInfo, pod)("Warning", "NotDeleted", message) });
      continue;
    }
    disrupted[nameOf(pod)] = since;
    requeueAfterMs = minDelay(requeueAfterMs, remainingMs + 1);
  }
  return { disrupted, notDeleted, requeueAfterMs };
}

/** A budget that cannot be evaluated allows no disruption. */
function failed(budget: Readonly<PodDisruptionBudget>, why: string, now: number): Decision {
  const status = {
    ...budget.status,
    disruptionsAllowed: 0,
    conditions: conditionsOf(budget, "SyncFailed", why, now),
  };
  const message = `Failed to calculate the number of expected pods: ${why}`;
  const event = eventsFor(podDisruptionBudgets, budget)("Warning", "CalculateExpectedPodCountFailed", message);
  return makeDecision([...sameStatus(status, budget.status) ? [] : [update(budget, status)], {
    kind: "announce",
    event,
  }]);
}

/** Conditions of other controllers are kept. A failed sync does not advance observedGeneration. */
function conditionsOf(
  { metadata, status: stored }: Readonly<PodDisruptionBudget>,
  reason: "SufficientPods" | "InsufficientPods" | "SyncFailed",
  message: string,
  now: number,
) {
  const type = "DisruptionAllowed";
  const status = reason === "SufficientPods" ? "True" : "False";
  const observedGeneration = (reason === "SyncFailed" ? stored?.observedGeneration : metadata?.generation) ?? 0;
  return setConditions(stored?.conditions, [{ type, status, reason, message }], now)
    .map((each) => each.type === type && observedGeneration > 0 ? { ...each, observedGeneration } : each);
}

/** Compares statuses, treating omitted counts as 0. */
function sameStatus(status: object, stored: object | undefined): boolean {
  const zeros = { disruptionsAllowed: 0, currentHealthy: 0, desiredHealthy: 0, expectedPods: 0 };
  return equalJson({ ...zeros, ...status }, { ...zeros, ...stored });
}

function update(budget: Readonly<PodDisruptionBudget>, status: object) {
  return { kind: "updateStatus", info: podDisruptionBudgets, object: { ...budget, status } as KubeObject } as const;
}
