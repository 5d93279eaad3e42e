import type { Lease } from "../../../api/gen/types.ts";
import { maintenanceLease } from "../../../api/maintenance.ts";
import { leases } from "../../../api/resources.ts";
import { formatMicroTime } from "../../../api/time.ts";
import { isWorkerOnly } from "../../model/mod.ts";
import type { Reshaping } from "./reshaping.ts";

/**
 * Tells a federation's hub, until the result is disposed, that silence is no reason for a failover: restarting the only
 * apiserver can take longer than the hub otherwise waits. A failure is ignored, since an upgrade may be what repairs the API.
 */
export async function announceMaintenance({ spec, client, platform, waitMs }: Reshaping): Promise<AsyncDisposable> {
  const { namespace, name } = maintenanceLease;
  const lease: Lease = {
    metadata: { namespace, name },
    spec: {
      holderIdentity,
      leaseDurationSeconds: Math.ceil(waitMs / 1000),
      renewTime: formatMicroTime(platform.clock.now()),
    },
  };
  // An administrator's own announcement stays. One that a killed upgrade left is taken over.
  const isOurs = !isWorkerOnly(spec) && await client.create(leases, lease)
    .catch(() => client.get<Lease>(leases, name, namespace))
    .then((stored) => stored.spec?.holderIdentity === holderIdentity, () => false);
  return {
    async [Symbol.asyncDispose]() {
      if (isOurs) await client.delete(leases, name, namespace).catch(() => {});
    },
  };
}

const holderIdentity = "upgrade";
