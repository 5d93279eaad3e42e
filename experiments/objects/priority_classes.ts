/** Finds the PriorityClasses that a cluster has, although its dump lacks them. */
import type { Pod, PriorityClass } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";

/** The classes that every cluster has are above what a class of ours may have, so they get the highest that it may. */
export const systemPriorities = { "system-cluster-critical": 1e9 - 1, "system-node-critical": 1e9 };

/** Returns the PriorityClasses that a dump's pods show, for a dump that lacks them. */
export function classesOfPods(objects: readonly KubeObject[]): PriorityClass[] {
  const classes = new Map<string, PriorityClass>();
  for (const { kind, spec } of objects as readonly Pod[]) {
    const { priorityClassName: name, priority: value, preemptionPolicy = "PreemptLowerPriority" } = spec ?? {};
    if (kind !== "Pod" || !name || value === undefined || name in systemPriorities) continue;
    classes.set(name, {
      apiVersion: "scheduling.k8s.io/v1",
      kind: "PriorityClass",
      metadata: { name },
      value,
      preemptionPolicy,
    });
  }
  return [...classes.values()];
}
