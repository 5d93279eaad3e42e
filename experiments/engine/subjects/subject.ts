import type { PodTemplateSpec } from "../../../api/gen/types.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import type { Prng } from "../../../base/prng.ts";
import type { TcpPeers } from "../../../base/proc_net_tcp.ts";
import type { ClosableTransport, RestClient, Transport } from "../../../client/mod.ts";
import type { BackendChange } from "../../../cluster/host/balancer/mod.ts";
import {
  createFaultPublisher,
  type Fault,
  type FaultableCluster,
  type FaultChange,
  type FaultEnforcer,
  type PublishResult,
  type TargetSource,
} from "../../../cluster/host/faults/mod.ts";
import { TargetObjectCache } from "../../../cluster/operations/control/portable.ts";
import type { Command } from "../../../cluster/system/mod.ts";
import type { ByteConnection, Platform, WebSocketChannel } from "../../../platform/mod.ts";
import type { Doubt } from "../../report/doubts.ts";
import type { GuestRules } from "../clients/guest_rules.ts";
import type { StoreConnections } from "../clients/store_users.ts";
import type { RegisterUsers } from "../clients/users.ts";
import type { ApplicationTraffic } from "../experiment_file/types.ts";
import type { MemberLogEvent, RequestRow, System } from "../recording/rows.ts";

export type Dial = (host: string, port: number, signal: AbortSignal) => Promise<ByteConnection>;

/** The user's own commands reach a cluster through these. */
export interface CommandAccess {
  /** The value of KUBECONFIG that leads to the cluster. */
  readonly kubeconfig: string;
  /** Returns the variables that a command on this machine inherits. */
  readonly environment: () => Record<string, string>;
  /** Runs a command on this machine if this process is killed before the disposal. */
  readonly runIfKilled: (command: Command) => AsyncDisposable;
  /** Returns a client for streams of the API, such as that of `exec`, if pods have containers. Disposal closes them. */
  connect?(): Disposable & { webSocket(path: string, protocols: string[]): Promise<WebSocketChannel> };
}

/** The programs of simulated pods, as far as a run needs to know them. */
export interface ProgramModel {
  /** Whether the model knows how long all containers of a pod take to start and to stop. */
  knowsTimesOf(pod: Readonly<PodTemplateSpec>): boolean;
  /**
   * Returns what a pod makes of a request that has reached it, or undefined if that is not modelled.
   * @param path is undefined for a mere connection
   */
  answer(
    to: { readonly ip: string; readonly port: number },
    path: string | undefined,
    random: Prng,
  ): { readonly error: string; readonly latencyMs: number } | undefined;
}

export interface BalancerChange {
  /** The time on the wall clock. */
  readonly wallMs: number;
  readonly apiServer: string;
  readonly change: BackendChange;
}

/** The way by which users reach the API. Disposal ends what was started for it. */
export interface Balancer extends Disposable {
  /** Returns a transport with a connection of its own. */
  connect(): ClosableTransport;
  /** Returns the changes of its apiservers' health since it was asked for, and a sentence if some may be missing. */
  history(): Promise<{ readonly changes: readonly BalancerChange[]; readonly caveats: readonly Doubt[] }>;
}

/** The ways by which users reach a cluster. They suffice for measuring it. */
export interface ApiAccess {
  /** The run's clock and timers, live or virtual. */
  readonly platform: Platform;
  /** These two must not be used if the cluster's spec is `storeOnly`. */
  readonly client: RestClient;
  readonly transport: Transport;
  /** Only the subject `context/NAME` has them. */
  readonly guest?: GuestRules;
  /** Returns new clients for traffic to the API or the store. */
  registers(kind: "api" | "store"): RegisterUsers;
  /** Returns the balancer in front of the apiservers. A store alone and a cluster on machines have none. */
  balancer?(): Promise<Balancer>;
  /** A simulation and a store alone have none. */
  readonly access?: CommandAccess;
  /** Connects to a Service or a real pod from outside the nodes. It is null if no pod can be dialled. */
  readonly dial: Dial | null;
  /** Returns a client that sends requests over the connections of `dial`, if there are any. */
  httpClient?(traffic: ApplicationTraffic): ApplicationClient | null;
  /** Whether an address may belong to a simulated pod, and so must never be dialled. */
  isSimulated(address: string): boolean;
}

/** The parts of a cluster that can be broken, and the means to break them. */
export interface FaultControl {
  readonly cluster: FaultableCluster;
  /** Resolves when the change is in effect. Null only reads the faults. */
  changeFaults(change: FaultChange | null): Promise<PublishResult>;
}

/** The views of a cluster that its API does not give. A run explains less without them, and measures the same. */
export interface Introspection {
  /** The directory of a live cluster of Sauropod's. */
  readonly directory?: string;
  /** The interval at which to ask for the states of its components, if that is too costly for the usual one. */
  readonly rolePeriodMs?: number;
  /** Returns the TCP peers of a node's isolated pods, by the pods' UIDs. Only nodes of this machine have any. */
  podPeers?(node: string): Promise<ReadonlyMap<string, TcpPeers>>;
  /** Connects to the members of Sauropod's store, if they can be reached. */
  connectStore?(): StoreConnections;
  /** Returns the changes of role that the members of the store have logged since a time of the wall clock. */
  memberLog?(sinceWallMs: number): Promise<MemberLogEvent[]>;
  /** The version of etcd, if the run has started it for Kubernetes. */
  readonly etcdVersion?: string;
  readonly simulation?: SimulationFacts;
}

export interface SimulationFacts {
  readonly isAbridged: boolean;
  /** Only the simulation of the demo's page has it. */
  readonly programs: ProgramModel | undefined;
  /** Whether it was started with disks that cannot fail. */
  readonly hasFlawlessDisks: boolean;
  /** How long a new machine takes to boot, if the cluster has an autoscaler. */
  readonly machineBootMs: number | undefined;
  /** Returns the UID that the first object of a name gets. */
  firstUidOf(info: ResourceInfo, namespace: string, name: string): string;
}

/** A running cluster on which an experiment runs. Disposal removes it, if it was created for the run. */
export interface Subject extends ApiAccess, FaultControl, Introspection, AsyncDisposable {
  readonly system: System;
  /** The name of the subject in reports, unless it is a whole cluster on one machine. */
  readonly title?: string | undefined;
  /** Whether the cluster outlives the run, so that the run must undo its changes. */
  readonly isShared: boolean;
  /** The doubts that hold for every run on it. */
  readonly doubts?: readonly Doubt[];
  /** Runs `work`, and advances virtual time until it has ended. */
  drive<T>(work: () => Promise<T>): Promise<T>;
}

/** Returns the `changeFaults` of a subject whose table of faults lives in this process. */
export function inProcessFaults(
  enforcer: FaultEnforcer,
  { client, ...topology }: Pick<FaultableCluster, "spec" | "instances"> & { readonly client: RestClient },
  platform: Platform,
  currentTopology: TargetSource["topology"] = () => topology,
): FaultControl["changeFaults"] {
  const targets: TargetSource = {
    topology: currentTopology,
    watchObjects: async (onChange) => new TargetObjectCache(onChange, { ...platform, client }),
  };
  const publisher = createFaultPublisher({ save: async () => {}, enforcer, targets }, {
    ...platform,
    encode: () => new Uint8Array(),
  });
  return async (change) => change === null ? { table: publisher.table, silent: [] } : await publisher.change(change);
}

/** Returns the components that a fault reaches. */
export function componentsOf({ links = [], disks = [], clocks = [], outages = [], shutdown }: Fault): Set<string> {
  return new Set([
    ...links.flatMap(({ from, to }) => [from, to]),
    ...[...disks, ...clocks].map(({ component }) => component),
    ...outages.filter(({ scope }) => scope === "component").map(({ name }) => name),
    ...shutdown?.components ?? [],
  ]);
}

export interface Destination {
  readonly address: string;
  readonly port: number;
  readonly host: string;
  readonly path: string;
}

export interface ApplicationClient {
  /** @param connection the number of the connection to keep, if the traffic keeps them */
  send(destination: Destination, connection: number): Promise<Pick<RequestRow, "pod" | "error">>;
  close(): void;
}
