/** Finds the local clusters whose pods may reach each other, which are the members of the same hub. */
import { asRecord, items, text, tryParseJson } from "../../../base/json.ts";
import { clusterNames, clusterPaths, dataDirectory, readSpec } from "../../directory/mod.ts";
import { readTextIfPresent } from "../../system/mod.ts";
import { clusterCidr, type ClusterSpec, hasOwnPodNetwork, isRootless, serviceCidr } from "../../model/mod.ts";
import { cidrsOverlap } from "./ranges.ts";

/** An entry of `clusterPaths.localMembers`. The id keeps a later cluster of the same name from inheriting its access. */
export interface LocalMember {
  /** The name of its Cluster object. */
  readonly member: string;
  readonly name: string;
  readonly clusterId: string;
}

export async function readLocalMembers(hub: string): Promise<LocalMember[]> {
  const content = await readTextIfPresent(`${dataDirectory(hub)}/${clusterPaths.localMembers}`);
  return items(tryParseJson(content ?? "[]")).map(asRecord)
    .map(({ member, name, clusterId }) => ({ member: text(member), name: text(name), clusterId: text(clusterId) }));
}

/** Returns the specs of all clusters in this home, skipping unreadable ones. */
export async function readLocalSpecs(): Promise<ClusterSpec[]> {
  const specs = await Promise.all((await clusterNames()).map((name) => readSpec(name).catch(() => null)));
  return specs.filter((spec) => spec !== null);
}

export async function findLinkedClusters(own: ClusterSpec): Promise<ClusterSpec[]> {
  if (!hasOwnPodNetwork(own)) return [];
  const specs = await readLocalSpecs();
  return linkedClusters(own, specs, await Promise.all(specs.map(({ name }) => readLocalMembers(name))));
}

/** Returns the clusters that `own` can be linked to. @param federations the members of each hub */
export function linkedClusters(
  own: ClusterSpec,
  specs: readonly ClusterSpec[],
  federations: readonly (readonly LocalMember[])[],
): ClusterSpec[] {
  const has = (members: readonly LocalMember[], spec: ClusterSpec) =>
    members.some(({ name, clusterId }) => name === spec.name && clusterId === spec.clusterId);
  const peers = specs.filter((spec) =>
    spec.name !== own.name && federations.some((members) => has(members, own) && has(members, spec))
  );
  // Rootless clusters may have overlapping ranges. Such a range cannot be routed to either cluster.
  const isAmbiguous = (spec: ClusterSpec) => [own, ...peers].some((other) => other !== spec && collide(spec, other));
  return peers.filter((spec) => hasOwnPodNetwork(spec) && isRootless(spec) === isRootless(own) && !isAmbiguous(spec));
}

function collide(a: ClusterSpec, b: ClusterSpec): boolean {
  return cidrsOverlap(clusterCidr(a), clusterCidr(b)) || cidrsOverlap(clusterCidr(a), serviceCidr(b)) ||
    cidrsOverlap(serviceCidr(a), clusterCidr(b));
}
