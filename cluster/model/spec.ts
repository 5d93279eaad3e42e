import type { ProfileSettings } from "../../scheduler/mod.ts";
import type { ApiServerOptions, StoredOptions, StoreOptions } from "./stored_options.ts";
import type { JoinedMachine } from "./joined.ts";
import type { AddOn } from "./add_ons.ts";
import type { RosterFields } from "./roster.ts";
import type { WorkerRuntime } from "./runtimes.ts";
import type { TimerProfile } from "./timers.ts";

/** Safety rules that a test-only cluster's store leaves out, to prove that the checkers notice. */
export const storeBugs = ["skip-fsync", "lease-read-no-check", "ack-before-quorum"] as const;
export type StoreBug = typeof storeBugs[number];

export type ProxyMode = "nft" | "userspace";

/**
 * The definition of a cluster, which `up` writes and all its processes read. Everything else is derived from it
 * (`topology.ts`).
 */
export interface ClusterSpec extends StoredOptions, RosterFields {
  /**
   * The version of the file's format. With a roster it is 2, so that releases that know only one control-plane machine
   * refuse it.
   */
  readonly version: 1 | 2;
  readonly name: string;
  /** Random; a store member refuses peers of another cluster. */
  readonly clusterId: string;
  /** Takes the place of `clusterId` for the store once that was recovered or restored in place. */
  readonly storeId?: string;
  /** The ids that `recover` has replaced. Their members, on other machines, are told so. */
  readonly formerStoreIds?: readonly string[];
  /** Stores, apiservers, controller managers and schedulers: this many of each. Odd. */
  readonly controlPlanes: number;
  readonly workers: number;
  /** The numbers in the workers' names. If this is absent, they count from 1. */
  readonly workerNumbers?: readonly number[];
  /** The Nodes' names of the first workers, from number 1 on; the others are called `worker-NUMBER`. */
  readonly workerNames?: readonly string[];
  /** The cluster's name for `cluster kind`, if that made it. That command sees no other cluster. */
  readonly kindName?: string;
  /** The cluster's role in a federation, if `federation up` made it. `federation down` deletes no other cluster. */
  readonly federation?: FederationRole;
  /** How many control planes it began with; absent: as many as it has. */
  readonly firstControlPlanes?: number;
  readonly runtime: WorkerRuntime;
  /** Why `--runtime auto` fell back to `process`, with the cure. */
  readonly containerObstacle?: string;
  /** Where the runtime of a `cri` cluster listens: `unix:/run/containerd/containerd.sock`. */
  readonly criAddress?: string;
  /** Pods' networks are made by CNI plug-ins, as the first configuration in a directory says; absolute paths. */
  readonly cni?: { readonly configDirectory: string; readonly pluginDirectories: readonly string[] };
  /** The stored name of rootless mode. Read it with {@linkcode isRootless}. */
  readonly enclosed?: boolean;
  /** The proxy's mode. If this is absent, it is `userspace`. */
  readonly proxyMode?: ProxyMode;
  /** Simulated nodes, all in one process. */
  readonly hollowNodes: number;
  /** Absent: none. */
  readonly addOns?: readonly AddOn[];
  readonly timers: TimerProfile;
  /** Second octet of the cluster's own 127.x.0.0/16, and of its 10.x.0.0/16 when its containers have a network of their own. */
  readonly slice: number;
  /** The /16 of nodes, pods and load balancers; absent: that of the slice. */
  readonly podCidr?: string;
  /** Absent: the last /20 of that range. */
  readonly serviceCidr?: string;
  /** False: nobody judges nodes by their heartbeats, so Node objects without a kubelet stay as they were posted. */
  readonly nodeLifecycle?: boolean;
  /** Absent: its nodes have no provider ids and no zones. */
  readonly cloud?: CloudSpec;
  /** A real etcd in the place of our own members; absent: ours. */
  readonly store?: ExternalStore;
  /**
   * The numbers in the store members' names, and the first number that was never used. If this is absent, there is one
   * member for each control plane. A number is never reused, because its member may have voted.
   */
  readonly storeMembers?: { readonly numbers: readonly number[]; readonly next: number };
  /** The store options that differ from the default. */
  readonly storeOptions?: StoreOptions;
  /** Test-only: the store is wrong in this way. Set when the cluster is made, never afterwards. */
  readonly bug?: StoreBug;
  /** Test-only: SIGKILL is a power failure to the store, which loses what it had not synced. */
  readonly losesPageCache?: boolean;
  /** Only the store's members run: for experiments on the store alone. */
  readonly storeOnly?: boolean;
  /** The apiserver options that differ from the default. */
  readonly apiServer?: ApiServerOptions;
  /** The EncryptionConfiguration of the latest rotation on several machines, which only control planes can decrypt. */
  readonly encryptionKeys?: { readonly generation: number; readonly sealed: string };
  /** Absent: none. Null: it was ended, which other machines must learn. */
  readonly backupSchedule?: BackupSchedule | null;
  /** The schedulers' profiles. If this is absent, there is only the default one. */
  readonly schedulerProfiles?: readonly ProfileSettings[];
  /** The number of requests in a million that begin a trace. If this is absent, none does. */
  readonly traceSamplingPerMillion?: number;
  /** The port of the cluster's own registry on 127.0.0.1, if it has one. */
  readonly registryPort?: number;
  /** The mappings from this machine's ports to the nodes'. */
  readonly ports?: readonly PortMapping[];
  /** The balancer's port on 127.0.0.1: the one address in the kubeconfig. */
  readonly port: number;
  /** The cluster was created on another machine, and this one has joined it. */
  readonly joined?: JoinedMachine;
}

/** The fields in which the machines of one cluster differ. */
const machineFields = [
  "version",
  "name",
  "controlPlanes",
  "firstControlPlanes",
  "workers",
  "workerNumbers",
  "workerNames",
  "kindName",
  "federation",
  "hollowNodes",
  "runtime",
  "containerObstacle",
  "criAddress",
  "cni",
  "enclosed",
  "allInOne",
  "proxyMode",
  "cloud",
  "store",
  "storeMembers",
  // They may hold the keys of extenders, so they travel with the cluster's keys.
  "schedulerProfiles",
  "registryPort",
  "ports",
  "port",
  "listen",
  "joined",
  "roster",
  "machineId",
  "addressChanges",
  "isRemoved",
] as const satisfies readonly (keyof ClusterSpec)[];

/** The cluster's settings, which a machine gets when it joins. Every node and every token can read them: no secrets. */
const sharedFields = [
  "clusterId",
  "storeId",
  "formerStoreIds",
  "addOns",
  "timers",
  "slice",
  "podCidr",
  "serviceCidr",
  "nodeLifecycle",
  "storeOptions",
  "bug",
  "losesPageCache",
  "storeOnly",
  "apiServer",
  "backupSchedule",
  "encryptionKeys",
  "traceSamplingPerMillion",
  "allocateNodeCidrs",
  "isolateNodes",
  "tlsSan",
  "virtualIp",
  "leaseCheckpoints",
  "controllers",
  "featureGates",
  "evictionHard",
] as const satisfies readonly (keyof ClusterSpec)[];

/** A type error here names a new field of the spec: add it to one of the two lists. */
type Classified<Field extends typeof sharedFields[number]> = Field;

export type ClusterSettings = Pick<ClusterSpec, Classified<Exclude<keyof ClusterSpec, typeof machineFields[number]>>>;

function fieldsWhere(from: object, isWanted: (field: string) => boolean): object {
  return Object.fromEntries(Object.entries(from).filter(([field]) => isWanted(field)));
}

/** Returns the part of a spec that may be published. */
export function settingsOf(spec: ClusterSettings): ClusterSettings {
  return fieldsWhere(spec, (field) => sharedFields.some((each) => each === field)) as ClusterSettings;
}

/** The spec with these settings in the place of all its own. Those of a later version are kept for the upgrade. */
export function withSettings(spec: ClusterSpec, settings: ClusterSettings): ClusterSpec {
  const isOwn = (field: string) => machineFields.some((each) => each === field);
  return { ...fieldsWhere(spec, isOwn), ...fieldsWhere(settings, (field) => !isOwn(field)) } as ClusterSpec;
}

/** Whether this machine has joined a cluster without a control plane. It has no keys but its Node's. */
export function isWorkerOnly({ joined, machineId }: Pick<ClusterSpec, "joined" | "machineId">): boolean {
  return joined !== undefined && machineId === undefined;
}

/** Whether the whole cluster runs in an ordinary user's own user, mount and network namespaces (docs/rootless.md). */
export function isRootless({ enclosed }: Pick<ClusterSpec, "enclosed">): boolean {
  return enclosed === true;
}

export type FederationRole =
  /** `members` are those that `federation up` creates, starts and registers, by their names in the hub. */
  | { readonly role: "hub"; readonly members: readonly string[] }
  /** `hub` is the name of the hub's cluster, and `name` that of the member's Cluster object. */
  | { readonly role: "member"; readonly hub: string; readonly name: string };

/** Whether the cluster is the hub of a federation: its workloads are templates, which nothing schedules or runs. */
export function isHub({ federation }: Pick<ClusterSpec, "federation">): boolean {
  return federation?.role === "hub";
}

export interface BackupSchedule {
  readonly everyMs: number;
  /** How many backups stay; at least 1. */
  readonly keep: number;
}

export interface CloudSpec {
  readonly name: string;
  /** An autoscaler keeps their number between these; absent: there is none. */
  readonly workers?: { readonly min: number; readonly max: number };
}

/** A port of this machine that leads to one of the nodes': a Service's NodePort, or a pod's hostPort. */
export interface PortMapping {
  readonly listenAddress: string;
  readonly hostPort: number;
  readonly nodePort: number;
  /** `worker-1`, whatever its Node is called; absent: any that answers. */
  readonly node?: string;
}

export interface ExternalStore {
  /** `tcp:host:port` */
  readonly endpoints: readonly string[];
  /** Whether the store uses TLS. The CA certificate and the client's certificate and key are then in `pki/`. */
  readonly tls: boolean;
  readonly clientCertificate: boolean;
}
