/** Judges whether the control plane survives the removal of nodes. Without it, no evicted pod is replaced. */
import { isControlPlane, zoneOf } from "../../objects/nodes.ts";
import { objectText } from "../../objects/objects.ts";
import { type ClusterContents, type ClusterPod, isFailing, isNodeUnready } from "../contents.ts";
import { type Remark, remarkAbout } from "../remark.ts";

/** k3s and RKE run etcd without a pod, on the nodes that have this label. */
const etcdRole = "node-role.kubernetes.io/etcd";
const componentAnnotation = "sauropod.dev/component";
/** No pod is replaced unless one static pod of each of these is ready. */
const servers: readonly string[] = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/**
 * Returns null if there is nothing to say, as for a managed cluster, whose dump shows no control plane.
 * @param how whether the nodes are removed on purpose or lost, which only changes the wording
 */
export function judgeControlPlane(
  { nodes, pods }: Pick<ClusterContents, "nodes" | "pods">,
  removedNodes: ReadonlySet<string>,
  how: "removed" | "lost",
): Remark | null {
  const about = [...removedNodes].map((name) => ({ object: objectText("node", { name }) }));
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
  const onLostNodes = members.filter(isDown).length;
  const failing = etcdPods.filter((each) => !isOnlyShown(each) && isFailing(each) && !isDown(each.from ?? "")).length;
  if (removedOf(members) > 0 && 2 * (onLostNodes + failing) >= members.length) {
    const alongWith = failing > 0 ? "unready pods" : onLostNodes > removedOf(members) ? "unready nodes" : null;
    const facts = { how, alongWith, down: onLostNodes + failing, all: members.length } as const;
    return remarkAbout("etcd-loses-quorum", about, facts);
  }
  if (removedOf(controlPlanes) > 0 && controlPlanes.every(isDown)) {
    return remarkAbout("no-control-plane-node", about);
  }
  for (const server of servers) {
    const own = pods.filter((each) => componentOf(each) === server && !isOnlyShown(each));
    const isAnyLeft = own.some((each) => !isFailing(each) && !isDown(each.from ?? ""));
    if (isAnyLeft || !own.some(({ from }) => removedNodes.has(from ?? ""))) continue;
    return remarkAbout("no-ready-component", about, { component: server });
  }
  const lost = controlPlanes.filter(isDown).length;
  if (members.length === 0 && removedOf(controlPlanes) > 0 && 2 * lost >= controlPlanes.length) {
    const alongWith = lost > removedOf(controlPlanes) ? "unready nodes" : null;
    const facts = { how, alongWith, down: lost, all: controlPlanes.length } as const;
    return remarkAbout("etcd-may-lose-quorum", about, facts);
  }
  if (removedOf(shownOn) === 0) return null;
  const zonesLeft = new Set(nodes.filter(({ metadata }) => !removedNodes.has(metadata?.name ?? "")).map(zoneOf));
  // Sauropod's control planes are dealt to the zones as its workers are, so they can go with a whole zone.
  return losesQuorum(shownOn) && nodes.some((node) => !zonesLeft.has(zoneOf(node)))
    ? remarkAbout("store-may-lose-quorum", about)
    : remarkAbout("store-only-mirrored", about);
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
