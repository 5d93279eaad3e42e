/** Follows changes of a container's `image`, which is mutable in a running pod. */
import type { PodSpec } from "../../api/gen/types.ts";
import { isSidecar } from "../../api/pods.ts";
import { latestInstance } from "./containers.ts";
import type { ObservedPod, PodWorkerState } from "./types.ts";

/**
 * Marks the running containers and sidecars whose image has changed, and drops the back-off that the old image earned.
 * As in Kubernetes, a running init container finishes with its old image, and an exited one follows its restart policy.
 */
export function trackImageChanges(spec: Readonly<PodSpec>, observed: ObservedPod, memory: PodWorkerState): void {
  for (const container of [...spec.initContainers ?? [], ...spec.containers]) {
    const { name, image = "" } = container;
    const before = memory.specImages.get(name) ?? image;
    memory.specImages.set(name, image);
    if (before !== image) {
      for (const byName of [memory.startFailures, memory.imageBackoff]) byName.delete(name);
    }
    const latest = latestInstance(observed, name);
    if (latest === undefined || (latest.specImage ?? before) === image) continue;
    memory.crashBackoff.delete(name);
    const isLongRunning = isSidecar(container) || spec.containers.includes(container);
    if (latest.state === "running" && isLongRunning) memory.withOldImage.add(latest.id);
  }
}

/** Returns whether the kubelet stops an instance to replace it, in which case no restart policy or back-off applies. */
export function isReplaced(memory: PodWorkerState, id: string): boolean {
  return memory.withOldImage.has(id) || memory.resize.outdated.has(id);
}
