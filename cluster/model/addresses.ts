import { type ClusterSpec, isPortable, isRootless } from "./spec.ts";
import { maxWorkers } from "./limits.ts";
import { ownMachine } from "./roster.ts";
import { hasCniNetwork, hasPodNetwork } from "./runtimes.ts";

export const apiServerPort = 6443;
export const kubeletPort = 10250;
export const etcdPort = 2379;
export const proxyMetricsPort = 10249;
/** A command that starts a cluster listens on this port to reserve the cluster's subnet (`reserveSlice`). */
export const subnetReservationPort = 10262;

const firstWorkerHost = 1;
const firstApiServerHost = 10;
const firstEtcdHost = 30;
/** The highest store member number, limited by the last octet of its address. */
export const maxStoreNumber = 254 - firstEtcdHost;
/**
 * On loopback, each worker gets a pod /24 from 127.S.16.0 to 127.S.239.0, where S is the slice. With a pod network,
 * worker W (from 1) gets 10.S.W.0/24, whose first address is the node's.
 */
const firstPodBlock = 16;
const serviceBlock = 240;
const hostBlock = 238;
/** Pods reach the control plane in 10.S.239.0/24, which lies above the last worker's range. */
const controlPlaneBlock = 239;

/** Returns whether the cluster can span machines, which requires a pod network that other machines can route to. */
export function hasOtherMachines(spec: ClusterSpec): boolean {
  if (spec.joined !== undefined) return true;
  return spec.listen !== undefined && !isRootless(spec) && spec.cni === undefined && hasPodNetwork(spec);
}

/** Returns the trailing number of a store member's or Node's name, such as 1 for `store-1`. */
export function trailingNumber(name: string): number {
  return Number(/\d+$/.exec(name)?.[0] ?? 0);
}

/** Returns the numbers of this machine's workers, in ascending order. */
export function workerNumbers(spec: ClusterSpec): readonly number[] {
  return spec.workerNumbers ?? Array.from({ length: spec.workers }, (_, i) => i + 1);
}

export function workerName({ workerNames }: Pick<ClusterSpec, "workerNames">, number: number): string {
  return workerNames?.[number - 1] ?? `worker-${number}`;
}

/** Gives workers that are about to be added the names that kind would: `NAME-worker`, `NAME-worker2` and so on. */
export function withKindWorkerNames(spec: ClusterSpec, added: readonly number[]): ClusterSpec {
  if (spec.kindName === undefined || added.length === 0) return spec;
  const length = Math.max(spec.workerNames?.length ?? 0, ...added);
  const names = Array.from({ length }, (_, i) => workerName(spec, i + 1));
  const nameOf = (count: number) => `${spec.kindName}-worker${count === 1 ? "" : count}`;
  for (const number of added) names[number - 1] = "";
  let count = 1;
  for (const number of added) {
    while (names.includes(nameOf(count))) count++;
    names[number - 1] = nameOf(count);
  }
  return { ...spec, workerNames: names };
}

/** The inverse of {@linkcode workerName}. Returns 0 for any other name. */
export function workerNumberOf({ workerNames = [] }: Pick<ClusterSpec, "workerNames">, name: string): number {
  return workerNames.indexOf(name) + 1 || Number(/^worker-(\d+)$/.exec(name)?.[1] ?? 0);
}

/** The numbers of the store's members on this machine, in ascending order. */
export function storeMembers(spec: ClusterSpec): number[] {
  const own = ownMachine(spec);
  if (own !== undefined || spec.joined !== undefined) return own?.members.map(({ number }) => number) ?? [];
  return spec.storeMembers?.numbers.toSorted((a, b) => a - b) ?? initialMemberNumbers(spec);
}

/**
 * Returns this machine's control-plane numbers. On a worker they are the first machine's, which its balancer proxies.
 */
export function controlPlaneNumbers(spec: ClusterSpec): readonly number[] {
  return ownMachine(spec)?.controlPlanes ?? Array.from({ length: spec.controlPlanes }, (_, i) => i);
}

export function initialMemberNumbers(spec: ClusterSpec): number[] {
  if (spec.joined !== undefined) return [];
  return Array.from({ length: spec.firstControlPlanes ?? spec.controlPlanes }, (_, i) => i);
}

/** Returns a store member's ID, which is also its component name. */
export function storeMemberName(number: number): string {
  return `store-${number}`;
}

export function balancerUrl(spec: ClusterSpec): string {
  return `https://127.0.0.1:${spec.port}`;
}

/** Returns an address of the cluster's 127.S.0.0/16 by its last two octets, or 127.0.0.1 in a portable cluster. */
export function loopbackHost(spec: ClusterSpec, third: number, fourth: number): string {
  return isPortable(spec) ? "127.0.0.1" : `127.${spec.slice}.${third}.${fourth}`;
}

export function apiServerHost(spec: ClusterSpec, index: number): string {
  return loopbackHost(spec, 0, firstApiServerHost + index);
}

export function etcdHost(spec: ClusterSpec, index: number): string {
  return loopbackHost(spec, 0, firstEtcdHost + index);
}

/** Returns the gateway's certificate name under `pki/`. The initial members share one, and later ones do not. */
export function etcdServerIdentity(spec: ClusterSpec, index: number): string {
  return initialMemberNumbers(spec).includes(index) ? "etcd-server" : `etcd-server-${index}`;
}

/**
 * Returns the name of the cluster's cgroups. It includes the ID, because clusters in different homes may share a name.
 */
export function cgroupNameOf({ name, clusterId }: Pick<ClusterSpec, "name" | "clusterId">): string {
  return `${name}.${clusterId.slice(0, 8)}`;
}

/** Returns the range of nodes, pods and Services in a cluster with a pod network. */
export function clusterCidr(spec: Pick<ClusterSpec, "slice" | "podCidr">): string {
  return `${podPrefix(spec)}.0.0/16`;
}

/** Returns the first two octets of the cluster CIDR, such as `10.64`. */
export function podPrefix({ slice, podCidr }: Pick<ClusterSpec, "slice" | "podCidr">): string {
  return podCidr?.split(".", 2).join(".") ?? `10.${slice}`;
}

/** @param index the worker's zero-based index */
export function nodeAddress(spec: ClusterSpec, index: number): string {
  if (spec.nodePrefix !== undefined) return `${spec.nodePrefix}.${1 + Math.floor(index / 200)}.${11 + index % 200}`;
  if (index >= maxWorkers && spec.workers > maxWorkers) return podCidr(spec, index).replace("0/24", "1");
  if (hasPodNetwork(spec)) return `${podPrefix(spec)}.${firstWorkerHost + index}.1`;
  return loopbackHost(spec, 1, firstWorkerHost + index);
}

export function podCidr(spec: ClusterSpec, index: number): string {
  // Only the simulator has more workers than the cluster's range holds.
  if (index >= maxWorkers && spec.workers > maxWorkers) return hollowPodCidr(index);
  if (hasPodNetwork(spec)) return `${podPrefix(spec)}.${firstWorkerHost + index}.0/24`;
  return `127.${spec.slice}.${firstPodBlock + index}.0/24`;
}

/** Returns the node of a pod address, or null if it is not a pod address or pods use loopback. */
export function nodeOfPod(spec: ClusterSpec, address: string): string | null {
  const [, worker = "", host = ""] = /^\d+\.\d+\.(\d+)\.(\d+)$/.exec(address) ?? [];
  const isPod = hasPodNetwork(spec) && address.startsWith(`${podPrefix(spec)}.`) && Number(worker) < serviceBlock;
  if (!isPod || host === "1") return null;
  return spec.joined?.number === Number(worker) ? spec.joined.node : workerName(spec, Number(worker));
}

/** Returns the address at which pods reach servers on their machine. Its /24 belongs to no worker. */
export function hostAddress(spec: Pick<ClusterSpec, "slice" | "podCidr">): string {
  return `${podPrefix(spec)}.${hostBlock}.1`;
}

/** Returns the address of the kubelet server that all hollow nodes share. */
export function hollowNodesHost(spec: ClusterSpec): string {
  return loopbackHost(spec, 2, 1);
}

/** Returns a simulated node's pod CIDR, a /24 of 100.64.0.0/10 (RFC 6598). These addresses are never dialed. */
export function hollowPodCidr(index: number): string {
  return `100.${64 + (index >> 8)}.${index & 255}.0/24`;
}

/** Returns the range reserved for simulated pods. It is omitted only with a CNI, which may give it to real pods. */
export function simulatedRange(spec: ClusterSpec): { simulatedCidr?: string } {
  return hasCniNetwork(spec) && spec.hollowNodes === 0 ? {} : { simulatedCidr: "100.64.0.0/10" };
}

/** The pod range for user-created Nodes: the half of 100.64.0.0/10 that simulated nodes never use. */
export const userNodesPodCidr = "100.96.0.0/11";

/** Returns the Service CIDR. The default is 127.S.240.0/20, or 10.S.240.0/20 with a pod network. */
export function serviceCidr(spec: ClusterSpec): string {
  return spec.serviceCidr ?? `${hasPodNetwork(spec) ? podPrefix(spec) : `127.${spec.slice}`}.${serviceBlock}.0/20`;
}

export function loadBalancerCidr(spec: ClusterSpec): string {
  if (spec.nodePrefix !== undefined) return `${spec.nodePrefix}.200.0/24`;
  return hasPodNetwork(spec) ? `${podPrefix(spec)}.0.0/24` : `127.${spec.slice}.3.0/24`;
}

/** Returns the CIDR at which pods reach the control plane through the proxies, in a cluster with a pod network. */
export function controlPlaneCidr(spec: ClusterSpec): string {
  return `${podPrefix(spec)}.${controlPlaneBlock}.0/24`;
}

/** Returns the address from which kubelets reach their own pods while a fault drops the host's other packets. */
export function probeSourceAddress(spec: ClusterSpec): string {
  return `${podPrefix(spec)}.${controlPlaneBlock}.2`;
}

/** Returns the address at which pods reach a component that listens at `host`, which is in 127.S.0.0/24. */
export function podFacingHost(spec: ClusterSpec, host: string): string {
  return hasPodNetwork(spec) ? `${podPrefix(spec)}.${controlPlaneBlock}.${host.split(".")[3]}` : host;
}

/** Returns the ClusterIP of default/kubernetes, which is the range's first address, as upstream. */
export function kubernetesServiceAddress(spec: ClusterSpec): string {
  return serviceAddress(spec, 1);
}

/** Returns the ClusterIP of kube-system/kube-dns, which is the range's tenth address, as in kubeadm. */
export function dnsServiceAddress(spec: ClusterSpec): string {
  return serviceAddress(spec, 10);
}

function serviceAddress(spec: ClusterSpec, offset: number): string {
  return serviceCidr(spec).replace(/(\d+)\/\d+$/, (_, last: string) => String(Number(last) + offset));
}
