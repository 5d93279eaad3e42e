/**
 * The cluster's machines, the instances on each, and their endpoints: a pure function of the spec and the component
 * definitions. Other code looks addresses up here, and does not compute them.
 */
import { must } from "../../base/assert.ts";
import { controlPlaneNumbers, nodeAddress, podCidr, storeMembers, workerName, workerNumbers } from "./addresses.ts";
import { type ComponentKind, componentKinds, components } from "./components.ts";
import { maxControlPlanes } from "./limits.ts";
import { otherMachines, ownMachine, storeMembershipEntry } from "./roster.ts";
import { type ClusterSpec, isWorkerOnly } from "./spec.ts";

/** A Kubernetes Node with a kubelet of its own on this machine. */
export interface Worker {
  readonly node: string;
  /** Unique among the workers of all machines, from 1. */
  readonly number: number;
  readonly address: string;
  readonly podCidr: string;
}

export interface TcpEndpoint {
  readonly host: string;
  readonly port: number;
  /** `tcp:HOST:PORT`, to listen at or to dial. */
  readonly address: string;
}

export interface Instance {
  /** Unique on this machine, such as `store-0` or `kubelet-worker-1`. */
  readonly name: string;
  readonly kind: ComponentKind;
  /** The number of its control plane, store member or worker; 0 for a kind with one instance. */
  readonly number: number;
  /** The worker that it serves; null for the control plane. */
  readonly worker: Worker | null;
  /** The serving address, or "" for a pure client. `unix:` paths are relative to the data directory. */
  readonly address: string;
  /** The address on which it serves its peers. */
  readonly peerAddress: string | null;
  readonly metricsUrl: string | null;
}

/** One computer of the cluster. Instances have the same addresses on every machine (ADR 39). */
export interface Machine {
  /** A machine that has joined is named after its Node. */
  readonly name: string;
  /** The IP address at which other machines reach its API; null if it does not serve them. */
  readonly address: string | null;
  /** The port of its balancer, on the loopback and at `address`. */
  readonly apiPort: number;
  /** The instances in start order. For a remote machine, only those that this machine dials. */
  readonly instances: readonly Instance[];
}

export interface Topology {
  /** The machine whose spec this is. */
  readonly local: Machine;
  /** The local machine and those with a control plane. Other machines are known only through their Nodes. */
  readonly machines: readonly Machine[];
}

const firstMachineName = "control-plane";

export function topologyOf(spec: ClusterSpec): Topology {
  const { joined, listen = null, port } = spec;
  const instances = localInstances(spec);
  const name = ownMachine(spec)?.name ?? joined?.node ?? firstMachineName;
  const local = { name, address: listen, apiPort: port, instances };
  if (spec.roster !== undefined) {
    const others = otherMachines(spec).filter(({ state }) => state === "ready");
    const machines = others.map(({ name, address, apiPort, controlPlanes }) => {
      const instances = controlPlanes.map((number) => numberedInstance(spec, "apiserver", number));
      return { name, address, apiPort, instances };
    });
    return { local, machines: [...machines, local] };
  }
  if (joined === undefined) return { local, machines: [local] };
  const server = tcpEndpoint({ address: `https://${joined.server}` });
  const apiServers = sharedInstances(spec, "apiserver");
  const first = { name: firstMachineName, address: server.host, apiPort: server.port, instances: apiServers };
  return { local, machines: [first, local] };
}

export function hasControlPlane({ instances }: Machine): boolean {
  return instances.some(({ kind }) => kind === "apiserver");
}

/** Every instance on this machine, whether or not it has its own process. */
export function instancesOf(spec: ClusterSpec): readonly Instance[] {
  return topologyOf(spec).local.instances;
}

/** The instances of one kind, on all machines. */
export function instancesOfKind(spec: ClusterSpec, kind: ComponentKind): Instance[] {
  return topologyOf(spec).machines.flatMap(({ instances }) => instances.filter((each) => each.kind === kind));
}

export function tcpEndpoint({ address }: Pick<Instance, "address">): TcpEndpoint {
  const [, host = "", port] = must(/^https?:\/\/(.+):(\d+)$/.exec(address), `${address} has a host and a port`);
  return { host, port: Number(port), address: `tcp:${host}:${port}` };
}

/** Returns the API URLs for this machine's components. Remote apiservers are reached through the local balancer. */
export function apiServerUrls(spec: ClusterSpec): string[] {
  const urls = sharedInstances(spec, "apiserver").map(({ address }) => address);
  return spec.machineId === undefined ? urls : [...urls, instance(spec, "balancer", "balancer").address];
}

/** The members of all machines, at the addresses that the store publishes. Those of this machine come first. */
export function raftMembersOf(spec: ClusterSpec): ReturnType<typeof raftMemberOf>[] {
  const own = ownMachine(spec);
  if (own === undefined) return instancesOfKind(spec, "store").map(raftMemberOf);
  return [own, ...otherMachines(spec)].flatMap((each) =>
    each.members.map((member) => storeMembershipEntry(each, member))
  );
}

/** Maps each local member's published addresses to its Unix sockets. */
export function localMemberAddresses(spec: ClusterSpec): Map<string, string> {
  const own = ownMachine(spec);
  return new Map(
    own?.members.flatMap((member) => {
      const published = storeMembershipEntry(own, member);
      const local = raftMemberOf(numberedInstance(spec, "store", member.number));
      return [[published.peerAddress, local.peerAddress], [published.clientAddress, local.clientAddress]] as const;
    }),
  );
}

/** The members' client addresses. @param nearest the number of the member that comes first */
export function storeClientAddresses(spec: ClusterSpec, nearest = 0): string[] {
  const members = raftMembersOf(spec);
  const at = Math.max(0, storeMembers(spec).findIndex((number) => number >= nearest));
  return [...members.slice(at), ...members.slice(0, at)].map(({ clientAddress }) => clientAddress);
}

export function raftMemberOf({ name, address, peerAddress }: Instance) {
  return { id: name, peerAddress: must(peerAddress, "a member has peers"), clientAddress: address };
}

/** The URL of a member's etcd gateway; null if the cluster runs no such member. */
export function etcdGatewayUrl(spec: ClusterSpec, member: string): string | null {
  const number = instancesOfKind(spec, "store").find(({ name }) => name === member)?.number;
  return instancesOfKind(spec, "etcd").find((each) => each.number === number)?.address ?? null;
}

/** Returns this machine's workers in ascending order. A joined machine has exactly one, with an arbitrary name. */
export function workersOf(spec: ClusterSpec): Worker[] {
  const { joined } = spec;
  if (joined !== undefined) return [{ ...workerOf(spec, joined.number), node: joined.node }];
  return workerNumbers(spec).map((number) => workerOf(spec, number));
}

/** Returns a worker of the first machine by number, even if the spec does not currently include it. */
export function workerOf(spec: ClusterSpec, number: number): Worker {
  const index = number - 1;
  return { node: workerName(spec, number), number, address: nodeAddress(spec, index), podCidr: podCidr(spec, index) };
}

/** Returns a control-plane or store instance by number, even if the spec does not currently include it. */
export function numberedInstance(spec: ClusterSpec, kind: ComponentKind, number: number): Instance {
  return instance(spec, kind, `${kind}-${number}`, number);
}

function localInstances(spec: ClusterSpec): Instance[] {
  const kinds = componentKinds.filter((kind) => isEnabled(spec, kind));
  const workerKinds = kinds.filter((kind) => components[kind].per === "worker");
  const onWorkers = workersOf(spec).flatMap((worker) => {
    const suffix = spec.joined === undefined ? worker.node : worker.number;
    return workerKinds.map((kind) => instance(spec, kind, `${kind}-${suffix}`, worker.number, worker));
  });
  const shared = (kind: ComponentKind) => sharedInstances(spec, kind);
  if (spec.joined !== undefined) return [...kinds.flatMap(shared), ...onWorkers];
  // The components of one worker stay together.
  return kinds.flatMap((kind) => kind === workerKinds[0] ? onWorkers : shared(kind));
}

/** The processes that the supervisor runs: one for each instance, or one for all of them. */
export function processesOf(spec: ClusterSpec): readonly Instance[] {
  return spec.allInOne === true ? [instance(spec, "all-in-one", "all-in-one")] : instancesOf(spec);
}

function isEnabled(spec: ClusterSpec, kind: ComponentKind): boolean {
  const { per, isRaftMember = false, isEnabled } = components[kind];
  if (spec.isRemoved) return false;
  if (isWorkerOnly(spec) && per !== "machine" && per !== "worker") return false;
  if (spec.joined !== undefined && per === "cluster") return false;
  // On a leaving machine, kubelets would re-register the Nodes that are being deleted.
  if (ownMachine(spec)?.state === "leaving" && (per === "worker" || per === "cluster")) return false;
  if (spec.storeOnly === true && !isRaftMember) return false;
  return isEnabled?.(spec) ?? true;
}

/** The instances of a kind that belong to no worker. */
function sharedInstances(spec: ClusterSpec, kind: ComponentKind): Instance[] {
  const numbered = (number: number) => numberedInstance(spec, kind, number);
  switch (components[kind].per) {
    case "control plane":
      return controlPlaneNumbers(spec).map(numbered);
    case "store member":
      return spec.store === undefined ? storeMembers(spec).map(numbered) : [];
    case "cluster":
    case "machine":
      return [instance(spec, kind, kind)];
    case "worker":
    case "host":
      return [];
  }
}

function instance(
  spec: ClusterSpec,
  kind: ComponentKind,
  name: string,
  number = 0,
  worker: Worker | null = null,
): Instance {
  const { address, peerAddress, metricsOrigin } = components[kind];
  return {
    name,
    kind,
    number,
    worker,
    address: address?.(spec, number) ?? "",
    peerAddress: peerAddress?.(spec, number) ?? null,
    metricsUrl: metricsOrigin === undefined ? null : `${metricsOrigin(spec, number)}/metrics`,
  };
}

/** Returns a function that maps a listen address (`unix:PATH` or `tcp:HOST:PORT`) to its process name, or null. */
export function createListenerLookup(spec: ClusterSpec): (address: string) => string | null {
  const names = new Map<string, string>();
  // Control planes may be added after the calling process has started.
  for (const { name, address, peerAddress } of processesOf({ ...spec, controlPlanes: maxControlPlanes })) {
    if (address !== "") names.set(address.startsWith("https:") ? tcpEndpoint({ address }).address : address, name);
    if (peerAddress !== null) names.set(peerAddress, name);
  }
  // Store members may be added later too, with unbounded numbers, so their sockets are matched by pattern.
  return (address) => names.get(address) ?? /^unix:run\/(store-\d+)(?:\.peer)?\.sock$/.exec(address)?.[1] ?? null;
}
