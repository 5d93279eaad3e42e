import type { Pod } from "../api/gen/types.ts";
import { containerResources, podResources } from "./core/limits_of.ts";
import type { ResizedContainer } from "./core/types.ts";
import type { NodeContext } from "./node_context.ts";
import type { Resources } from "./runtime/types.ts";

/**
 * Applies new limits to running containers. The pod's cgroup grows before theirs and shrinks after them.
 * @param pods the pod with its current (`before`) and desired (`after`) resources
 */
export async function resizeContainers(
  node: Pick<NodeContext, "runtime" | "podPidsLimit">,
  pods: { readonly before: Readonly<Pod>; readonly after: Readonly<Pod> },
  sandboxId: string,
  containers: readonly ResizedContainer[],
): Promise<void> {
  const { runtime, podPidsLimit } = node;
  // Plain processes have no limits.
  if (!runtime.isolates) return;
  const old = podResources(pods.before, podPidsLimit);
  const wanted = podResources(pods.after, podPidsLimit);
  await runtime.updateSandboxResources?.(sandboxId, larger(old, wanted));
  for (const { id, name, resources } of containers) {
    await runtime.updateResources(id, containerResources(pods.after, { name, resources }));
  }
  await runtime.updateSandboxResources?.(sandboxId, wanted);
}

/** Returns the larger CPU and memory limits of the two. An absent limit is infinite. */
function larger(a: Resources, b: Resources): Resources {
  const { cpuLimitMillis, memoryLimitBytes, ...rest } = b;
  const cpu = Math.max(a.cpuLimitMillis ?? Infinity, cpuLimitMillis ?? Infinity);
  const memory = Math.max(a.memoryLimitBytes ?? Infinity, memoryLimitBytes ?? Infinity);
  return {
    ...rest,
    ...(cpu === Infinity ? {} : { cpuLimitMillis: cpu }),
    ...(memory === Infinity ? {} : { memoryLimitBytes: memory }),
  };
}
