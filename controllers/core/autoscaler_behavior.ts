/** Applies stabilization windows, rate limits and bounds to a recommended replica count (KEP-853). */
import type { NewCondition } from "../../api/conditions.ts";
import type { V2HorizontalPodAutoscalerSpec, V2HPAScalingRules } from "../../api/gen/types.ts";

/** The default of --horizontal-pod-autoscaler-downscale-stabilization. */
const downWindowSeconds = 300;
/** The longest policy period that validation allows. */
const periodSecondsMax = 1_800;

interface HistoryEntry {
  /** Milliseconds since the epoch. */
  readonly at: number;
  readonly replicas: number;
}

/** Kept only in memory, as upstream does. A new leader treats the current size as just recommended. */
export interface ScalingHistory {
  readonly recommendations: readonly HistoryEntry[];
  /** Past scaling events. A negative count means that replicas were removed. */
  readonly changes: readonly HistoryEntry[];
}

export function shiftHistory({ recommendations, changes }: ScalingHistory, byMs: number): ScalingHistory {
  const shift = (notes: readonly HistoryEntry[]) => notes.map((note) => ({ ...note, at: note.at + byMs }));
  return { recommendations: shift(recommendations), changes: shift(changes) };
}

const messages = {
  ReadyForNewScale: "recommended size matches current size",
  ScaleUpStabilized: "recent recommendations were lower than current one, applying the lowest recent recommendation",
  ScaleDownStabilized:
    "recent recommendations were higher than current one, applying the highest recent recommendation",
  DesiredWithinRange: "the desired count is within the acceptable range",
  ScaleUpLimit: "the desired replica count is increasing faster than the maximum scale rate",
  ScaleDownLimit: "the desired replica count is decreasing faster than the maximum scale rate",
  TooManyReplicas: "the desired replica count is more than the maximum replica count",
  TooFewReplicas: "the desired replica count is less than the minimum replica count",
} as const;

/** @param sizes `current` must be within the spec's bounds */
export function applyScalingBehavior(
  { behavior, minReplicas = 1, maxReplicas }: V2HorizontalPodAutoscalerSpec,
  sizes: { readonly current: number; readonly wanted: number },
  history: ScalingHistory,
  now: number,
): { replicas: number; verdicts: NewCondition[]; history: ScalingHistory } {
  const { current, wanted } = sizes;
  const upSeconds = behavior?.scaleUp?.stabilizationWindowSeconds ?? 0;
  const downSeconds = behavior?.scaleDown?.stabilizationWindowSeconds ?? downWindowSeconds;
  const recent = (seconds: number) => within(history.recommendations, seconds, now);
  const lowest = recent(upSeconds).reduce((least, { replicas }) => Math.min(least, replicas), wanted);
  const highest = recent(downSeconds).reduce((most, { replicas }) => Math.max(most, replicas), wanted);
  const stabilized = behavior === undefined ? highest : Math.min(Math.max(current, lowest), highest);

  const ceiling = behavior === undefined
    ? Math.max(2 * current, 4)
    : policyLimit(behavior.scaleUp, 1, current, history, now);
  const floor = behavior === undefined ? 0 : policyLimit(behavior.scaleDown, -1, current, history, now);
  const replicas = Math.max(Math.min(stabilized, ceiling, maxReplicas), floor, minReplicas);

  const ableToScaleReason = stabilized === wanted
    ? "ReadyForNewScale"
    : stabilized < wanted
    ? "ScaleUpStabilized"
    : "ScaleDownStabilized";
  let limit: keyof typeof messages = "DesiredWithinRange";
  if (replicas < stabilized) limit = replicas === maxReplicas ? "TooManyReplicas" : "ScaleUpLimit";
  if (replicas > stabilized) limit = replicas === minReplicas ? "TooFewReplicas" : "ScaleDownLimit";
  return {
    replicas,
    verdicts: [
      { type: "AbleToScale", status: "True", reason: ableToScaleReason, message: messages[ableToScaleReason] },
      {
        type: "ScalingLimited",
        status: replicas === stabilized ? "False" : "True",
        reason: limit,
        message: messages[limit],
      },
    ],
    history: {
      ...history,
      recommendations: [...recent(Math.max(upSeconds, downSeconds)), { at: now, replicas: wanted }],
    },
  };
}

export function withScaleEvent(history: ScalingHistory, replicas: number, now: number): ScalingHistory {
  return { ...history, changes: [...within(history.changes, periodSecondsMax, now), { at: now, replicas }] };
}

/** Returns the size limit that the policies allow in one direction, each relative to its period's starting size. */
function policyLimit(
  rules: V2HPAScalingRules | undefined,
  direction: 1 | -1,
  current: number,
  { changes }: ScalingHistory,
  now: number,
): number {
  if (rules?.selectPolicy === "Disabled") return current;
  const steps = (rules?.policies ?? []).map(({ type, value, periodSeconds }) => {
    const start = within(changes, periodSeconds, now).reduce((size, { replicas }) => size - replicas, current);
    const end = type === "Pods" ? start + direction * value : start * (1 + direction * value / 100);
    return direction > 0 ? Math.ceil(end) - current : current - Math.trunc(end);
  }).sort((a, b) => a - b);
  return current + direction * Math.max(0, steps.at(rules?.selectPolicy === "Min" ? 0 : -1) ?? Infinity);
}

function within(notes: readonly HistoryEntry[], seconds: number, now: number): HistoryEntry[] {
  return notes.filter(({ at }) => at > now - seconds * 1000);
}
