import { openCgroups, podCgroup } from "../../../containers/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { createCriClient, refusal } from "./client.ts";
import { selectorOf } from "./labels.ts";
import type { CriParts } from "./runtime.ts";

/**
 * Ends the pods of a cluster whose kubelets have ended, and removes their containers and cgroups from the runtime, which
 * would keep them for ever. Idempotent. @throws {RuntimeError} when the runtime does not answer
 */
export async function removeCriPods(
  { address, cluster, dialHttp2 }: CriParts,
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
    throw refusal(error);
  } finally {
    client.close();
  }
  // The runtime has ended whatever ran there.
  const cgroups = await openCgroups({ ...deps, signal: () => Promise.resolve() });
  await cgroups.removeTree(podCgroup({ cluster }));
}
