import {
  type Flag,
  maxControlPlanes,
  maxHollowNodes,
  maxWorkers,
  type ParsedValue,
  type StoredOptions,
  workerRuntimes,
} from "../model/mod.ts";
import { defaultKubernetesVersion } from "../../api/versions/mod.ts";
import { parsePortNumber, parseWholeNumber, trimSpaceAndQuotes } from "../../base/values/mod.ts";
import {
  parseControllerList,
  parseCpuMillis,
  parseFeatureGates,
  parseHostNames,
  parseMemoryBytes,
  path,
} from "./value_types.ts";
import { parseKubernetesVersion, versionRangeText } from "./kubernetes_version.ts";

/**
 * The options of a new cluster. One entry here is a flag of `up`, its environment variable, a field of configuration files
 * and of their schema, and an option of `Cluster.up`. With `isStored` it is also a field of {@linkcode StoredOptions}.
 */
export const clusterOptions = {
  kubernetesVersion: {
    value: "<version>",
    help: `version of Kubernetes, ${versionRangeText}, or a node image whose tag names one (docs/versions.md)`,
    parse: parseKubernetesVersion,
    defaultText: defaultKubernetesVersion,
  },
  controlPlanes: {
    value: "<n>",
    help: "number of control planes (odd), each with a store member, apiserver, controller manager and scheduler",
    parse: parseWholeNumber,
    max: maxControlPlanes,
    defaultText: "3; with --all-in-one 1",
  },
  allInOne: { help: "run all components in one process, which uses less memory", isStored: true },
  workers: {
    value: "<n>",
    help: "number of worker nodes, each with a kubelet and a proxy",
    parse: parseWholeNumber,
    max: maxWorkers,
    default: 3,
  },
  maxWorkers: {
    value: "<n>",
    help: "autoscale up to this many workers: add them for Pending pods, remove idle ones",
    parse: parseWholeNumber,
    max: maxWorkers,
  },
  minWorkers: {
    value: "<n>",
    help: "minimum number of workers when autoscaling with --max-workers",
    parse: parseWholeNumber,
    max: maxWorkers,
    defaultText: "1",
  },
  cloud: {
    value: "<name>",
    help: "simulate a cloud provider of this name: nodes get provider IDs and three zones",
    parse: trimSpaceAndQuotes,
  },
  allocateNodeCidrs: { help: "allocate a podCIDR to Nodes that you create yourself", isStored: true },
  runtime: {
    value: "<runtime>",
    help: "container runtime of the workers",
    choices: ["auto", ...workerRuntimes],
    default: "auto",
  },
  criSocket: {
    value: "<path>",
    help: "socket of containerd or CRI-O, for --runtime cri (default: the standard paths)",
    parse: path,
  },
  cniConfDir: {
    value: "<directory>",
    help: "connect pods with CNI plug-ins, configured by the first file in this directory, e.g. /etc/cni/net.d",
    parse: path,
  },
  cniBinDir: {
    value: "<directory>",
    help: "directory of the CNI plug-in binaries (default: the standard paths)",
    parse: path,
  },
  podCidr: {
    value: "<range>",
    help: "/16 range for node and pod IPs, such as 10.244.0.0/16 (default: one that this machine does not route)",
    parse: trimSpaceAndQuotes,
  },
  serviceCidr: {
    value: "<range>",
    help: "range for Service IPs, such as 10.96.0.0/16 (default: the last /20 of the pod range)",
    parse: trimSpaceAndQuotes,
  },
  isolateNodes: {
    help: "give each worker its own network namespace for hostNetwork, and its own root for hostPath",
    isStored: true,
  },
  nodeCpus: {
    value: "<cpus>",
    help: "CPUs of each worker, such as 2 or 500m: its capacity, and the limit of its pods together",
    parse: parseCpuMillis,
    defaultText: "the machine's",
    isStored: true,
  },
  nodeMemory: {
    value: "<size>",
    help: "memory of each worker, such as 2Gi: its capacity, and the limit of its pods together",
    parse: parseMemoryBytes,
    defaultText: "the machine's",
    isStored: true,
  },
  hollowNodes: {
    value: "<n>",
    help: "number of simulated (hollow) nodes",
    parse: parseWholeNumber,
    max: maxHollowNodes,
    default: 0,
  },
  timers: {
    value: "<profile>",
    help: "timer profile for elections, heartbeats and evictions (docs/timers.md)",
    choices: ["fast", "network", "upstream"],
    default: "fast",
  },
  port: { value: "<port>", help: "port of the API on 127.0.0.1 (default: a free port)", parse: parsePortNumber },
  listen: {
    value: "<address>",
    help: "also serve the API on this address of the host, so that other machines can join",
    parse: trimSpaceAndQuotes,
    isStored: true,
  },
  tlsSan: {
    value: "<names>",
    help: "comma-separated DNS names and IPv4 addresses to add to the API's certificate, e.g. of a load balancer",
    parse: parseHostNames,
    isStored: true,
  },
  virtualIp: {
    value: "<address>",
    help: "also serve the API on this unused address of --listen's subnet, which moves between control-plane machines",
    parse: trimSpaceAndQuotes,
    isStored: true,
  },
  registry: {
    value: "<port>",
    help: "run an image registry on this port; pods can run what you push to localhost:<port>",
    parse: parsePortNumber,
  },
  leaseCheckpoints: {
    help: "preserve the remaining TTL of the store's long leases across leader changes",
    isStored: true,
  },
  controllers: {
    value: "<names>",
    help: "controllers to run, as for kube-controller-manager: '*' is all, NAME enables one and -NAME disables it",
    parse: parseControllerList,
    isStored: true,
  },
  featureGates: {
    value: "<names>",
    help: "comma-separated feature gates of that version: NAME enables one and NAME=false disables it",
    parse: parseFeatureGates,
  },
  traceSampling: {
    value: "<n>",
    help: "requests per million to trace; spans go to logs/traces-COMPONENT.jsonl (OTLP)",
    parse: parseWholeNumber,
    max: 1_000_000,
  },
  evictionHard: {
    value: "<thresholds>",
    help: "hard eviction thresholds, e.g. memory.available<500Mi,nodefs.available<5%; 0% disables one",
    isStored: true,
  },
} as const satisfies Record<string, Flag & { readonly isStored?: true }>;

type Options = typeof clusterOptions;
type ValueOf<Option> = Option extends { value: string } ? Readonly<ParsedValue<Option>> : boolean;

export type OptionValues = { readonly [Name in keyof Options]?: ValueOf<Options[Name]> | undefined };

/** Returns the options that the spec stores verbatim, omitting switches that are off. */
export function storedOptions(values: OptionValues): StoredOptions {
  const stored = new Set(
    Object.entries(clusterOptions).filter(([, option]) => "isStored" in option).map(([name]) => name),
  );
  return Object.fromEntries(
    Object.entries(values).filter(([name, value]) => stored.has(name) && value !== undefined && value !== false),
  );
}
