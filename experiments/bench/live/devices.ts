/** Stands in for a DRA driver: it publishes devices, and allocates claims that no pod uses. */
import type { Node, ResourceSlice, ResourceV1ResourceClaim as ResourceClaim } from "../../../api/gen/types.ts";
import { nodes, resourceClaims, resourceSlices } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/mod.ts";
import type { OperationOf } from "../input/workload.ts";
import { type ObjectFactory, WorkloadError } from "./object_factory.ts";

/** Returns a ResourceSlice for each of the run's nodes that the driver serves. */
export async function slicesFor(
  { driver, nodes: pattern, devices: length }: OperationOf<"createResourceDriver">,
  client: RestClient,
  { selector }: ObjectFactory,
): Promise<ResourceSlice[]> {
  const { items } = await client.list<Node>(nodes, { labelSelector: selector });
  const devices = Array.from({ length }, (_, i) => ({ name: `instance-${i}` }));
  return items.map(({ metadata }) => metadata?.name ?? "").filter((name) => pattern.test(name)).map((name) => ({
    kind: "ResourceSlice",
    spec: { driver, nodeName: name, pool: { name, generation: 0, resourceSliceCount: 1 }, devices },
  }));
}

/** Returns a namespace's unallocated claims, each with free devices of one node. The devices are all alike. */
export async function allocatedClaims(
  namespace: string,
  client: RestClient,
  { selector }: ObjectFactory,
): Promise<ResourceClaim[]> {
  const { items: slices } = await client.list<ResourceSlice>(resourceSlices, { labelSelector: selector });
  const { items: claims } = await client.list<ResourceClaim>(resourceClaims);
  const used = new Set(
    claims.flatMap(({ status }) => status?.allocation?.devices?.results ?? [])
      .map(({ driver, pool, device }) => `${driver}/${pool}/${device}`),
  );
  const pools = slices.map(({ spec: { driver, pool: { name: pool }, nodeName = "", devices = [] } }) => ({
    driver,
    pool,
    nodeName,
    free: devices.map(({ name }) => name).filter((name) => !used.has(`${driver}/${pool}/${name}`)),
  }));
  const own = await client.list<ResourceClaim>(resourceClaims, { namespace, labelSelector: selector });
  return own.items.filter(({ status }) => !status?.allocation).map((claim) => {
    const requests = (claim.spec.devices?.requests ?? []).flatMap(({ name, exactly }) => {
      if (exactly === undefined || exactly.allocationMode === "All" || exactly.selectors?.length) {
        throw new WorkloadError(`allocResourceClaims takes only a number of devices, unlike ${claim.metadata?.name}`);
      }
      return new Array<string>(Number(exactly.count ?? 1)).fill(name);
    });
    while (pools.at(-1)?.free.length === 0) pools.pop();
    const found = pools.findLast(({ free }) => free.length >= requests.length);
    if (found === undefined) throw new WorkloadError(`no node has free devices for the claim ${claim.metadata?.name}`);
    const { driver, pool, nodeName, free } = found;
    const results = requests.map((request) => ({ request, driver, pool, device: free.pop() ?? "" }));
    const nodeSelectorTerms = [{ matchFields: [{ key: "metadata.name", operator: "In", values: [nodeName] }] }];
    return { ...claim, status: { allocation: { devices: { results }, nodeSelector: { nodeSelectorTerms } } } };
  });
}
