import type { GateSetting, KubernetesVersion } from "../../api/versions/mod.ts";
import type { ProfileSettings } from "../../scheduler/mod.ts";
import {
  type ApiServerOptions,
  type StoredOptions,
  storedOptionsOfScope,
  type StoreOptions,
} from "./stored_options.ts";
import type { HollowShapes } from "./hollow_shapes.ts";
import type { JoinedMachine } from "./joined.ts";
import type { AddOn } from "./add_ons.ts";
import type { RosterFields } from "./roster.ts";
import type { WorkerRuntime } from "./runtimes.ts";
import type { TimerProfile } from "./timers.ts";
import type { WorkerOptions } from "./worker_options.ts";

/** Safety rules that a test cluster's store can deliberately break, to prove that the checkers catch it. */
export const injectableStoreBugs = ["skip-fsync", "lease-read-no-check", "ack-before-quorum"] as const;
export type InjectedStoreBug = typeof injectableStoreBugs[number];

export type ProxyMode = "nft" | "userspace";

/**
 * The definition of a cluster, which `up` writes and all its processes read. Everything else is derived from it
 * (`topology.ts`).
 */
export interface ClusterSpec extends StoredOptions, RosterFields {
  /**
   * The file format version, which makes earlier releases reject a file that they would misread. It is 2 with a roster,
   * 3 with `firstPort`, and 4 if {@linkcode needsVersionSupport}.
   */
  readonly version: 1 | 2 | 3 | 4;
  /** The version that this machine's components emulate. If this is absent, it is 1.36. Read it with `featuresOf`. */
  readonly kubernetesVersion?: KubernetesVersion;
  /** The former version, which some components may still emulate. It is set until an upgrade has finished. */
  readonly upgradingFrom?: KubernetesVersion;
  /** The gates that the user has set to another value than their default. */
  readonly featureGates?: readonly GateSetting[];
  readonly name: string;
  /** Random; a store member refuses peers of another cluster. */
  readonly clusterId: string;
  /** Replaces `clusterId` as the store's ID after a recovery or an in-place restore. */
  readonly storeId?: string;
  /** The store IDs that `recover` replaced. Members on other machines that still use one are notified. */
  readonly formerStoreIds?: readonly string[];
  /** The number of stores, apiservers, controller managers and schedulers. It is always odd. */
  readonly controlPlanes: number;
  readonly workers: number;
  /** The numbers in the workers' names. If this is absent, they count from 1. */
  readonly workerNumbers?: readonly number[];
  /** Custom Node names for the first workers, starting at number 1. The rest are named `worker-NUMBER`. */
  readonly workerNames?: readonly string[];
  /**
   * The worker that is each control plane's node, by the control plane's number, or 0 if that worker was removed. Read it
   * with `controlPlaneWorkersOf`.
   */
  readonly controlPlaneWorkers?: readonly number[];
  /** The options of the workers that have any, by number. Read them with `optionsOfWorker`. */
  readonly workerOptions?: Readonly<Record<number, WorkerOptions>>;
  /** The cluster's name in `cluster kind`, if that created it. That command ignores clusters without one. */
  readonly kindName?: string;
  /** The cluster's role in a federation, if `federation up` made it. `federation down` deletes no other cluster. */
  readonly federation?: FederationRole;
  /** The initial number of control planes. Defaults to `controlPlanes`. */
  readonly firstControlPlanes?: number;
  readonly runtime: WorkerRuntime;
  /** The reason why `--runtime auto` fell back to `process`, with its fix. */
  readonly containerObstacle?: string;
  /** Where the runtime of a `cri` cluster listens: `unix:/run/containerd/containerd.sock`. */
  readonly criAddress?: string;
  /** The absolute paths of the CNI configuration and plugins. The first configuration in the directory is used. */
  readonly cni?: { readonly configDirectory: string; readonly pluginDirectories: readonly string[] };
  /** The stored name of rootless mode. Read it with {@linkcode isRootless}. */
  readonly enclosed?: boolean;
  /** The proxy's mode. If this is absent, it is `userspace`. */
  readonly proxyMode?: ProxyMode;
  /**
   * Whether `default/kubernetes` has the addresses at which pods reach the apiservers, instead of the loopback's. Proxies
   * of earlier releases do not serve those, so an upgrade of a running cluster does not set it.
   */
  readonly advertisesToPods?: boolean;
  /** The number of simulated nodes, which share one process. */
  readonly hollowNodes: number;
  /** If absent, every simulated node has the default shape. */
  readonly hollowShapes?: HollowShapes;
  /** If absent, no add-ons are enabled. */
  readonly addOns?: readonly AddOn[];
  readonly timers: TimerProfile;
  /** Second octet of the cluster's own 127.x.0.0/16, and of its 10.x.0.0/16 when its containers have a network of their own. */
  readonly slice: number;
  /** The /16 of nodes, pods and load balancers. Defaults to the slice's range. */
  readonly podCidr?: string;
  /** Defaults to the last /20 of the pod CIDR. */
  readonly serviceCidr?: string;
  /** The first two octets of nodes and load balancers. Only a simulation can have them outside the pod CIDR. */
  readonly nodePrefix?: string;
  /** False disables the node lifecycle controller, so Node objects without a kubelet keep their status. */
  readonly nodeLifecycle?: boolean;
  /** If absent, nodes have no provider IDs or zones. */
  readonly cloud?: CloudSpec;
  /** An external etcd to use instead of the built-in store. */
  readonly store?: ExternalStore;
  /**
   * The store members' numbers, and the next unused one. By default there is one member per control plane. Numbers are
   * never reused, because the former member may have voted.
   */
  readonly storeMembers?: { readonly numbers: readonly number[]; readonly next: number };
  /** The store options that differ from the default. */
  readonly storeOptions?: StoreOptions;
  /** A deliberate store bug, for tests only. It is fixed when the cluster is created. */
  readonly bug?: InjectedStoreBug;
  /** For tests only: SIGKILL simulates a power failure, so the store loses its unsynced writes. */
  readonly losesPageCache?: boolean;
  /** Runs only the store's members, for experiments on the store alone. */
  readonly storeOnly?: boolean;
  /** The apiserver options that differ from the default. */
  readonly apiServer?: ApiServerOptions;
  /** The EncryptionConfiguration of the latest multi-machine rotation. Only control planes can decrypt it. */
  readonly encryptionKeys?: { readonly generation: number; readonly sealed: string };
  /** Absent if never set. Null if turned off, so that the change propagates to other machines. */
  readonly backupSchedule?: BackupSchedule | null;
  /** The schedulers' profiles. If this is absent, there is only the default one. */
  readonly schedulerProfiles?: readonly ProfileSettings[];
  /** The number of requests per million that start a trace. Defaults to 0. */
  readonly traceSamplingPerMillion?: number;
  /** The port of the cluster's own registry on 127.0.0.1, if it has one. */
  readonly registryPort?: number;
  /** The mappings from this machine's ports to the nodes'. */
  readonly ports?: readonly PortMapping[];
  /** The balancer's port on 127.0.0.1: the one address in the kubeconfig. */
  readonly port: number;
  /** The start of a portable cluster's block of ports (`port_block.ts`). It may change while the cluster is stopped. */
  readonly firstPort?: number;
  /** The cluster was created on another machine, and this one has joined it. */
  readonly joined?: JoinedMachine;
}

/** The fields that are specific to each machine of a cluster. */
const machineFields = [
  ...storedOptionsOfScope("machine"),
  "version",
  // Machines are upgraded one at a time, so each has its own. A joining machine starts with the cluster's.
  "kubernetesVersion",
  "upgradingFrom",
  "name",
  "controlPlanes",
  "firstControlPlanes",
  "workers",
  "workerNumbers",
  "workerNames",
  "controlPlaneWorkers",
  "workerOptions",
  "kindName",
  "federation",
  "hollowNodes",
  "hollowShapes",
  "runtime",
  "containerObstacle",
  "criAddress",
  "cni",
  "enclosed",
  "proxyMode",
  "cloud",
  "store",
  "storeMembers",
  // Profiles may contain extenders' private keys, so they are transferred with the cluster's keys instead.
  "schedulerProfiles",
  "registryPort",
  "ports",
  "port",
  "firstPort",
  "joined",
  "roster",
  "machineId",
  "addressChanges",
  "isRemoved",
] as const satisfies readonly (keyof ClusterSpec)[];

/** The settings that a machine receives when it joins. Every node and token can read them, so they hold no secrets. */
const sharedFields = [
  ...storedOptionsOfScope("shared"),
  "clusterId",
  "storeId",
  "formerStoreIds",
  "addOns",
  "timers",
  "slice",
  "podCidr",
  "serviceCidr",
  "nodePrefix",
  "advertisesToPods",
  "nodeLifecycle",
  "storeOptions",
  "bug",
  "losesPageCache",
  "storeOnly",
  "apiServer",
  "backupSchedule",
  "encryptionKeys",
  "traceSamplingPerMillion",
  "featureGates",
] as const satisfies readonly (keyof ClusterSpec)[];

/** A type error here names a new field of the spec: add it to one of the two lists. */
type Classified<Field extends typeof sharedFields[number]> = Field;

export type SharedClusterSettings = Pick<
  ClusterSpec,
  Classified<Exclude<keyof ClusterSpec, typeof machineFields[number]>>
>;

function fieldsWhere(from: object, isWanted: (field: string) => boolean): object {
  return Object.fromEntries(Object.entries(from).filter(([field]) => isWanted(field)));
}

/** Returns the part of a spec that may be published. */
export function sharedSettingsOf(spec: SharedClusterSettings): SharedClusterSettings {
  return fieldsWhere(spec, (field) => sharedFields.some((each) => each === field)) as SharedClusterSettings;
}

/** Replaces all shared settings in the spec. Unknown fields from a newer version are kept for the upgrade. */
export function withSharedSettings(spec: ClusterSpec, settings: SharedClusterSettings): ClusterSpec {
  const isOwn = (field: string) => machineFields.some((each) => each === field);
  return { ...fieldsWhere(spec, isOwn), ...fieldsWhere(settings, (field) => !isOwn(field)) } as ClusterSpec;
}

/** Releases without a choice of version run this one, and understand only these gate settings. */
const versionOfFormat1 = "1.36";
const gatesOfFormat1 =
  /^(ClusterTrustBundle(Projection)?|GangScheduling|GenericWorkload|PodCertificateRequest|StorageVersionMigrator)$/;

/** Returns whether a release that knows only Kubernetes 1.36 would run the cluster differently. */
export function needsVersionSupport(
  { kubernetesVersion = versionOfFormat1, featureGates = [] }: Pick<
    ClusterSpec,
    "kubernetesVersion" | "featureGates"
  >,
): boolean {
  return kubernetesVersion !== versionOfFormat1 || !featureGates.every((gate) => gatesOfFormat1.test(gate));
}

/** Raises the format version of a spec that earlier releases must reject. */
export function withRequiredFormat(spec: ClusterSpec): ClusterSpec {
  return needsVersionSupport(spec) ? { ...spec, version: 4 } : spec;
}

/** Returns whether this machine joined without a control plane, and so has only its Node's keys. */
export function isWorkerOnly({ joined, machineId }: Pick<ClusterSpec, "joined" | "machineId">): boolean {
  return joined !== undefined && machineId === undefined;
}

/** Whether the whole cluster runs in an ordinary user's own user, mount and network namespaces (docs/rootless.md). */
export function isRootless({ enclosed }: Pick<ClusterSpec, "enclosed">): boolean {
  return enclosed === true;
}

/** Whether the cluster uses no address but 127.0.0.1, and so simulates its pods and has no proxies (docs/macos.md). */
export function isPortable({ firstPort }: Pick<ClusterSpec, "firstPort">): boolean {
  return firstPort !== undefined;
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
  /** The number of backups to retain, at least 1. */
  readonly keep: number;
}

export interface CloudSpec {
  readonly name: string;
  /** The autoscaler's bounds on the worker count. If absent, there is no autoscaler. */
  readonly workers?: { readonly min: number; readonly max: number };
}

/** Forwards a host port to a Service's NodePort or a pod's hostPort. */
export interface PortMapping {
  readonly listenAddress: string;
  /** In a request, 0 asks for any free port. */
  readonly hostPort: number;
  readonly nodePort: number;
  /** Defaults to TCP. */
  readonly protocol?: "UDP";
  /** The target worker as `worker-NUMBER`, even if its Node has another name. Defaults to any reachable worker. */
  readonly node?: string;
  /** While a LoadBalancer Service has the port `nodePort`, the mapping leads to it, as in k3s. */
  readonly loadBalancer?: boolean;
}

export interface ExternalStore {
  /** Each endpoint has the form `tcp:host:port`. */
  readonly endpoints: readonly string[];
  /** Whether the store uses TLS. The CA certificate and the client's certificate and key are then in `pki/`. */
  readonly tls: boolean;
  readonly clientCertificate: boolean;
}
