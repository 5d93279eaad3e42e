/** Follows changes of a container's `image`, which is mutable in a running pod. */
import { isSidecar } from "../../api/pods.ts";
import { latestInstance } from "./containers.ts";
import type { PodWorkerState, StepInput } from "./types.ts";

/**
 * Marks the running containers and sidecars whose image has changed, and drops the back-off that the old image earned.
 * As in Kubernetes, a running init container finishes with its old image, and an exited one follows its restart policy.
 * A sidecar's startup probe has to end first.
 */
export function trackImageChanges({ pod, observed, probes }: StepInput, memory: PodWorkerState): void {
  const { spec = { containers: [] } } = pod;
  for (const container of [...spec.initContainers ?? [], ...spec.containers]) {
    const { name, image = "" } = container;
    const before = memory.specImages.get(name) ?? image;
    memory.specImages.set(name, image);
    if (before !== image) {
      for (const byName of [memory.startFailures, memory.imageBackoff, memory.crashBackoff]) byName.delete(name);
    }
    const latest = latestInstance(observed, name);
    if (latest === undefined || (latest.specImage ?? before) === image) continue;
    const isReplaceable = spec.containers.includes(container) ||
      (isSidecar(container) && probes.started.get(latest.id) !== false);
    if (latest.state === "running" && isReplaceable) memory.withOldImage.add(latest.id);
  }
}
