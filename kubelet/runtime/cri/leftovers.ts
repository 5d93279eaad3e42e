import { openCgroups, podCgroup } from "../../../containers/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { createCriClient, toRuntimeError } from "./client.ts";
import { selectorOf } from "./labels.ts";
import type { CriConnectionSettings } from "./runtime.ts";

/**
 * Removes a stopped cluster's pods, containers and cgroups, which the runtime would otherwise keep for ever. It is
 * idempotent. @throws {RuntimeError} if the runtime is unreachable
 */
export async function removeCriPods(
  { address, cluster, dialHttp2 }: CriConnectionSettings,
  deps: Pick<Platform, "disk" | "timers">,
): Promise<void> {
  const client = createCriClient(address, { ...deps, dialHttp2 });
  try {
    const { items } = await client.call("ListPodSandbox", { filter: { label_selector: selectorOf({ cluster }) } });
    for (const { id } of items) {
      await client.call("StopPodSandbox", { pod_sandbox_id: id });
      await client.call("RemovePodSandbox", { pod_sandbox_id: id });
    }
  } catch (error) {
    throw toRuntimeError(error);
  } finally {
    client.close();
  }
  // No signals are needed, because the runtime has stopped all processes.
  const cgroups = await openCgroups({ ...deps, signal: () => Promise.resolve() });
  await cgroups.removeTree(podCgroup({ cluster }));
}
