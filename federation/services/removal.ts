import { importNameLabel, multiclusterVersions, serviceImports } from "../../api/multicluster.ts";
import { endpointSlices, type ResourceInfo, services } from "../../api/resources.ts";
import { nullIfNotFound, type RestClient } from "../../client/mod.ts";
import { managedByLabel, manager, sliceManagedByLabel } from "./core/types.ts";

/** Deletes what was imported into a cluster that has left its federation, and would lead nowhere. Its exports stay. */
export async function removeImports(rest: RestClient): Promise<void> {
  async function removeAll(info: ResourceInfo, labelSelector: string): Promise<void> {
    const { items = [] } = await rest.list(info, { labelSelector }).catch(nullIfNotFound) ?? {};
    await Promise.all(
      items.map(({ metadata }) => rest.delete(info, metadata?.name ?? "", metadata?.namespace).catch(nullIfNotFound)),
    );
  }
  const managed = `${managedByLabel}=${manager}`;
  await removeAll(services, `${managed},${importNameLabel}`);
  await removeAll(endpointSlices, `${sliceManagedByLabel}=${manager},${importNameLabel}`);
  for (const version of multiclusterVersions) await removeAll({ ...serviceImports, version }, managed);
}
