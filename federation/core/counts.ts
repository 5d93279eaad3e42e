/** Divides the fields other than `replicas` that count or number a workload's pods. Jobs are in `job_shares.ts`. */
import type { LabelSelector } from "../../api/gen/types.ts";
import { asRecord, getPath, numberOrZero, text } from "../../api/json_value.ts";
import { matchesSelector, trySelectorFromObject } from "../../api/labels.ts";
import type { Assignment, BindingSpec, TargetCluster, Template } from "../types.ts";
import { asksForDivision } from "./choose.ts";
import { apportion, sum } from "./divide.ts";
import { kindKey } from "./names.ts";
import { assignedMembers, effectiveReplicas } from "./situation.ts";

/** A member's share of a count cannot be written. The member's object stays as it is. */
export class DivisionError extends Error {
  override readonly name = "DivisionError";
}

export const indexedJobReason =
  "An Indexed Job cannot be divided, because each member would run the same indexes from 0";

/** Returns why the template cannot be divided among several members, if it cannot. */
export function indivisibleReason(template: Readonly<Template>): string | undefined {
  const field = (...path: string[]) => getPath(template, "spec", ...path);
  switch (kindKey(template)) {
    case "batch/Job":
      return field("completionMode") === "Indexed" ? indexedJobReason : undefined;
    case "batch/CronJob": {
      const name = ["completions", "parallelism"].find((each) => numberOrZero(field("jobTemplate", "spec", each)) > 1);
      return name && `A CronJob's ${name} cannot be divided, because each member starts its own Jobs`;
    }
    case "apps/StatefulSet":
      // Consecutive ranges would shift with every change of the shares, and pods would lose their claims.
      return numberOrZero(field("ordinals", "start")) > 0
        ? "A StatefulSet with ordinals.start cannot be divided, because each member would use the same ordinals"
        : undefined;
  }
  return undefined;
}

/** Divides a StatefulSet's partition as if its pods were numbered through the members in the order of their names. */
export function dividePartition(set: Template, assignment: Assignment, member: string): void {
  const update = asRecord(getPath(set, "spec", "updateStrategy", "rollingUpdate"));
  const partition = numberOrZero(update["partition"]);
  if (partition === 0) return;
  const total = (isCounted: (name: string) => boolean) =>
    sum((assignment.clusters ?? []).map(({ name, replicas = 0 }) => isCounted(name) ? replicas : 0));
  // Replicas that are moving away are held back along with the member's share.
  update["partition"] = partition >= total((name) => name <= member)
    ? effectiveReplicas(assignment, member)
    : Math.max(0, partition - total((name) => name < member));
}

const budgetKind = "policy/PodDisruptionBudget";
const autoscalerKind = "autoscaling/HorizontalPodAutoscaler";

/** Returns whether the binding's object has counts that are divided like the replicas of other workloads. */
export function followsWorkloads({ resource, placement = {} }: Readonly<BindingSpec>): boolean {
  return [budgetKind, autoscalerKind].includes(kindKey(resource)) && asksForDivision(placement);
}

/** Returns whether a budget or an autoscaler applies to a workload of its namespace. */
export function appliesTo(follower: Readonly<Template>, workload: Readonly<Template>): boolean {
  const { scaleTargetRef, selector } = asRecord(follower["spec"]);
  if (kindKey(follower) === autoscalerKind) {
    const { kind, name } = asRecord(scaleTargetRef);
    return text(kind) === workload.kind && text(name) === workload.metadata?.name;
  }
  const parsed = selector === undefined ? undefined : trySelectorFromObject(selector as LabelSelector);
  const labels = asRecord(getPath(workload, "spec", "template", "metadata", "labels")) as Record<string, string>;
  return parsed !== undefined && matchesSelector(parsed, labels);
}

/** Adds up the replicas that each member runs of the workloads, and leaves out members without any. */
export function replicasByMember(workloads: readonly Assignment[]): TargetCluster[] {
  return [...new Set(workloads.flatMap(assignedMembers))].sort()
    .map((name) => ({ name, replicas: sum(workloads.map((each) => effectiveReplicas(each, name))) }))
    .filter(({ replicas }) => replicas > 0);
}

/**
 * Divides the whole numbers of a budget, or the bounds of an autoscaler, in proportion to its workloads' replicas.
 * @throws DivisionError
 */
export function divideLikeWorkloads(follower: Template, workloads: readonly TargetCluster[], member: string): void {
  if (workloads.length === 0) return;
  const spec = asRecord(follower["spec"]);
  const weights = workloads.map(({ replicas = 0 }) => replicas);
  const index = workloads.findIndex(({ name }) => name === member);
  const shareOf = (total: number, by = weights) => apportion(total, by)[index] ?? 0;
  if (kindKey(follower) === budgetKind) {
    for (const field of ["minAvailable", "maxUnavailable"]) {
      if (typeof spec[field] === "number") spec[field] = shareOf(spec[field]);
    }
    return;
  }
  const max = numberOrZero(spec["maxReplicas"]);
  if (max < workloads.length) {
    throw new DivisionError(
      `maxReplicas ${max} cannot be divided among ${workloads.length} members, which need 1 each`,
    );
  }
  // Both bounds are at least 1, also in a member without replicas, where an autoscaler does nothing.
  const min = Math.max(numberOrZero(spec["minReplicas"]), workloads.length);
  const ownMin = 1 + shareOf(min - workloads.length, weights.map((weight) => weight - 1));
  Object.assign(spec, {
    minReplicas: spec["minReplicas"] === 0 ? 0 : ownMin,
    maxReplicas: ownMin + shareOf(max - min),
  });
}
