import type { Cgroup, CgroupResources, Cgroups } from "../../../containers/mod.ts";
import type { NodeSize } from "../../core/node_size.ts";

/** The request that gives a cgroup the kernel's default weight, which nodes without a size have too. */
const defaultWeightMillis = 1_000;

/** Limits the node's cgroup, and returns the cgroups to use for its pods. */
export async function limitNodeCgroup(
  cgroups: Cgroups,
  path: string,
  { cpuMillis, memoryBytes }: NodeSize,
): Promise<Cgroups> {
  await cgroups.create(path, {
    cpuRequestMillis: defaultWeightMillis,
    ...cpuMillis !== undefined && { cpuLimitMillis: cpuMillis },
    ...memoryBytes !== undefined && { memoryLimitBytes: memoryBytes },
  });
  if (cpuMillis === undefined) return cgroups;
  // A pod's CPU limit may exceed its node's capacity, but cgroup v1 rejects a quota above the parent's.
  const capped = (resources: CgroupResources): CgroupResources =>
    (resources.cpuLimitMillis ?? 0) > cpuMillis ? { ...resources, cpuLimitMillis: cpuMillis } : resources;
  const capping = (group: Cgroup): Cgroup => ({ ...group, update: (resources) => group.update(capped(resources)) });
  return {
    ...cgroups,
    create: async (path, resources) => capping(await cgroups.create(path, capped(resources))),
    open: (path) => capping(cgroups.open(path)),
  };
}
