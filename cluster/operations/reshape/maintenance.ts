import type { Lease } from "../../../api/gen/types.ts";
import { maintenanceLease } from "../../../api/maintenance.ts";
import { leases } from "../../../api/resources.ts";
import { formatMicroTime } from "../../../api/time.ts";
import { isWorkerOnly } from "../../model/mod.ts";
import type { ReshapeContext } from "./reshaping.ts";

/**
 * Tells a federation's hub not to fail over until the result is disposed, because restarting the only apiserver can
 * exceed the hub's timeout. Errors are ignored, since the upgrade may be what repairs the API.
 */
export async function announceMaintenance(
  { spec, client, platform, waitMs }: ReshapeContext,
): Promise<AsyncDisposable> {
  const { namespace, name } = maintenanceLease;
  const lease: Lease = {
    metadata: { namespace, name },
    spec: {
      holderIdentity,
      leaseDurationSeconds: Math.ceil(waitMs / 1000),
      renewTime: formatMicroTime(platform.clock.now()),
    },
  };
  // Leave an administrator's own Lease alone, but take over one left by a killed upgrade.
  const ownsLease = !isWorkerOnly(spec) && await client.create(leases, lease)
    .catch(() => client.get<Lease>(leases, name, namespace))
    .then((stored) => stored.spec?.holderIdentity === holderIdentity, () => false);
  return {
    async [Symbol.asyncDispose]() {
      if (ownsLease) await client.delete(leases, name, namespace).catch(() => {});
    },
  };
}

const holderIdentity = "upgrade";
