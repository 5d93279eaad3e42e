import { importNameLabel, multiclusterVersions, serviceImports } from "../../api/multicluster.ts";
import { endpointSlices, leases, type ResourceInfo, services } from "../../api/resources.ts";
import { nullIfNotFound, type RestClient } from "../../client/mod.ts";
import { hubIdOf, hubLease } from "../core/ownership.ts";
import { managedByLabel, manager, sliceManagedByLabel } from "./core/types.ts";

/** Deletes what was imported into a cluster that has left its federation, and the hub's Lease. Its exports stay. */
export async function removeImports(rest: RestClient, hubId: string): Promise<void> {
  const lease = hubLease(hubId);
  // A hub running release ac49c45b creates no Lease and sets no hub label.
  const isAnnounced = await rest.get(leases, lease.name, lease.namespace).catch(nullIfNotFound) !== null;
  async function removeAll(info: ResourceInfo, labelSelector: string): Promise<void> {
    const list = await rest.list(info, { labelSelector }).catch(nullIfNotFound);
    const items = (list?.items ?? []).filter((each) =>
      hubIdOf(each) === hubId || (!isAnnounced && hubIdOf(each) === undefined)
    );
    await Promise.all(
      items.map(({ metadata }) => rest.delete(info, metadata?.name ?? "", metadata?.namespace).catch(nullIfNotFound)),
    );
  }
  const managed = `${managedByLabel}=${manager}`;
  await removeAll(services, `${managed},${importNameLabel}`);
  await removeAll(endpointSlices, `${sliceManagedByLabel}=${manager},${importNameLabel}`);
  for (const version of multiclusterVersions) await removeAll({ ...serviceImports, version }, managed);
  await rest.delete(leases, lease.name, lease.namespace).catch(nullIfNotFound);
}
