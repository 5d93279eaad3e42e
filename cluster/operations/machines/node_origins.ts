/**
 * Chooses the kubelet to ask for a machine's volumes and images. A worker controls its own Node's labels, annotations
 * and status, so those are not trusted. The choice relies on the Node's name and on a pod CIDR that it claimed first.
 * That CIDR is routed to the machine in its annotation, which the apiserver does not let it remove.
 */
import { hasCondition } from "../../../api/conditions.ts";
import type { Node } from "../../../api/gen/types.ts";
import { diskLabel, machineAddressAnnotation, otherMachineLabel } from "../../../api/volume_binding.ts";
import { kubeletPort, type RosterMachine } from "../../model/mod.ts";
import { podCidrOwners } from "./neighbours.ts";

type Nodes = readonly Readonly<Node>[];

/** Returns the kubelet's origin, or null if the Node's pod CIDR belongs to another Node or another cluster. */
function kubeletOrigin(
  node: Readonly<Node>,
  owners: ReturnType<typeof podCidrOwners>,
  podPrefix: string,
): string | null {
  const podCidr = node.spec?.podCIDR ?? "";
  const [, prefix, number] = /^(\d+\.\d+)\.(\d+)\.0\/24$/.exec(podCidr) ?? [];
  const ownsPodCidr = prefix === podPrefix && owners.get(podCidr) === node.metadata?.name;
  return ownsPodCidr ? `https://${prefix}.${number}.1:${kubeletPort}` : null;
}

/** Returns the origin that serves a node's volumes. @throws Error if the Node impersonates another machine */
export function volumeServerOrigin(node: Readonly<Node>, nodes: Nodes, podPrefix: string): string {
  const { name, annotations, labels } = node.metadata ?? {};
  const origin = kubeletOrigin(node, podCidrOwners(nodes), podPrefix);
  const isJoined = annotations?.[machineAddressAnnotation] !== undefined;
  if (origin !== null && isJoined === (labels?.[otherMachineLabel] !== undefined)) return origin;
  throw new Error(`the pod range or the labels of node ${name} do not fit its machine`);
}

export interface ImageSources {
  /** This machine's Node, or "" on the first machine. */
  readonly machine: string;
  readonly podPrefix: string;
  /** The control-plane machines that have joined. */
  readonly controlPlanes: readonly Pick<RosterMachine, "name" | "address">[];
}

/** Returns the Ready kubelets on other machines: one per joined machine, and all of the first machine's. */
export function imageServerOrigins(
  nodes: Nodes,
  from: "controlPlanes" | "workers",
  { machine, podPrefix, controlPlanes }: ImageSources,
): string[] {
  const owners = podCidrOwners(nodes);
  return nodes.flatMap((node) => {
    const { name, annotations, labels } = node.metadata ?? {};
    const address = annotations?.[machineAddressAnnotation];
    const isLocal = machine === (address === undefined ? "" : name);
    const isControlPlane = address === undefined ||
      controlPlanes.some((each) => each.name === name && each.address === address);
    const shouldQuery = !isLocal && labels?.[diskLabel] !== undefined && isControlPlane === (from === "controlPlanes");
    return shouldQuery && hasCondition(node, "Ready") ? kubeletOrigin(node, owners, podPrefix) ?? [] : [];
  });
}
