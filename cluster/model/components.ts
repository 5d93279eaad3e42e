/**
 * One definition for each kind of component. The topology, the start and stop order, the fault graph, metrics URLs,
 * certificates, the bundle and the upgrade order are derived from this table (docs/development/add-a-component.md).
 */
import {
  apiServerHost,
  apiServerPort,
  balancerUrl,
  etcdHost,
  etcdPort,
  etcdServerIdentity,
  hasOtherMachines,
  hollowNodesHost,
  kubeletPort,
  kubernetesServiceAddress,
  loopbackHost,
  nodeAddress,
  podFacingHost,
  proxyMetricsPort,
  storeMemberName,
  storeMembers,
  subnetReservationPort,
  workerName,
  workerNumbers,
} from "./addresses.ts";
import { maxControlPlanes } from "./limits.ts";
import { type PortName, portOf } from "./port_block.ts";
import { ownMachine } from "./roster.ts";
import { hasOwnPodNetwork } from "./runtimes.ts";
import { type ClusterSpec, isHub, isPortable } from "./spec.ts";

/** The component kinds, in start and listing order. */
export const componentKinds = [
  "store",
  "apiserver",
  "balancer",
  "controller-manager",
  "scheduler",
  "federation",
  "cloud",
  "kubelet",
  "proxy",
  "hollow-nodes",
  "machines",
  "registry",
  "etcd",
  "all-in-one",
] as const;
export type ComponentKind = typeof componentKinds[number];

/**
 * Components start in waves, because clients that start with their apiservers waste a third of their startup on failed
 * requests and then back off. `up` waits for neither the late wave nor standbys (`supervision.ts`).
 */
export const startupPhases = ["servers", "clients", "late"] as const;

/** @param number the instance's control plane, store member or worker number, or 0 for a singleton */
type Endpoint = (spec: ClusterSpec, number: number) => string;

export interface ComponentDefinition {
  /**
   * The unit that gets one instance of this component. `cluster` kinds run on the first machine. A joined worker runs
   * only `machine` and `worker` kinds. A `host` is a process that runs all the other components.
   */
  readonly per: "control plane" | "store member" | "worker" | "cluster" | "machine" | "host";
  /** Whether a cluster has this component. Default: always. */
  readonly isEnabled?: (spec: ClusterSpec) => boolean;
  /** The kinds that it connects to. `chaos` can break exactly these links. */
  readonly dials: readonly ComponentKind[];
  /** The serving address, absent for a pure client. `unix:` paths are relative to the data directory. */
  readonly address?: Endpoint;
  /** The address on which it serves its peers. */
  readonly peerAddress?: Endpoint;
  /** The scheme, host and port at which it serves `/metrics`. */
  readonly metricsOrigin?: Endpoint;
  /** The fixed ports that it needs by default. `doctor` reports any program that binds one on all addresses. */
  readonly ports?: readonly number[];
  /** The certificates to issue. They are issued even without an instance, so that scaling up can use them. */
  readonly certificates?: (spec: ClusterSpec) => readonly CertificateDefinition[];
  /** The Leases in kube-system by one of which its instances elect a leader. */
  readonly leases?: readonly string[];
  readonly wave: typeof startupPhases[number];
  /**
   * Servers stop after their clients, so that those can still release Leases and report status. On scale-down,
   * `rolling` servers stop one at a time, so that a client does not fail over to one that is also stopping. By default,
   * a component stops with the clients.
   */
  readonly shutdown?: "rolling" | "last";
  /**
   * `first` upgrades before all other kinds. `on request` needs `upgrade --all`, because the restart drops client
   * connections. The default is the order of {@linkcode componentKinds}.
   */
  readonly upgrade?: "first" | "on request";
  /** It is a Raft member: it can be removed from the store, must catch up after a restart, and must never pause. */
  readonly isRaftMember?: true;
  /** It renews its Node's Lease, so another process must do that while it restarts. */
  readonly renewsNodeLease?: true;
  /** `status` exits with 0 even when this component is not ready. */
  readonly isOptional?: true;
  /** Whether its instances start in a process that they share. `entry/shared.ts` must know the kind. Default: never. */
  readonly sharesProcess?: (spec: ClusterSpec) => boolean;
  /** It runs from the sources, and not from the bundle, because few clusters have it. */
  readonly isUnbundled?: true;
  /** Whether the process gets a larger young generation (`engine_flags.ts`). */
  readonly needsLargeHeap?: true;
  /** It writes many small files, for which the platform has a direct disk mode. */
  readonly isDiskDirect?: true;
}

/**
 * Three CAs, as in kubeadm. An `etcd-ca` certificate grants full access to the store, including Secrets. A
 * `front-proxy-ca` certificate may assert a request's user.
 */
export const certificateAuthorities = ["ca", "etcd-ca", "front-proxy-ca"] as const;

export interface CertificateDefinition {
  /** The file name under `pki/`, without its extension. */
  readonly file: string;
  readonly authority: typeof certificateAuthorities[number];
  readonly commonName: string;
  readonly organizations?: readonly string[];
  /** Subject alternative names: DNS names and IP addresses. */
  readonly names?: readonly string[];
  readonly usage: "client" | "server" | "both";
}

/** The metrics ports that Kubernetes's components and kubeadm's etcd use. */
const schedulerPort = 10259;
const controllerManagerPort = 10257;
const cloudPort = 10258;
export const storeMetricsPort = 2381;
/** These components have no Kubernetes counterpart. */
const gatewayMetricsPort = 2382;
export const balancerMetricsPort = 10260;
const registryMetricsPort = 10261;
const federationPort = 10262;

/** Schedulers without the profile `default-scheduler` elect by this Lease, and leave `kube-scheduler` to another program. */
export const ownSchedulerLease = "sauropod-scheduler";

const apiServerUrl = onControlPlane(apiServerPort, "apiServer");
const kubeletUrl: Endpoint = (spec, number) =>
  `https://${nodeAddress(spec, number - 1)}:${portOf(spec, kubeletPort, "kubelet", number)}`;
const hollowNodesUrl: Endpoint = (spec) =>
  `https://${hollowNodesHost(spec)}:${portOf(spec, kubeletPort, "hollowNodes")}`;

/** Each control plane has one address, as if it were a machine. */
function onControlPlane(port: number, name: PortName): Endpoint {
  return (spec, number) => `https://${apiServerHost(spec, number)}:${portOf(spec, port, name, number)}`;
}

function onStoreMember(scheme: "http" | "https", port: number, name: PortName): Endpoint {
  return (spec, number) => `${scheme}://${etcdHost(spec, number)}:${portOf(spec, port, name, number)}`;
}

function onMachine(port: number, name: PortName): Endpoint {
  return (spec) => `http://${loopbackHost(spec, 0, 1)}:${portOf(spec, port, name)}`;
}

/** Returns the control-plane addresses, or with a roster all possible ones, as each may reach any apiserver. */
function controlPlaneHosts(spec: ClusterSpec): string[] {
  const length = spec.roster === undefined ? spec.controlPlanes : maxControlPlanes;
  const hosts = Array.from({ length }, (_, i) => apiServerHost(spec, i));
  return [...new Set([...hosts, ...hosts.map((host) => podFacingHost(spec, host))])];
}

function client(file: string, commonName: string, ...organizations: string[]): CertificateDefinition {
  return { file, authority: "ca", commonName, organizations, usage: "client" };
}

function serving(certificate: CertificateDefinition, ...names: string[]): CertificateDefinition {
  return { ...certificate, names, usage: "both" };
}

export const components: Readonly<Record<ComponentKind, ComponentDefinition>> = {
  store: {
    per: "store member",
    dials: ["store"],
    address: (_, number) => `unix:run/store-${number}.sock`,
    peerAddress: (_, number) => `unix:run/store-${number}.peer.sock`,
    metricsOrigin: onStoreMember("http", storeMetricsPort, "storeMetrics"),
    ports: [storeMetricsPort],
    certificates: memberCertificates,
    wave: "servers",
    shutdown: "last",
    upgrade: "first",
    isRaftMember: true,
  },
  apiserver: {
    per: "control plane",
    dials: ["store", "kubelet", "hollow-nodes"],
    address: apiServerUrl,
    metricsOrigin: apiServerUrl,
    ports: [apiServerPort],
    certificates: (spec) => [
      { file: "apiserver", authority: "ca", commonName: "kube-apiserver", names: apiNames(spec), usage: "server" },
      client("apiserver-kubelet-client", "kube-apiserver", "system:masters"),
      client("admin", "kubernetes-admin", "system:masters"),
      { ...client("front-proxy-client", "front-proxy-client"), authority: "front-proxy-ca" },
    ],
    wave: "servers",
    shutdown: "rolling",
    needsLargeHeap: true,
  },
  balancer: {
    per: "machine",
    dials: ["apiserver"],
    address: balancerUrl,
    metricsOrigin: onMachine(balancerMetricsPort, "balancerMetrics"),
    ports: [balancerMetricsPort],
    wave: "servers",
    upgrade: "on request",
  },
  "controller-manager": {
    per: "control plane",
    dials: ["apiserver"],
    metricsOrigin: onControlPlane(controllerManagerPort, "controllerManager"),
    ports: [controllerManagerPort],
    certificates: (spec) => [
      serving(client("controller-manager", "system:kube-controller-manager"), ...controlPlaneHosts(spec)),
    ],
    leases: ["kube-controller-manager"],
    wave: "clients",
  },
  scheduler: {
    per: "control plane",
    isEnabled: (spec) => !isHub(spec) && spec.scheduler !== "none",
    dials: ["apiserver"],
    metricsOrigin: onControlPlane(schedulerPort, "scheduler"),
    ports: [schedulerPort],
    certificates: (spec) => [serving(client("scheduler", "system:kube-scheduler"), ...controlPlaneHosts(spec))],
    leases: ["kube-scheduler", ownSchedulerLease],
    wave: "clients",
  },
  federation: {
    per: "control plane",
    isEnabled: isHub,
    dials: ["apiserver"],
    metricsOrigin: onControlPlane(federationPort, "federation"),
    // Federation needs system:masters, because it reads objects of every kind and the members' credentials.
    certificates: (spec) =>
      isHub(spec)
        ? [serving(client("federation", "system:federation", "system:masters"), ...controlPlaneHosts(spec))]
        : [],
    leases: ["federation"],
    wave: "clients",
    isUnbundled: true,
  },
  cloud: {
    per: "cluster",
    isEnabled: (spec) => spec.cloud !== undefined,
    dials: ["apiserver"],
    metricsOrigin: onControlPlane(cloudPort, "cloud"),
    wave: "clients",
    isUnbundled: true,
  },
  kubelet: {
    per: "worker",
    dials: ["apiserver"],
    address: kubeletUrl,
    metricsOrigin: kubeletUrl,
    ports: [kubeletPort],
    certificates: (spec) =>
      // A joined machine requests its kubelet certificates from the cluster instead.
      (spec.joined === undefined ? workerNumbers(spec) : []).map((number) => {
        const node = workerName(spec, number);
        return serving(client(node, `system:node:${node}`, "system:nodes"), nodeAddress(spec, number - 1), node);
      }),
    wave: "clients",
    renewsNodeLease: true,
    isDiskDirect: true,
  },
  proxy: {
    per: "worker",
    // A proxy listens at each Service's own address.
    isEnabled: (spec) => !isPortable(spec),
    dials: ["apiserver"],
    metricsOrigin: (spec, number) => `http://${nodeAddress(spec, number - 1)}:${proxyMetricsPort}`,
    ports: [proxyMetricsPort],
    certificates: () => [client("proxy", "system:kube-proxy")],
    // A proxy that copies the Services' bytes itself needs a thread of its own.
    sharesProcess: (spec) => spec.proxyMode === "nft" && hasOwnPodNetwork(spec),
    wave: "clients",
  },
  "hollow-nodes": {
    per: "cluster",
    isEnabled: (spec) => spec.hollowNodes > 0,
    dials: ["apiserver"],
    address: hollowNodesUrl,
    metricsOrigin: hollowNodesUrl,
    certificates: (spec) =>
      spec.hollowNodes === 0
        ? []
        : [serving(client("hollow-nodes", "system:hollow-nodes", "sauropod:hollow-nodes"), hollowNodesHost(spec))],
    wave: "clients",
    needsLargeHeap: true,
  },
  machines: {
    per: "machine",
    isEnabled: hasOtherMachines,
    dials: ["apiserver"],
    wave: "clients",
    isUnbundled: true,
  },
  registry: {
    per: "cluster",
    isEnabled: (spec) => spec.registryPort !== undefined,
    dials: [],
    address: (spec) => `http://127.0.0.1:${spec.registryPort}`,
    metricsOrigin: onMachine(registryMetricsPort, "registryMetrics"),
    wave: "late",
    isUnbundled: true,
  },
  etcd: {
    per: "store member",
    dials: ["store"],
    address: onStoreMember("https", etcdPort, "etcd"),
    metricsOrigin: onStoreMember("http", gatewayMetricsPort, "gatewayMetrics"),
    ports: [etcdPort, gatewayMetricsPort],
    certificates: etcdCertificates,
    wave: "late",
    isOptional: true,
    sharesProcess: () => true,
  },
  // All-in-one components talk to each other inside one process, so there is no link to break.
  "all-in-one": { per: "host", dials: [], address: balancerUrl, wave: "clients", needsLargeHeap: true },
};

export function apiNames(spec: ClusterSpec): string[] {
  return [
    "localhost",
    "127.0.0.1",
    kubernetesServiceAddress(spec),
    "kubernetes",
    "kubernetes.default",
    "kubernetes.default.svc",
    "kubernetes.default.svc.cluster.local",
    ...controlPlaneHosts(spec),
    ...(spec.listen === undefined ? [] : [spec.listen]),
    ...spec.tlsSan ?? [],
    ...(spec.virtualIp === undefined ? [] : [spec.virtualIp]),
  ];
}

/** Members on different machines authenticate each other by common name. */
function memberCertificates(spec: ClusterSpec): CertificateDefinition[] {
  const own = ownMachine(spec);
  return own?.members.map(({ number }) => storeMemberName(number))
    .map((name) => ({ ...serving(client(name, name), own.address), authority: "etcd-ca" })) ?? [];
}

function etcdCertificates(spec: ClusterSpec): CertificateDefinition[] {
  const gateways = Map.groupBy(storeMembers(spec), (number) => etcdServerIdentity(spec, number));
  const servers = [...gateways].map(([file, numbers]) =>
    serving(client(file, "etcd"), "localhost", ...numbers.map((number) => etcdHost(spec, number)))
  );
  return [client("etcd-client", "root"), ...servers].map((each) => ({ ...each, authority: "etcd-ca" }));
}

/** Returns the definition of a kind that a supervisor reports, or `{}` for a kind unknown to this version. */
export function definitionOf({ kind }: { readonly kind: string }): Partial<ComponentDefinition> {
  return Object.hasOwn(components, kind) ? components[kind as ComponentKind] : {};
}

/** The name of the module in `cluster/entry/` that starts a kind, without its extension. */
export function entryModuleName(kind: ComponentKind): string {
  return kind.replaceAll("-", "_");
}

/** The ports that no other program may bind on all addresses. The API's is first, as the most informative conflict. */
export const reservedPorts: readonly number[] = [
  ...new Set([apiServerPort, ...componentKinds.flatMap((kind) => components[kind].ports ?? []), subnetReservationPort]),
];

/** The kinds whose instances elect a leader. */
export const electedKinds: readonly ComponentKind[] = componentKinds.filter((kind) => components[kind].leases);

/** Whether this is the name of an instance of a numbered kind, on any machine. */
export function isInstanceName(kind: ComponentKind, name: string): boolean {
  return name.replace(/\d+$/, "N") === `${kind}-N`;
}

export function certificatesOf(spec: ClusterSpec): CertificateDefinition[] {
  return componentKinds.flatMap((kind) => components[kind].certificates?.(spec) ?? []);
}
