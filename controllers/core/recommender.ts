/** Runs one round of a VerticalPodAutoscaler: adds samples to its history and derives the status from that. */
import { type NewCondition, setConditions } from "../../api/conditions.ts";
import type { Pod } from "../../api/gen/types.ts";
import { equalJson } from "../../api/json_value.ts";
import {
  compareQuantities,
  formatQuantity,
  parseInteger,
  type Quantity,
  quantityFromInteger,
  quantityFromMilli,
  tryParseQuantity,
} from "../../api/quantity.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import { parseTime } from "../../api/time.ts";
import {
  type ContainerPolicy,
  type ContainerRecommendation,
  type UsageCheckpoint,
  type VerticalAutoscaler,
  verticalAutoscalers,
} from "../../api/vertical_autoscalers.ts";
import type { Action } from "./action.ts";
import type { Problem } from "./autoscaler_replicas.ts";
import { controllerReference } from "./claim.ts";
import { ContainerUsage, type UsageEstimate, type UsageSample } from "./container_usage.ts";
import { dayMs } from "./usage_histogram.ts";

/** A container's history is dropped after this long without samples. */
const historyMs = 8 * dayMs;

export type History = Map<string, ContainerUsage>;

/** A round's measurements. A Problem means that the target or the metrics could not be read. */
export type UsageMeasurement = Problem | {
  readonly pods: readonly Readonly<Pod>[];
  readonly samples: readonly UsageSample[] | Problem;
};

export function restoreHistory(checkpoints: readonly Readonly<UsageCheckpoint>[], now: number): History {
  return new Map(checkpoints.map(({ spec, status }) => [spec?.containerName ?? "", new ContainerUsage(status, now)]));
}

export function recordUsage(history: History, measured: UsageMeasurement, now: number): void {
  if ("problem" in measured) return;
  const samples = Map.groupBy(
    "problem" in measured.samples ? [] : measured.samples,
    (it) => `${it.pod}/${it.container}`,
  );
  const pods = new Set<string>();
  for (const { metadata: { name: pod = "" } = {}, spec, status } of measured.pods) {
    pods.add(pod);
    for (const { name, resources } of spec?.containers ?? []) {
      const [sample] = samples.get(`${pod}/${name}`) ?? [];
      const end = status?.containerStatuses?.find((each) => each.name === name)?.lastState?.terminated;
      const wasKilled = end?.reason === "OOMKilled" && now - (parseTime(end.finishedAt ?? "") ?? 0) < dayMs;
      if (sample === undefined && !wasKilled) continue;
      const usage = history.getOrInsertComputed(name, () => new ContainerUsage(undefined, now));
      if (sample !== undefined) usage.add(sample, now);
      if (wasKilled) usage.killed(pod, parseInteger(resources?.requests?.["memory"] ?? "0"), now);
    }
  }
  for (const [name, usage] of history) {
    usage.forgetPodsBut(pods);
    if (now - usage.lastAt > historyMs) history.delete(name);
  }
}

export function recommendationStatus(
  { spec, status }: Readonly<VerticalAutoscaler>,
  history: History,
  measured: UsageMeasurement,
  now: number,
): NonNullable<VerticalAutoscaler["status"]> {
  const policies = new Map(spec?.resourcePolicy?.containerPolicies?.map((each) => [each.containerName, each]));
  const policyOf = (name: string) => policies.get(name) ?? policies.get("*") ?? {};
  const wanted = [...history].filter(([name]) => policyOf(name).mode !== "Off").sort(([a], [b]) => a < b ? -1 : 1);
  const containerRecommendations = wanted.map(([name, usage]) => recommend(name, usage, policyOf(name), wanted.length));
  const verdicts = [...conditionsFor(measured, wanted.length > 0), ...ignoredFields(spec)];
  const retainedConditions = status?.conditions?.filter(({ type }) => verdicts.some((each) => each.type === type));
  return {
    recommendation: wanted.length === 0 ? {} : { containerRecommendations },
    conditions: setConditions(retainedConditions, verdicts, now),
  };
}

/** Names the fields that only an updater would read, since the add-on has none. */
function ignoredFields(spec: VerticalAutoscaler["spec"]): NewCondition[] {
  const names = Object.entries(spec?.updatePolicy ?? {}).filter(([, value]) => value !== "Off").map(([name]) => name);
  if (spec?.resourcePolicy?.containerPolicies?.some((each) => each.controlledValues)) names.push("controlledValues");
  if (names.length === 0) return [];
  const message = `No pod is changed, so these fields have no effect: ${names.sort().join(", ")}`;
  return [{ type: "FieldsIgnored", status: "True", reason: "NoUpdater", message }];
}

function conditionsFor(measured: UsageMeasurement, isProvided: boolean): NewCondition[] {
  const verdicts: NewCondition[] = [];
  let why = { reason: "", message: "" };
  if ("problem" in measured) {
    const message = `Cannot read targetRef. Reason: ${measured.problem}`;
    verdicts.push({ type: "ConfigUnsupported", status: "True", reason: "", message });
  }
  if ("problem" in measured || measured.pods.length === 0) {
    why = { reason: "NoPodsMatched", message: "No pods match this VPA object" };
    verdicts.push({ type: "NoPodsMatched", status: "True", ...why });
  } else if ("problem" in measured.samples) {
    why = { reason: "FailedGetResourceMetric", message: measured.samples.problem };
  }
  const provided = isProvided ? { status: "True", reason: "", message: "" } : { status: "False", ...why };
  return [...verdicts, { type: "RecommendationProvided", ...provided }];
}

function recommend(
  containerName: string,
  usage: ContainerUsage,
  policy: Readonly<ContainerPolicy>,
  containers: number,
): ContainerRecommendation {
  const result: ContainerRecommendation = {
    containerName,
    lowerBound: {},
    target: {},
    uncappedTarget: {},
    upperBound: {},
  };
  for (const resource of ["cpu", "memory"] as const) {
    if (policy.controlledResources?.includes(resource) === false) continue;
    const estimate = usage.estimate(resource, containers);
    const amount = (field: keyof UsageEstimate) =>
      resource === "cpu" ? quantityFromMilli(estimate[field]) : quantityFromInteger(estimate[field], "BinarySI");
    result.uncappedTarget[resource] = formatQuantity(amount("target"));
    for (const field of ["lowerBound", "target", "upperBound"] as const) {
      const raised = bounded(amount(field), policy.minAllowed?.[resource], -1);
      result[field][resource] = formatQuantity(bounded(raised, policy.maxAllowed?.[resource], 1));
    }
  }
  return result;
}

/** Clamps an amount to a lower (`side` -1) or upper (`side` 1) bound. A bound of 0 is ignored. */
function bounded(amount: Quantity, text: string | number | undefined, side: -1 | 1): Quantity {
  const bound = tryParseQuantity(String(text ?? 0));
  if (bound === undefined || compareQuantities(bound, quantityFromInteger(0)) <= 0) return amount;
  return compareQuantities(amount, bound) === side ? bound : amount;
}

/** Writes one checkpoint per container, owned by the autoscaler. @param present its existing checkpoints */
export function saveCheckpoints(
  autoscaler: Readonly<VerticalAutoscaler>,
  history: History,
  info: ResourceInfo,
  present: readonly Readonly<UsageCheckpoint>[],
): Action[] {
  const { name = "", namespace = "" } = autoscaler.metadata ?? {};
  const byContainer = new Map(present.map((each) => [each.spec?.containerName ?? "", each]));
  const checkpointNames = new Set([...history.keys()].map((container) => byContainer.get(container)));
  const actions: Action[] = [{ kind: "delete", info, objects: present.filter((each) => !checkpointNames.has(each)) }];
  for (const [containerName, usage] of history) {
    const old = byContainer.get(containerName);
    const ownerReferences = [{ ...controllerReference(verticalAutoscalers, autoscaler), blockOwnerDeletion: false }];
    const object: UsageCheckpoint = {
      // Generate the name, because autoscaler `a` with container `b-c` would collide with `a-b` and `c`.
      metadata: old?.metadata ??
        { generateName: `${name}-${containerName}-`.slice(0, 200), namespace, ownerReferences },
      spec: { vpaObjectName: name, containerName },
      status: usage.save(),
    };
    if (old === undefined) actions.push({ kind: "create", info, object });
    else if (!equalJson(old.status, object.status)) actions.push({ kind: "update", info, object });
  }
  return actions;
}
