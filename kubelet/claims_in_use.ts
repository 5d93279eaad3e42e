import type { Pod } from "../api/gen/types.ts";
import { claimKeysOf } from "../api/volume_binding.ts";
import type { ContainerRuntime } from "./runtime/types.ts";

/**
 * Returns the keys of those of a pod's claims that another pod with a sandbox uses. It asks the runtime, because a
 * kubelet that has just started has not yet looked at the pods that it has adopted.
 */
export async function claimsInUse(
  pod: Readonly<Pod>,
  all: readonly { readonly uid: string; readonly pod: Readonly<Pod> }[],
  runtime: Pick<ContainerRuntime, "listPodSandboxes">,
): Promise<ReadonlySet<string>> {
  const own = new Set(claimKeysOf(pod));
  const used = new Set<string>();
  if (own.size === 0) return used;
  for (const other of all) {
    const shared = claimKeysOf(other.pod).filter((key) => own.has(key) && !used.has(key));
    if (shared.length === 0 || other.uid === pod.metadata?.uid) continue;
    if (!(await runtime.listPodSandboxes(other.uid)).some(({ state }) => state === "ready")) continue;
    for (const key of shared) used.add(key);
  }
  return used;
}
