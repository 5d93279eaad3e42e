import { leases } from "../../../api/resources.ts";
import { formatMicroTime } from "../../../api/time.ts";
import type { RestClient } from "../../../client/types.ts";
import type { Platform } from "../../../platform/mod.ts";

const everyMs = 1_000;

/**
 * Renews the Leases of nodes while `work` restarts their kubelets. With fast timers a node's pods are evicted after
 * six seconds without a heartbeat, and a start can take that long on a busy machine. A pod without a controller would
 * then be lost to `start` or `upgrade`.
 */
export async function withNodeLeasesRenewed(
  nodes: readonly string[],
  { client, clock, timers }: { readonly client: Pick<RestClient, "patch"> } & Pick<Platform, "clock" | "timers">,
  work: () => Promise<void>,
): Promise<void> {
  const done = new AbortController();
  async function renew(name: string): Promise<void> {
    while (await timers.sleep(everyMs, done.signal).then(() => true, () => false)) {
      const spec = { renewTime: formatMicroTime(clock.now()) };
      // Failures are harmless: while no apiserver responds, no node is marked unhealthy either.
      await client.patch(leases, { name, namespace: "kube-node-lease" }, "merge", { spec }).catch(() => {});
    }
  }
  const renewals = nodes.map(renew);
  try {
    await work();
  } finally {
    done.abort();
    await Promise.all(renewals);
  }
}
