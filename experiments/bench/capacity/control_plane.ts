/** Judges whether the control plane survives the removal of nodes. Without it, no evicted pod is replaced. */
import { isControlPlane, zoneOf } from "../input/nodes.ts";
import { type ClusterContents, type ClusterPod, isNodeUnready } from "./contents.ts";
import type { Remark } from "./remark.ts";

/** k3s and RKE run etcd without a pod, on the nodes that have this label. */
export const etcdRole = "node-role.kubernetes.io/etcd";
const componentAnnotation = "sauropod.dev/component";

/** Returns null if there is nothing to say, as for a managed cluster, whose dump shows no control plane. */
export function judgeControlPlane(
  { nodes, pods }: Pick<ClusterContents, "nodes" | "pods">,
  removedNodes: ReadonlySet<string>,
): Remark | null {
  const removedOf = (names: readonly string[]) => names.filter((name) => removedNodes.has(name)).length;
  const losesQuorum = (names: readonly string[]) => names.length > 0 && 2 * removedOf(names) >= names.length;
  const shareOf = (names: readonly string[]) => `${removedOf(names)} of ${names.length}`;

  const controlPlanes = nodes.filter(isControlPlane).map(({ metadata }) => metadata?.name ?? "");
  // Sauropod shows its store's members on workers if it has no control-plane nodes, but they do not run there.
  const isOnlyShown = ({ pod, from }: ClusterPod) =>
    pod.metadata?.annotations?.[componentAnnotation] !== undefined && !controlPlanes.includes(from ?? "");
  const etcdPods = pods.filter(isEtcdMember);
  const shownOn = etcdPods.filter(isOnlyShown).flatMap(({ from }) => from ?? []);
  const members = etcdPods.length > 0
    ? etcdPods.filter((each) => !isOnlyShown(each)).flatMap(({ from }) => from ?? [])
    : nodes.flatMap(({ metadata }) => metadata?.labels?.[etcdRole] === undefined ? [] : metadata.name ?? []);

  const unready = new Set(nodes.filter((node) => isNodeUnready(node)).map(({ metadata }) => metadata?.name));
  const lost = members.filter((name) => removedNodes.has(name) || unready.has(name)).length;
  if (removedOf(members) > 0 && 2 * lost >= members.length) {
    const which = lost > removedOf(members) ? "The removed and the unready nodes" : "The removed nodes";
    const loss = `${which} run ${lost} of ${members.length} members of etcd, which loses its quorum`;
    return { verdict: "does not fit", text: `${loss}, so no pod can be scheduled.` };
  }
  if (controlPlanes.length > 0 && removedOf(controlPlanes) === controlPlanes.length) {
    return { verdict: "does not fit", text: "No control-plane node is left, so no pod can be scheduled." };
  }
  if (members.length === 0 && losesQuorum(controlPlanes)) {
    const loss = `The removed nodes include ${shareOf(controlPlanes)} control-plane nodes`;
    return { verdict: "unknown", text: `${loss}. If etcd runs on those, it loses its quorum.` };
  }
  if (removedOf(shownOn) === 0) return null;
  const mirrors = "The etcd pods on workers only mirror Sauropod's store, and the dump does not say where that runs.";
  const zonesLeft = new Set(nodes.filter(({ metadata }) => !removedNodes.has(metadata?.name ?? "")).map(zoneOf));
  // Sauropod's control planes are dealt to the zones as its workers are, so they can go with a whole zone.
  return losesQuorum(shownOn) && nodes.some((node) => !zonesLeft.has(zoneOf(node)))
    ? { verdict: "unknown", text: `Sauropod's store may lose its quorum with the zone. ${mirrors}` }
    : { verdict: "fits", text: mirrors };
}

export function isEtcdMember({ pod: { metadata }, owner }: ClusterPod): boolean {
  return owner.managedBy === "kubelet" && metadata?.namespace === "kube-system" &&
    metadata.labels?.component === "etcd";
}
