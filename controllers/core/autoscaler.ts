/** One round of a HorizontalPodAutoscaler. @see kubernetes pkg/controller/podautoscaler/horizontal.go */
import { type NewCondition, setConditions } from "../../api/conditions.ts";
import type {
  Pod,
  V2HorizontalPodAutoscaler,
  V2HorizontalPodAutoscalerSpec,
  V2HorizontalPodAutoscalerStatus,
  V2HPAScalingRules,
} from "../../api/gen/types.ts";
import { equalJson } from "../../api/json_value.ts";
import { parseQuantity } from "../../api/quantity.ts";
import { horizontalPodAutoscalers } from "../../api/resources.ts";
import { formatTime } from "../../api/time.ts";
import { defaultFeatures, type Features } from "../../api/versions/mod.ts";
import { must } from "../../base/assert.ts";
import { type Action, omitZeroFields, type PendingEvent } from "./action.ts";
import { applyScalingBehavior, type ScalingHistory, withScaleEvent } from "./autoscaler_behavior.ts";
import { type MetricFailure, type MetricReading, proposeReplicas, type ReplicaProposal } from "./autoscaler_metrics.ts";
import type { Problem } from "./autoscaler_replicas.ts";

/** The default of --horizontal-pod-autoscaler-tolerance. */
const defaultTolerance = "0.1";

export interface AutoscalerView {
  /** Defaults to those of Kubernetes 1.36. */
  readonly features?: Features | undefined;
  /** Whether the condition ScaledToZero is true, which tells the autoscaler's own zero from a user's. */
  readonly hasScaledToZero?: boolean;
  readonly spec: V2HorizontalPodAutoscalerSpec;
  readonly namespace: string;
  /** The replica counts in the spec and the status of the target's scale. */
  readonly replicas: number;
  readonly presentReplicas: number;
  /** The target's pods and a reading for each metric, or the reason that its selector is unusable. */
  readonly measured:
    | { readonly pods: readonly Readonly<Pod>[]; readonly readings: readonly MetricReading[] }
    | ProblemWithReason;
  readonly history: ScalingHistory | undefined;
}

export interface ProblemWithReason extends Problem {
  readonly reason: string;
}

export interface ScalingFindings {
  readonly verdicts: readonly NewCondition[];
  readonly events: readonly Pick<PendingEvent, "type" | "reason" | "message">[];
  /** The status fields to overwrite. */
  readonly figures: Partial<V2HorizontalPodAutoscalerStatus>;
}

export interface ScalingPlan extends ScalingFindings {
  readonly history: ScalingHistory;
  readonly rescale?: { readonly from: number; readonly to: number; readonly why: string };
}

/** Computes the desired size. If `rescale` is set, the caller applies it and then calls {@linkcode recordRescaleResult}. */
export function planScaling(view: AutoscalerView, now: number): ScalingPlan {
  const { replicas, measured, spec: { minReplicas = 1, maxReplicas }, features = defaultFeatures } = view;
  const round: ScalingPlan = {
    verdicts: [ableToScale("True", "SucceededGetScale", "able to get the target's current scale")],
    events: [],
    figures: { currentReplicas: replicas, currentMetrics: [] },
    history: view.history ?? { recommendations: [{ at: now, replicas }], changes: [] },
  };
  if (replicas === 0 && !(view.hasScaledToZero && features.has("HPAScaleToZero"))) {
    const message = "scaling is disabled since the replica count of the target is zero";
    return add(round, { verdicts: [scalingInactive("ScalingDisabled", message)], figures: { desiredReplicas: 0 } });
  }
  // After its own zero, the autoscaler asks the metrics, so that a raised minimum does not hide a higher demand.
  const canAskMetrics = replicas === 0 && view.spec.metrics?.some(({ object, external }) => object ?? external);
  if (replicas > maxReplicas || (replicas < minReplicas && !canAskMetrics)) {
    const [to, where] = replicas > maxReplicas
      ? [maxReplicas, "above Spec.MaxReplicas"]
      : [minReplicas, "below Spec.MinReplicas"];
    return { ...round, rescale: { from: replicas, to, why: `Current number of replicas ${where}` } };
  }
  if ("problem" in measured) {
    const { reason, problem } = measured;
    const verdict = reason === "SelectorRequired"
      ? scalingInactive("InvalidSelector", "the HPA target's scale is missing a selector")
      : scalingInactive(reason, problem);
    return add(round, {
      verdicts: [verdict],
      events: [warning(reason, problem), warning("FailedComputeMetricsReplicas", problem)],
    });
  }
  const { scaleUp, scaleDown } = view.spec.behavior ?? {};
  const workload = {
    ...view,
    pods: measured.pods,
    tolerance: { up: toleranceOf(scaleUp), down: toleranceOf(scaleDown) },
  };
  const outcomes = (view.spec.metrics ?? []).map((metric, i) =>
    proposeReplicas(metric, measured.readings[i] ?? [], workload, view.namespace, now)
  );
  return combineProposals(round, view, outcomes, now);
}

/** Picks the largest proposal. Scale-down is skipped if a metric failed, since it might have proposed more. */
function combineProposals(
  begun: ScalingPlan,
  { spec, replicas: current }: AutoscalerView,
  outcomes: readonly (ReplicaProposal | MetricFailure)[],
  now: number,
): ScalingPlan {
  const failures = outcomes.filter((each) => "problem" in each);
  const [best] = outcomes.filter((each) => "replicas" in each).sort((a, b) => b.replicas - a.replicas);
  const round = add(begun, {
    events: failures.map(({ reason, problem }) => warning(reason, problem)),
    // A failed metric gets an empty entry, so that the indexes match those of the spec.
    figures: { currentMetrics: outcomes.map((each) => "status" in each ? each.status : { type: "" }) },
  });
  if (best === undefined || (failures.length > 0 && best.replicas < current)) {
    const { reason, problem, summary } = must(failures[0], "an autoscaler has at least one metric");
    const all = `invalid metrics (${failures.length} invalid out of ${outcomes.length}), first error is: ${summary}`;
    return add(round, {
      verdicts: [scalingInactive(reason, `the HPA was unable to compute the replica count: ${problem}`)],
      events: [warning("FailedComputeMetricsReplicas", all)],
    });
  }
  const { replicas, verdicts, history } = applyScalingBehavior(
    spec,
    { current, wanted: best.replicas },
    round.history,
    now,
  );
  const message = `the HPA was able to successfully calculate a replica count from ${best.title}`;
  const judged = add({ ...round, history }, {
    verdicts: [{ type: "ScalingActive", status: "True", reason: "ValidMetricFound", message }, ...verdicts],
  });
  if (replicas === current) return add(judged, { figures: { desiredReplicas: current } });
  const why = replicas > current ? `${best.title} above target` : "All metrics below target";
  return { ...judged, rescale: { from: current, to: replicas, why } };
}

/** @param problem the error from updating the target's scale, or null on success */
export function recordRescaleResult(
  round: ScalingPlan,
  problem: string | null,
  now: number,
  features = defaultFeatures,
): ScalingPlan {
  const { from, to, why } = must(round.rescale, "only a planned rescale is tried");
  const message = `New size: ${to}; reason: ${why}`;
  if (problem !== null) {
    return add(round, {
      verdicts: [ableToScale("False", "FailedUpdateScale", `unable to update the target scale: ${problem}`)],
      events: [warning("FailedRescale", `${message}; error: ${problem}`)],
    });
  }
  return add({ ...round, history: withScaleEvent(round.history, to - from, now) }, {
    verdicts: [
      ableToScale("True", "SucceededRescale", `able to update the target scale to ${to}`),
      ...features.has("HPAScaleToZero") ? [scaledToZero(to === 0)] : [],
    ],
    events: [{ type: "Normal", reason: "SuccessfulRescale", message }],
    figures: { desiredReplicas: to, lastScaleTime: formatTime(now) },
  });
}

export function failedGetScaleFindings({ problem }: Problem): ScalingFindings {
  return {
    verdicts: [ableToScale("False", "FailedGetScale", `unable to get the target's current scale: ${problem}`)],
    events: [warning("FailedGetScale", problem)],
    figures: {},
  };
}

export function statusAndEventActions(
  autoscaler: Readonly<V2HorizontalPodAutoscaler>,
  findings: ScalingFindings,
  now: number,
  features = defaultFeatures,
): Action[] {
  const info = horizontalPodAutoscalers;
  const conditions = setConditions(autoscaler.status?.conditions, findings.verdicts, now);
  const status = omitZeroFields({ desiredReplicas: 0, ...autoscaler.status, ...findings.figures, conditions }, [
    "currentReplicas",
  ]);
  const generation = autoscaler.metadata?.generation;
  if (generation !== undefined && features.has("HPAGeneration")) status.observedGeneration = generation;
  if (status.currentMetrics?.length === 0) delete status.currentMetrics;
  const actions = findings.events.map((event): Action => ({
    kind: "announce",
    event: { ...event, info, about: autoscaler },
  }));
  const object = { ...autoscaler, status };
  return equalJson(status, autoscaler.status) ? actions : [...actions, { kind: "updateStatus", info, object }];
}

function add(round: ScalingPlan, { verdicts = [], events = [], figures }: Partial<ScalingFindings>): ScalingPlan {
  return {
    ...round,
    verdicts: [...round.verdicts, ...verdicts],
    events: [...round.events, ...events],
    figures: { ...round.figures, ...figures },
  };
}

function toleranceOf(rules: V2HPAScalingRules | undefined): number {
  return Number(parseQuantity(rules?.tolerance ?? defaultTolerance).nanos) / 1e9;
}

function ableToScale(status: "True" | "False", reason: string, was: string): NewCondition {
  return { type: "AbleToScale", status, reason, message: `the HPA controller was ${was}` };
}

function scaledToZero(isZero: boolean): NewCondition {
  const [status, reason, did] = isZero
    ? ["True", "ScaledToZero", "scaled"]
    : ["False", "NotScaledToZero", "did not scale"];
  return { type: "ScaledToZero", status, reason, message: `the HPA controller ${did} the workload to zero` };
}

function scalingInactive(reason: string, message: string): NewCondition {
  return { type: "ScalingActive", status: "False", reason, message };
}

function warning(reason: string, message: string): ScalingFindings["events"][number] {
  return { type: "Warning", reason, message };
}
