/** Finds a cluster's PriorityClasses: its default, and those that its dump lacks. */
import type { Pod, PriorityClass } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";

/** The classes that every cluster has are above what a class of ours may have, so they get the highest that it may. */
export const cappedSystemPriorities = { "system-cluster-critical": 1e9 - 1, "system-node-critical": 1e9 };

/** Returns the class of a pod that names none. Of several default classes, the apiserver takes the lowest. */
export function defaultClassOf(classes: readonly PriorityClass[]): PriorityClass | undefined {
  return classes.filter(({ globalDefault }) => globalDefault).sort((a, b) => (a.value ?? 0) - (b.value ?? 0))[0];
}

/** Returns the PriorityClasses that a dump's pods show, for a dump that lacks them. */
export function classesOfPods(objects: readonly KubeObject[]): PriorityClass[] {
  const classes = new Map<string, PriorityClass>();
  for (const { kind, spec } of objects as readonly Pod[]) {
    const { priorityClassName: name, priority: value, preemptionPolicy = "PreemptLowerPriority" } = spec ?? {};
    if (kind !== "Pod" || !name || value === undefined || name in cappedSystemPriorities) continue;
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
