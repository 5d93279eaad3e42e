/** Aggregates the members' statuses into the template's, so that tools that wait for a rollout work on the hub. */
import { type Condition, type NewCondition, setConditions } from "../../api/conditions.ts";
import { asRecord, clone, getPath, items, type Json, numberOrZero, setPath, text } from "../../api/json_value.ts";
import { omitUndefined } from "../../base/objects.ts";
import type { JobShare, Kind, MemberReport, Template } from "../types.ts";
import { sum } from "./divide.ts";
import { conditionIn, isConditionTrue } from "./health.ts";
import { jobStatus } from "./job_status.ts";
import { keyOfKind } from "./kinds.ts";

export interface AggregationInput {
  readonly kind: Kind;
  readonly template: Readonly<Template>;
  /** Members that are not Ready, or lack the latest template, report no status and Unknown health. */
  readonly reports: readonly MemberReport[];
  readonly isDivided: boolean;
  readonly jobShares?: readonly JobShare[] | undefined;
  /** Whether the placement reflects the template's current replica count and policy. */
  readonly isScheduled: boolean;
  readonly now: number;
}

const replicaCounts = ["replicas", "readyReplicas", "availableReplicas"];
const setCounts = [...replicaCounts, "fullyLabeledReplicas"];

/** Status fields that are summed across members. Other kinds copy the status of the slowest member. */
const summedFields: Readonly<Record<string, readonly string[]>> = {
  "apps/Deployment": [...replicaCounts, "updatedReplicas", "unavailableReplicas"],
  "apps/StatefulSet": [...replicaCounts, "updatedReplicas", "currentReplicas"],
  "apps/ReplicaSet": setCounts,
  "/ReplicationController": setCounts,
  "apps/DaemonSet": [
    "currentNumberScheduled",
    "desiredNumberScheduled",
    "updatedNumberScheduled",
    "numberMisscheduled",
    "numberReady",
    "numberAvailable",
    "numberUnavailable",
  ],
  "policy/PodDisruptionBudget": ["currentHealthy", "desiredHealthy", "disruptionsAllowed", "expectedPods"],
  "autoscaling/HorizontalPodAutoscaler": ["currentReplicas", "desiredReplicas"],
};

/**
 * Helm releases need special handling: Helm treats surplus replicas as an unfinished rollout, and Helm 3 looks for a
 * Deployment's ReplicaSet.
 */
export function isHelmRelease({ metadata }: Readonly<Template>): boolean {
  return metadata?.labels?.["app.kubernetes.io/managed-by"] === "Helm";
}

/** The template's new status, or undefined to leave it alone. */
export function aggregateStatus(aggregation: AggregationInput): Json | undefined {
  const { kind, template, reports } = aggregation;
  if (!kind.info.subresources.includes("status")) return undefined;
  const key = keyOfKind(kind.info);
  const statuses = reports.flatMap(({ status }) => status === undefined ? [] : [status]);
  const currentStatus = asRecord(template["status"]);
  const slowest = slowestOf(reports)?.status;
  switch (key) {
    case "batch/Job":
      return jobStatus(aggregation);
    case "batch/CronJob":
      return omitUndefined({
        lastScheduleTime: times(statuses, "lastScheduleTime").at(-1),
        lastSuccessfulTime: times(statuses, "lastSuccessfulTime").at(-1),
      });
    case "networking.k8s.io/Ingress": {
      const ingress = statuses.flatMap((status) => items(getPath(status, "loadBalancer", "ingress")));
      return { loadBalancer: ingress.length === 0 ? {} : { ingress } };
    }
    case "/PersistentVolumeClaim":
      return slowest;
    case "/Pod":
      return slowest && { ...currentStatus, ...pick(slowest, ["phase", "conditions", "containerStatuses"]) };
  }
  const fields = summedFields[key];
  if (fields === undefined && !kind.isCustom) return undefined;

  const counted = isHelmRelease(template) && kind.scale !== undefined && !aggregation.isDivided && slowest
    ? [slowest]
    : statuses;
  const generation = isObserved(aggregation) ? template.metadata?.generation : undefined;
  if (fields === undefined) return slowest && customStatus(aggregation, slowest, counted, generation);
  const status: Json = {
    ...Object.fromEntries(fields.map((field) => [field, sum(counted.map((each) => numberOrZero(each[field])))])),
    ...omitUndefined({ observedGeneration: generation ?? currentStatus["observedGeneration"] }),
    ...pick(slowest, ["currentRevision", "updateRevision"]),
  };
  return key === "apps/Deployment" ? { ...status, conditions: deploymentConditions(aggregation) } : status;
}

function pick(object: Json | undefined, fields: readonly string[]): Json {
  return Object.fromEntries(Object.entries(object ?? {}).filter(([field]) => fields.includes(field)));
}

/** Returns the non-empty timestamps in `field`, in ascending order. */
function times(statuses: readonly Json[], field: string): string[] {
  return statuses.map((status) => text(status[field])).filter((time) => time !== "").sort();
}

function slowestOf(reports: readonly MemberReport[]): MemberReport | undefined {
  const targets = reports.filter(({ isTarget, status }) => isTarget && status !== undefined);
  return targets.find(({ health }) => health !== "Healthy") ?? targets[0];
}

function isStalled({ status }: MemberReport): boolean {
  return conditionIn(status, "Progressing")["reason"] === "ProgressDeadlineExceeded";
}

/**
 * Returns whether every target member has observed the latest template. If one member's surplus could mask another's
 * shortfall in the sum, all must also be healthy, unless one has exceeded its progress deadline.
 */
function isObserved({ kind, reports, isScheduled, isDivided }: AggregationInput): boolean {
  const targets = reports.filter(({ isTarget }) => isTarget);
  if (!isScheduled || targets.length === 0) return false;
  // Members that wait for their turn would wait forever for a stalled one.
  const known = targets.filter(({ health }) => health !== "Unknown");
  if (known.length < targets.length) return isDivided && known.some(isStalled);
  const hasSurplus = ({ status, share }: MemberReport) =>
    numberOrZero(status?.["updatedReplicas"] ?? status?.["replicas"]) > share;
  const mayHide = kind.scale !== undefined && (reports.some(hasSurplus) || (!isDivided && targets.length > 1));
  return !mayHide || targets.every(({ health }) => health === "Healthy") || targets.some(isStalled);
}

function deploymentConditions({ template, reports, isScheduled, now }: AggregationInput): Condition[] {
  const targets = reports.filter(({ isTarget }) => isTarget);
  const names = (some: readonly MemberReport[]) =>
    some.map(({ clusterName }) => clusterName).join(", ") || "any member";
  const condition = (type: string, isTrue: boolean, reason: string, message: string): NewCondition => (
    { type, status: isTrue ? "True" : "False", reason, message }
  );
  const unavailable = targets.filter(({ status }) => !isConditionTrue(status, "Available"));
  const behind = targets.filter(({ health }) => health !== "Healthy");
  const stalled = targets.filter((report) => report.health !== "Unknown" && isStalled(report));
  return setConditions(items(getPath(template, "status", "conditions")) as readonly Condition[], [
    targets.length > 0 && unavailable.length === 0
      ? condition("Available", true, "MinimumReplicasAvailable", "Deployment has minimum availability.")
      : condition(
        "Available",
        false,
        "MinimumReplicasUnavailable",
        `No minimum availability in ${names(unavailable)}.`,
      ),
    stalled.length > 0
      ? condition("Progressing", false, "ProgressDeadlineExceeded", `The rollout has timed out in ${names(stalled)}.`)
      : isScheduled && targets.length > 0 && behind.length === 0
      ? condition("Progressing", true, "NewReplicaSetAvailable", "The rollout has finished in every member.")
      : condition("Progressing", true, "ReplicaSetUpdated", `The rollout has not finished in ${names(behind)}.`),
  ], now);
}

/** Returns the slowest member's status, with replica counts summed and generations replaced by the hub's. */
function customStatus(
  { kind, template, reports, now }: AggregationInput,
  slowest: Json,
  all: readonly Json[],
  generation?: number,
): Json {
  const status = clone(slowest);
  const own = asRecord(template["status"]);
  if (kind.scale !== undefined) {
    const path = kind.scale.status.slice(1);
    setPath(status, path, sum(all.map((each) => numberOrZero(getPath(each, ...path)))));
    if ("readyReplicas" in status) {
      status["readyReplicas"] = sum(all.map((each) => numberOrZero(each["readyReplicas"])));
    }
  }
  const conditions = items(status["conditions"]).map(asRecord);
  for (const part of [status, ...conditions].filter((each) => "observedGeneration" in each)) {
    const before = part === status ? own : conditionIn(own, text(part["type"]));
    part["observedGeneration"] = generation ?? numberOrZero(before["observedGeneration"]);
  }
  const unknown = reports.find(({ isTarget, health }) => isTarget && health === "Unknown");
  if (unknown !== undefined && isConditionTrue(status, "Ready")) {
    const message = `${unknown.clusterName} has not reported on the newest generation`;
    const [ready] = setConditions([conditionIn(own, "Ready") as unknown as Condition].filter(({ type }) => type), [
      { type: "Ready", status: "Unknown", reason: "MemberPending", message },
    ], now);
    Object.assign(conditionIn(status, "Ready"), ready);
  }
  return status;
}
