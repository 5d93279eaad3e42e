import { type ClusterSpec, isRootless } from "./spec.ts";
import { ownMachine } from "./roster.ts";
import { hasCniNetwork, hasPodNetwork } from "./runtimes.ts";

export const apiServerPort = 6443;
export const kubeletPort = 10250;
export const etcdPort = 2379;
export const proxyMetricsPort = 10249;
/** A command listens here while it starts a cluster (`reserveSlice`). */
export const reservationPort = 10262;

const firstWorkerHost = 1;
const firstApiServerHost = 10;
const firstEtcdHost = 30;
/** The host part of an address ends at 254. */
export const maxStoreNumber = 254 - firstEtcdHost;
/**
 * 127.S.16.0 ... 127.S.239.0: a /24 of pod addresses for each worker. On a network of their own pods have 10.S.W.0, W from
 * 1, and the first address of it is the node's.
 */
const firstPodBlock = 16;
const serviceBlock = 240;

/** Whether pods may run on other machines, too: they need networks that packets of another machine can reach. */
export function hasOtherMachines(spec: ClusterSpec): boolean {
  if (spec.joined !== undefined) return true;
  return spec.listen !== undefined && !isRootless(spec) && spec.cni === undefined && hasPodNetwork(spec);
}

/** The number at the end of the name of a store member or a Node: 1 for `store-1`. */
export function numberInName(name: string): number {
  return Number(/\d+$/.exec(name)?.[0] ?? 0);
}

/** Returns the numbers of this machine's workers, in ascending order. */
export function workerNumbers(spec: ClusterSpec): readonly number[] {
  return spec.workerNumbers ?? Array.from({ length: spec.workers }, (_, i) => i + 1);
}

export function workerName({ workerNames }: Pick<ClusterSpec, "workerNames">, number: number): string {
  return workerNames?.[number - 1] ?? `worker-${number}`;
}

/** The inverse of {@linkcode workerName}; 0 for another name. */
export function workerNumberOf({ workerNames = [] }: Pick<ClusterSpec, "workerNames">, name: string): number {
  return workerNames.indexOf(name) + 1 || Number(/^worker-(\d+)$/.exec(name)?.[1] ?? 0);
}

/** The numbers of the store's members on this machine, in ascending order. */
export function storeMembers(spec: ClusterSpec): number[] {
  const own = ownMachine(spec);
  if (own !== undefined || spec.joined !== undefined) return own?.members.map(({ number }) => number) ?? [];
  return spec.storeMembers?.numbers.toSorted((a, b) => a - b) ?? firstStoreMembers(spec);
}

/**
 * Returns the numbers of this machine's control planes. A worker has those of the first machine, which its balancer
 * stands in for.
 */
export function controlPlaneNumbers(spec: ClusterSpec): readonly number[] {
  return ownMachine(spec)?.controlPlanes ?? Array.from({ length: spec.controlPlanes }, (_, i) => i);
}

/** Returns the numbers of the store members that the cluster began with. */
export function firstStoreMembers(spec: ClusterSpec): number[] {
  if (spec.joined !== undefined) return [];
  return Array.from({ length: spec.firstControlPlanes ?? spec.controlPlanes }, (_, i) => i);
}

/** A member's id, and its component's name. */
export function storeName(number: number): string {
  return `store-${number}`;
}

export function balancerUrl(spec: ClusterSpec): string {
  return `https://127.0.0.1:${spec.port}`;
}

export function apiServerHost(spec: ClusterSpec, index: number): string {
  return `127.${spec.slice}.0.${firstApiServerHost + index}`;
}

export function etcdHost(spec: ClusterSpec, index: number): string {
  return `127.${spec.slice}.0.${firstEtcdHost + index}`;
}

/** The gateway's certificate and key under `pki/`: the first members share one, the others have each their own. */
export function etcdServerIdentity(spec: ClusterSpec, index: number): string {
  return firstStoreMembers(spec).includes(index) ? "etcd-server" : `etcd-server-${index}`;
}

/**
 * Returns the name of the cluster's cgroups. It includes the ID, because two homes on one machine may have clusters of
 * one name.
 */
export function cgroupNameOf({ name, clusterId }: Pick<ClusterSpec, "name" | "clusterId">): string {
  return `${name}.${clusterId.slice(0, 8)}`;
}

/** Returns the range of nodes, pods and Services in a cluster with a pod network. */
export function clusterCidr(spec: Pick<ClusterSpec, "slice" | "podCidr">): string {
  return `${podPrefix(spec)}.0.0/16`;
}

/** The first two bytes of that range: `10.64`. */
export function podPrefix({ slice, podCidr }: Pick<ClusterSpec, "slice" | "podCidr">): string {
  return podCidr?.split(".", 2).join(".") ?? `10.${slice}`;
}

/** @param index of the worker, from 0 */
export function nodeAddress(spec: ClusterSpec, index: number): string {
  if (hasPodNetwork(spec)) return `${podPrefix(spec)}.${firstWorkerHost + index}.1`;
  return `127.${spec.slice}.1.${firstWorkerHost + index}`;
}

export function podCidr(spec: ClusterSpec, index: number): string {
  if (hasPodNetwork(spec)) return `${podPrefix(spec)}.${firstWorkerHost + index}.0/24`;
  return `127.${spec.slice}.${firstPodBlock + index}.0/24`;
}

/** The node that a pod's address belongs to; null: it is no pod's, or all pods share the loopback. */
export function nodeOfPod(spec: ClusterSpec, address: string): string | null {
  const [, worker = "", host = ""] = /^\d+\.\d+\.(\d+)\.(\d+)$/.exec(address) ?? [];
  const isPod = hasPodNetwork(spec) && address.startsWith(`${podPrefix(spec)}.`) && Number(worker) < serviceBlock;
  if (!isPod || host === "1") return null;
  return spec.joined?.number === Number(worker) ? spec.joined.node : workerName(spec, Number(worker));
}

/** The one server that all hollow nodes share. */
export function hollowNodesHost(spec: ClusterSpec): string {
  return `127.${spec.slice}.2.1`;
}

/** Simulated pods have addresses of 100.64.0.0/10 (RFC 6598), a /24 a node: nothing dials them. */
export function hollowPodCidr(index: number): string {
  return `100.${64 + (index >> 8)}.${index & 255}.0/24`;
}

/** Simulated nodes may come at any time, also on another machine. Only somebody else's network gives real pods that range. */
export function simulatedRange(spec: ClusterSpec): { simulatedCidr?: string } {
  return hasCniNetwork(spec) && spec.hollowNodes === 0 ? {} : { simulatedCidr: "100.64.0.0/10" };
}

/** For Nodes that users post: the half of 100.64.0.0/10 that simulated nodes never reach. */
export const bareNodesCidr = "100.96.0.0/11";

/** Unless another was asked for, everything from 127.S.240.0, or 10.S.240.0: 4,096 addresses. */
export function serviceCidr(spec: ClusterSpec): string {
  return spec.serviceCidr ?? `${hasPodNetwork(spec) ? podPrefix(spec) : `127.${spec.slice}`}.${serviceBlock}.0/20`;
}

/** Returns the range of addresses for Services of type LoadBalancer. */
export function loadBalancerCidr(spec: ClusterSpec): string {
  return hasPodNetwork(spec) ? `${podPrefix(spec)}.0.0/24` : `127.${spec.slice}.3.0/24`;
}

/** The ClusterIP of default/kubernetes: the first of the range, as upstream. */
export function kubernetesServiceAddress(spec: ClusterSpec): string {
  return serviceAddress(spec, 1);
}

/** The ClusterIP of kube-system/kube-dns: the tenth, as kubeadm has it. */
export function dnsServiceAddress(spec: ClusterSpec): string {
  return serviceAddress(spec, 10);
}

function serviceAddress(spec: ClusterSpec, offset: number): string {
  return serviceCidr(spec).replace(/(\d+)\/\d+$/, (_, last: string) => String(Number(last) + offset));
}
