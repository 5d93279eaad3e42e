import { releaseLease } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import type { Platform } from "../../../platform/mod.ts";
import { type ClusterSpec, components, type Instance, timersOf } from "../../model/mod.ts";

/**
 * Releases the Lease of an exited component, so that a standby takes over immediately even though Leases are long. A
 * failure is harmless: the Lease expires, or the restarted process reclaims it.
 */
export async function releaseLeaseOf(
  { kind, name }: Instance,
  { timers }: Pick<ClusterSpec, "timers">,
  connect: () => RestClient,
  platform: Platform,
): Promise<void> {
  if (timersOf(timers).leaderElection.waitsForExpiry) return;
  for (const lease of components[kind].leases ?? []) {
    try {
      const lock = { namespace: "kube-system", name: lease, holder: name };
      if (await releaseLease(connect(), lock, platform.clock)) {
        platform.log.info("released the Lease of a component that ended", { component: name, lease });
      }
    } catch (error) {
      platform.log.debug("cannot release the Lease of a component that ended", {
        component: name,
        error: String(error),
      });
    }
  }
}
