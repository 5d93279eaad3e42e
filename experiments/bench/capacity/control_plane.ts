/** Judges whether the control plane survives the removal of nodes. Without it, no evicted pod is replaced. */
import { isControlPlane, zoneOf } from "../input/nodes.ts";
import { type ClusterContents, type ClusterPod, isFailing, isNodeUnready } from "./contents.ts";
import type { Remark } from "./remark.ts";

/** k3s and RKE run etcd without a pod, on the nodes that have this label. */
const etcdRole = "node-role.kubernetes.io/etcd";
const componentAnnotation = "sauropod.dev/component";
/** No pod is replaced unless one static pod of each of these is ready. */
const servers: readonly string[] = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/** Returns null if there is nothing to say, as for a managed cluster, whose dump shows no control plane. */
export function judgeControlPlane(
  { nodes, pods }: Pick<ClusterContents, "nodes" | "pods">,
  removedNodes: ReadonlySet<string>,
): Remark | null {
  const removedOf = (names: readonly string[]) => names.filter((name) => removedNodes.has(name)).length;
  const losesQuorum = (names: readonly string[]) => names.length > 0 && 2 * removedOf(names) >= names.length;

  const controlPlanes = nodes.filter(isControlPlane).map(({ metadata }) => metadata?.name ?? "");
  // Sauropod shows its store's members on workers if it has no control-plane nodes, but they do not run there.
  const isOnlyShown = ({ pod, from }: ClusterPod) =>
    pod.metadata?.annotations?.[componentAnnotation] !== undefined && !controlPlanes.includes(from ?? "");
  const etcdPods = pods.filter((each) => componentOf(each) === "etcd");
  const shownOn = etcdPods.filter(isOnlyShown).flatMap(({ from }) => from ?? []);
  const members = etcdPods.length > 0
    ? etcdPods.filter((each) => !isOnlyShown(each)).flatMap(({ from }) => from ?? [])
    : nodes.flatMap(({ metadata }) => metadata?.labels?.[etcdRole] === undefined ? [] : metadata.name ?? []);

  const unready = new Set(nodes.filter((node) => isNodeUnready(node)).map(({ metadata }) => metadata?.name));
  const isDown = (name: string) => removedNodes.has(name) || unready.has(name);
  const subjectOf = (lost: number, names: readonly string[]) =>
    lost > removedOf(names) ? "The removed and the unready nodes" : "The removed nodes";
  const onLostNodes = members.filter(isDown).length;
  const failing = etcdPods.filter((each) => !isOnlyShown(each) && isFailing(each) && !isDown(each.from ?? "")).length;
  if (removedOf(members) > 0 && 2 * (onLostNodes + failing) >= members.length) {
    const share = `${onLostNodes + failing} of ${members.length} members of etcd`;
    const loss = failing > 0
      ? `The removed nodes and unready pods take ${share}`
      : `${subjectOf(onLostNodes, members)} run ${share}`;
    return { verdict: "does not fit", text: `${loss}, which loses its quorum, so no pod can be scheduled.` };
  }
  if (removedOf(controlPlanes) > 0 && controlPlanes.every(isDown)) {
    return { verdict: "does not fit", text: "No control-plane node is left, so no pod can be scheduled." };
  }
  for (const server of servers) {
    const own = pods.filter((each) => componentOf(each) === server && !isOnlyShown(each));
    const isAnyLeft = own.some((each) => !isFailing(each) && !isDown(each.from ?? ""));
    if (isAnyLeft || !own.some(({ from }) => removedNodes.has(from ?? ""))) continue;
    return { verdict: "does not fit", text: `No ready ${server} is left, so no pod can be replaced.` };
  }
  const lost = controlPlanes.filter(isDown).length;
  if (members.length === 0 && removedOf(controlPlanes) > 0 && 2 * lost >= controlPlanes.length) {
    const loss = `${subjectOf(lost, controlPlanes)} include ${lost} of ${controlPlanes.length} control-plane nodes`;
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

/** Returns the nodes that have a role in the control plane or a static pod of it, and those pods. */
export function controlPlaneOf(
  { nodes, pods }: Pick<ClusterContents, "nodes" | "pods">,
): { readonly nodeNames: ReadonlySet<string>; readonly pods: readonly ClusterPod[] } {
  const own = pods.filter((each) => componentOf(each) === "etcd" || servers.includes(componentOf(each)));
  const withRole = nodes.filter((node) => isControlPlane(node) || etcdRole in (node.metadata?.labels ?? {}));
  const names = [...withRole.map(({ metadata }) => metadata?.name), ...own.map(({ from }) => from)];
  return { nodeNames: new Set(names.flatMap((name) => name ?? [])), pods: own };
}

/** kubeadm labels each static pod of the control plane with its component. */
function componentOf({ pod: { metadata }, owner }: ClusterPod): string {
  const isStatic = owner.managedBy === "kubelet" && metadata?.namespace === "kube-system";
  return isStatic ? metadata.labels?.component ?? "" : "";
}
