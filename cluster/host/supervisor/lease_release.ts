import { releaseLease } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import type { Platform } from "../../../platform/mod.ts";
import { components, type Instance } from "../../model/mod.ts";

/**
 * Frees the Lease of a component whose process has ended, so that a standby leads at once and a Lease may be long enough
 * for a busy machine. Nothing is lost when it fails: the Lease expires, or the restarted process finds it is its own.
 */
export async function releaseLeaseOf(
  { kind, name }: Instance,
  connect: () => RestClient,
  platform: Platform,
): Promise<void> {
  const lease = components[kind].lease;
  if (lease === undefined) return;
  try {
    const lock = { namespace: "kube-system", name: lease, holder: name };
    if (await releaseLease(connect(), lock, platform.clock)) {
      platform.log.info("released the Lease of a component that ended", { component: name, lease });
    }
  } catch (error) {
    platform.log.debug("cannot release the Lease of a component that ended", { component: name, error: String(error) });
  }
}
