/** What runs on this machine, and at which addresses: a pure function of the spec and the component definitions. */
import { maxControlPlanes, nodeAddress, podCidr, storeMembers, workerName, workerNumbers } from "./addresses.ts";
import { type ComponentKind, componentKinds, components } from "./components.ts";
import type { ClusterSpec } from "./spec.ts";

/** A Kubernetes Node with a kubelet of its own on this machine. */
export interface Worker {
  readonly node: string;
  /** Unique among the workers of all machines, from 1. */
  readonly number: number;
  readonly address: string;
  readonly podCidr: string;
}

/** One instance of a component. */
export interface Instance {
  /** Unique on this machine, such as `store-0` or `kubelet-worker-1`. */
  readonly name: string;
  readonly kind: ComponentKind;
  /** The number of its control plane, store member or worker; 0 for a kind with one instance. */
  readonly number: number;
  /** The worker that it serves; null for the control plane. */
  readonly worker: Worker | null;
  /** Where it serves, or "" for a pure client. `unix:` paths are relative to the data directory. */
  readonly address: string;
  /** Where it serves other instances of its kind. */
  readonly peerAddress: string | null;
  readonly metricsUrl: string | null;
}

/** The workers of this machine, in ascending order. A machine that has joined a cluster has one, of any name. */
export function workersOf(spec: ClusterSpec): Worker[] {
  const { joined } = spec;
  return (joined === undefined ? workerNumbers(spec) : [joined.number]).map((number) => ({
    node: joined?.node ?? workerName(number),
    number,
    address: nodeAddress(spec, number - 1),
    podCidr: podCidr(spec, number - 1),
  }));
}

/** Every instance on this machine, whether or not it has its own process, in the order of starting and listing. */
export function instancesOf(spec: ClusterSpec): Instance[] {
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

/** The instances of one kind. */
export function instancesOfKind(spec: ClusterSpec, kind: ComponentKind): Instance[] {
  return instancesOf(spec).filter((each) => each.kind === kind);
}

/** The processes that the supervisor runs: one for each instance, or one for all of them. */
export function processesOf(spec: ClusterSpec): Instance[] {
  return spec.allInOne === true ? [instance(spec, "all-in-one", "all-in-one")] : instancesOf(spec);
}

function isEnabled(spec: ClusterSpec, kind: ComponentKind): boolean {
  const { per, isRaftMember = false, isEnabled } = components[kind];
  if (spec.joined !== undefined && per !== "machine" && per !== "worker") return false;
  if (spec.storeOnly === true && !isRaftMember) return false;
  return isEnabled?.(spec) ?? true;
}

/** The instances of a kind that belong to no worker. */
function sharedInstances(spec: ClusterSpec, kind: ComponentKind): Instance[] {
  const numbered = (number: number) => instance(spec, kind, `${kind}-${number}`, number);
  switch (components[kind].per) {
    case "control plane":
      return Array.from({ length: spec.controlPlanes }, (_, number) => numbered(number));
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

/** Returns a look-up of the process that listens at an address (`unix:PATH` or `tcp:HOST:PORT`), or null for none. */
export function listenerLookup(spec: ClusterSpec): (address: string) => string | null {
  const names = new Map<string, string>();
  // Control planes may be added after the calling process has started.
  for (const { name, address, peerAddress } of processesOf({ ...spec, controlPlanes: maxControlPlanes })) {
    const url = address.startsWith("https:") ? new URL(address) : null;
    if (address !== "") names.set(url === null ? address : `tcp:${url.hostname}:${url.port}`, name);
    if (peerAddress !== null) names.set(peerAddress, name);
  }
  // So may store members, whose numbers are never reused.
  return (address) => names.get(address) ?? /^unix:run\/(store-\d+)(?:\.peer)?\.sock$/.exec(address)?.[1] ?? null;
}
