import { leases } from "../../api/resources.ts";
import { formatMicroTime } from "../../api/time.ts";
import type { RestClient } from "../../client/types.ts";
import type { Platform } from "../../platform/mod.ts";

const everyMs = 1_000;

/**
 * Renews the Leases of nodes while `work` starts their kubelets. With fast timers six seconds of silence evict a node's pods,
 * and on a busy machine a start can take as long: a pod that nobody makes again would be lost to `start` or `upgrade`.
 */
export async function withNodeLeasesRenewed(
  nodes: readonly string[],
  { client, clock, timers }: { readonly client: Pick<RestClient, "patch"> } & Pick<Platform, "clock" | "timers">,
  work: () => Promise<void>,
): Promise<void> {
  const done = new AbortController();
  async function vouch(name: string): Promise<void> {
    while (await timers.sleep(everyMs, done.signal).then(() => true, () => false)) {
      const spec = { renewTime: formatMicroTime(clock.now()) };
      // While no apiserver answers, nobody judges nodes either.
      await client.patch(leases, { name, namespace: "kube-node-lease" }, "merge", { spec }).catch(() => {});
    }
  }
  const vouching = nodes.map(vouch);
  try {
    await work();
  } finally {
    done.abort();
    await Promise.all(vouching);
  }
}
