/** Checks whether an object in a member is healthy, and whether it has drifted from what the hub applied. */
import { asRecord, getPath, isRecord, items, numberOrZero } from "../../api/json_value.ts";
import type { Health, Kind, Template } from "../types.ts";
import { keyOfKind, replicasOf } from "./kinds.ts";

export function conditionIn(status: unknown, type: string): Record<string, unknown> {
  return asRecord(items(getPath(status, "conditions")).find((condition) => getPath(condition, "type") === type));
}

export function isConditionTrue(status: unknown, type: string): boolean {
  return conditionIn(status, type)["status"] === "True";
}

/** Kinds whose controller always sets `observedGeneration`, so that its absence means "not reconciled yet". */
const observedKinds = [
  "/ReplicationController",
  "apps/DaemonSet",
  "apps/Deployment",
  "apps/ReplicaSet",
  "apps/StatefulSet",
  "policy/PodDisruptionBudget",
];

/** Returns an object's health, which is Unknown until the member's controller has observed its latest generation. */
export function healthOf(kind: Kind, object: Readonly<Template>): Health {
  const status = asRecord(object["status"]);
  const observed = status["observedGeneration"] ?? conditionIn(status, "Ready")["observedGeneration"] ??
    (observedKinds.includes(keyOfKind(kind.info)) ? 0 : Infinity);
  if (typeof observed === "number" && observed < (object.metadata?.generation ?? 0)) return "Unknown";
  return isHealthy(kind, object, status) ? "Healthy" : "Unhealthy";
}

function isHealthy(kind: Kind, object: Readonly<Template>, status: Record<string, unknown>): boolean {
  const desiredReplicas = replicasOf(kind, object);
  const allAre = (count: number | undefined, ...fields: string[]) =>
    fields.every((field) => numberOrZero(status[field]) === count);
  switch (keyOfKind(kind.info)) {
    case "apps/Deployment":
      return allAre(desiredReplicas, "replicas", "updatedReplicas", "availableReplicas");
    case "apps/StatefulSet": {
      const strategy = getPath(object, "spec", "updateStrategy");
      const exempt = getPath(strategy, "type") === "OnDelete"
        ? Infinity
        : numberOrZero(getPath(strategy, "rollingUpdate", "partition"));
      return allAre(desiredReplicas, "replicas", "availableReplicas") &&
        numberOrZero(status["updatedReplicas"]) >= (desiredReplicas ?? 0) - exempt;
    }
    case "apps/ReplicaSet":
    case "/ReplicationController":
      return allAre(desiredReplicas, "replicas", "availableReplicas");
    case "apps/DaemonSet":
      return allAre(numberOrZero(status["desiredNumberScheduled"]), "updatedNumberScheduled", "numberAvailable");
    case "batch/Job":
      return !isConditionTrue(status, "Failed");
    case "/Pod":
      return status["phase"] === "Succeeded" || isConditionTrue(status, "Ready");
    case "/PersistentVolumeClaim":
      return status["phase"] === "Bound";
    case "apiextensions.k8s.io/CustomResourceDefinition":
      return isConditionTrue(status, "Established");
  }
  if (!kind.isCustom) return true;
  const isScaled = kind.scale === undefined || desiredReplicas === undefined ||
    numberOrZero(getPath(object, ...kind.scale.status)) === desiredReplicas;
  const ready = conditionIn(status, "Ready")["status"];
  // Many operators report Ready=False for a workload that is scaled to zero.
  return isScaled && (ready === undefined || ready === "True" || desiredReplicas === 0);
}

/** Returns whether `actual` has every field of `wanted`. Extra list items count as drift, for an apply to resolve. */
export function includesFields(actual: unknown, wanted: unknown): boolean {
  if (Array.isArray(wanted)) {
    return wanted.length === items(actual).length && wanted.every((item, i) => includesFields(items(actual)[i], item));
  }
  if (!isRecord(wanted)) return actual === wanted || (actual === undefined && !wanted);
  return Object.entries(wanted).every(([field, value]) => includesFields(getPath(actual, field), value));
}
