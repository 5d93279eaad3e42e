import {
  addOns,
  type Flag,
  maxControlPlanes,
  maxHollowNodes,
  maxWorkers,
  maxZones,
  type ParsedValue,
  type StoredOptions,
  storedOptionScopes,
  timerProblem,
  timersOf,
  workerRuntimes,
} from "../model/mod.ts";
import { defaultKubernetesVersion } from "../../api/versions/mod.ts";
import {
  kebabCase,
  parseNameList,
  parsePortNumber,
  parseWholeNumber,
  trimSpaceAndQuotes,
} from "../../base/values/mod.ts";
import { usageError } from "../system/portable.ts";
import {
  duration,
  parseAddOnNames,
  parseClientRateLimits,
  parseControllerList,
  parseCpuMillis,
  parseFeatureGates,
  parseHostNames,
  parseMemoryBytes,
  parseNodeResources,
  parsePodCount,
  parseTimerOverrides,
  path,
} from "./value_types.ts";
import type { OptionValues, StoreOptionName } from "./option_values.ts";
import { parseKubernetesVersion, versionRangeText } from "./kubernetes_version.ts";

export interface Option extends Flag {
  /** The option without which this one is refused. */
  readonly needs?: string;
}

/** The options of the built-in store, under etcd's names. */
export const storeOptions = {
  autoCompactionMode: {
    value: "<mode>",
    help: "compaction mode of the store: periodic (the default, as in etcd) or revision",
  },
  autoCompactionRetention: {
    value: "<n>",
    help:
      "history that the store keeps: hours or a duration such as 30m, or a count in revision mode, as far as the quota allows; 0 keeps all (default: 100000 revisions)",
  },
  quotaBackendBytes: {
    value: "<n>",
    help: "store size in bytes above which writes are refused; 0 for 2 GiB, negative for no quota",
  },
  corruptCheckTime: {
    value: "<duration>",
    help: "interval between corruption checks of the store's members, such as 1m; 0 disables them (default: 10s)",
  },
} as const satisfies Record<string, Option>;

/** The options of the apiservers. Their files are copied into the cluster's `config/`, and read from there. */
const apiServerOptions = {
  encryptSecrets: { help: "encrypt Secrets at rest with AES-GCM and a generated key" },
  encryptionProviderConfig: {
    value: "<file>",
    help: "EncryptionConfiguration file for encryption at rest",
    parse: path,
  },
  auditPolicy: {
    value: "<file>",
    help: "audit Policy file; logs go to logs/audit-apiserver-N.log in the cluster's directory",
    parse: path,
  },
  authenticationConfig: {
    value: "<file>",
    help: "AuthenticationConfiguration file: JWT issuers and anonymous access",
    parse: path,
  },
  oidcIssuerUrl: { value: "<url>", help: "URL of the OIDC issuer" },
  oidcClientId: {
    value: "<id>",
    help: "OIDC client ID, which tokens must have as their audience",
    needs: "oidcIssuerUrl",
  },
  oidcCaFile: { value: "<file>", help: "CA certificate of the OIDC issuer", parse: path, needs: "oidcIssuerUrl" },
  oidcUsernameClaim: {
    value: "<claim>",
    help: "OIDC claim to use as the user name (default: sub)",
    needs: "oidcIssuerUrl",
  },
  oidcUsernamePrefix: {
    value: "<prefix>",
    help: "prefix for OIDC user names; - for none (default: the issuer URL and #)",
    needs: "oidcIssuerUrl",
  },
  oidcGroupsClaim: {
    value: "<claim>",
    help: "OIDC claim to use as the user's groups (default: none)",
    needs: "oidcIssuerUrl",
  },
  oidcGroupsPrefix: { value: "<prefix>", help: "prefix for OIDC group names", needs: "oidcIssuerUrl" },
  tokenAuthFile: {
    value: "<file>",
    help: 'static token file for testing, with lines of token,user,uid,"groups"',
    parse: path,
  },
  authenticationTokenWebhookConfigFile: {
    value: "<file>",
    help: "kubeconfig of the webhook that handles TokenReviews",
    parse: path,
  },
  enableAdmissionPlugins: {
    value: "<names>",
    help: "comma-separated admission plug-ins to enable besides the defaults, such as AlwaysPullImages",
    parse: parseNameList,
  },
  disableAdmissionPlugins: {
    value: "<names>",
    help: "comma-separated admission plug-ins to disable",
    parse: parseNameList,
  },
  eventTtl: { value: "<duration>", help: "how long Events are kept (default: 1h)", parse: duration },
} as const satisfies Record<string, Option>;

/**
 * The options of a new cluster. One entry here is a flag of `up`, its environment variable, a field of configuration files
 * and of their schema, an option of `Cluster.up`, and a field of `UpRequest`. One that {@linkcode StoredOptions} lists is
 * also copied into `cluster.json`, and checked when that is read.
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
  allInOne: { help: "run all components in one process, which uses less memory" },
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
    needs: "maxWorkers",
  },
  zones: {
    value: "<n>",
    help: "number of zones, named zone-a, zone-b and so on, over which nodes and control planes are spread evenly",
    parse: parseWholeNumber,
    max: maxZones,
  },
  cloud: {
    value: "<name>",
    help: "simulate a cloud provider of this name: nodes get provider IDs and three zones",
    parse: trimSpaceAndQuotes,
  },
  allocateNodeCidrs: { help: "allocate a podCIDR to Nodes that you create yourself" },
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
    needs: "cniConfDir",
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
  },
  nodeCpus: {
    value: "<cpus>",
    help:
      "CPUs of each worker, such as 2 or 500m, which its pods share; with --workers 0 it applies to simulated nodes",
    parse: parseCpuMillis,
    defaultText: "the machine's; 32 for --hollow-nodes",
  },
  nodeMemory: {
    value: "<size>",
    help: "memory of each worker, such as 2Gi, which its pods share; with --workers 0 it applies to simulated nodes",
    parse: parseMemoryBytes,
    defaultText: "the machine's; 256Gi for --hollow-nodes",
  },
  nodePods: { value: "<n>", help: "maximum number of pods on each node", parse: parsePodCount, defaultText: "110" },
  nodeResources: {
    value: "<resources>",
    help: "comma-separated extended resources that each node advertises, e.g. nvidia.com/gpu=8",
    parse: parseNodeResources,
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
  timerOverrides: {
    value: "<timers>",
    help: "comma-separated timers that differ from the profile's, e.g. nodeMonitorGrace=20s,podEviction=1m",
    parse: parseTimerOverrides,
  },
  clientRateLimits: {
    value: "<limits>",
    help:
      "request rates of the scheduler and of each controller: none, upstream, or e.g. schedulerQps=50,controllerBurst=30",
    parse: parseClientRateLimits,
    defaultText: "none",
  },
  port: { value: "<port>", help: "port of the API on 127.0.0.1 (default: a free port)", parse: parsePortNumber },
  listen: {
    value: "<address>",
    help: "also serve the API on this address of the host, so that other machines can join",
    parse: trimSpaceAndQuotes,
  },
  tlsSan: {
    value: "<names>",
    help: "comma-separated DNS names and IPv4 addresses to add to the API's certificate, e.g. of a load balancer",
    parse: parseHostNames,
  },
  virtualIp: {
    value: "<address>",
    help: "also serve the API on this unused address of --listen's subnet, which moves between control-plane machines",
    parse: trimSpaceAndQuotes,
  },
  registry: {
    value: "<port>",
    help: "run an image registry on this port; pods can run what you push to localhost:<port>",
    parse: parsePortNumber,
  },
  leaseCheckpoints: {
    help: "preserve the remaining TTL of the store's long leases across leader changes",
  },
  controllers: {
    value: "<names>",
    help: "controllers to run, as for kube-controller-manager: '*' is all, NAME enables one and -NAME disables it",
    parse: parseControllerList,
  },
  featureGates: {
    value: "<names>",
    help: "comma-separated feature gates: NAME enables one and NAME=false disables it",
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
  },
  addons: {
    value: "<names>",
    help: `comma-separated add-ons to enable besides the defaults: ${addOns.join(", ")}; none disables the defaults`,
    parse: parseAddOnNames,
    defaultText: "storage, and dns with --runtime container",
  },
  proxyMode: {
    value: "<mode>",
    help: "how Service traffic is forwarded: by nftables in the kernel, or by a userspace proxy",
    choices: ["auto", "nft", "userspace"],
    default: "auto",
  },

  store: { value: "<url>", help: "use an external etcd instead of the built-in store: etcd://host:port,host:port" },
  storeCacert: {
    value: "<file>",
    help: "CA certificate of the external etcd; enables TLS",
    parse: path,
    needs: "store",
  },
  storeCert: { value: "<file>", help: "client certificate for the external etcd", parse: path, needs: "store" },
  storeKey: {
    value: "<file>",
    help: "private key of the client certificate for the external etcd",
    parse: path,
    needs: "store",
  },
  ...storeOptions,
  ...apiServerOptions,
  scheduler: {
    value: "<scheduler>",
    help: "none runs no scheduler, so that pods stay Pending until you start your own",
    choices: ["built-in", "none"],
    defaultText: "built-in",
  },
  schedulerConfig: {
    value: "<file>",
    help: "KubeSchedulerConfiguration file with profiles, weights and plug-in arguments",
    parse: path,
  },
} as const satisfies Record<string, Option>;

type Options = typeof clusterOptions;
type ValueOf<Option> = Option extends { value: string } ? Readonly<ParsedValue<Option>> : boolean;

type ParsedValues = { readonly [Name in keyof Options]: ValueOf<Options[Name]> | undefined };
type WrittenValues = { readonly [Name in keyof OptionValues & string]: OptionValues[Name] };
type Agrees<Value extends Other, Other> = Value;

/** These fail to compile if an option is missing from {@linkcode OptionValues}, or has another type there. */
type _AreAllWritten = Agrees<WrittenValues, ParsedValues>;
type _AreAllParsed = Agrees<ParsedValues, WrittenValues>;

export type { OptionValues };

// The casts are safe, because nothing adds keys to these constants.
export const storeOptionNames: readonly StoreOptionName[] = Object.keys(storeOptions) as (keyof typeof storeOptions)[];
export const apiServerOptionNames = Object.keys(apiServerOptions) as (keyof typeof apiServerOptions)[];

/** Returns the options that the spec stores verbatim, omitting switches that are off. */
export function storedOptions(values: OptionValues): StoredOptions {
  return Object.fromEntries(
    Object.entries(values).filter(([name, value]) =>
      name in storedOptionScopes && value !== undefined && value !== false
    ),
  );
}

/** Refuses an option that would have no effect, because the one that it needs is missing. @throws CliError */
export function checkDependencies(values: OptionValues): void {
  const given = new Set(Object.entries(values).flatMap(([name, value]) => value === undefined ? [] : [name]));
  for (const [name, { needs }] of Object.entries<Option>(clusterOptions)) {
    if (needs === undefined || !given.has(name) || given.has(needs)) continue;
    throw usageError(`--${kebabCase(name)} goes with --${kebabCase(needs)}`);
  }
}

/** Refuses what only the built-in scheduler can do, if the cluster has none. @throws CliError */
export function requireScheduler({ scheduler }: Pick<OptionValues, "scheduler">): void {
  if (scheduler !== "none") return;
  throw usageError("This needs the built-in scheduler, which a cluster with --scheduler none does not run");
}

/** Refuses a configuration for a scheduler that would not run. @throws CliError */
export function checkScheduler(
  { scheduler, schedulerProfiles }: Pick<OptionValues, "scheduler"> & { readonly schedulerProfiles?: unknown },
): void {
  if (scheduler !== "none" || schedulerProfiles === undefined) return;
  throw usageError("--scheduler-config configures the built-in scheduler, so it does not go with --scheduler none");
}

/** Refuses timers and zones that contradict each other or another option. @throws CliError */
export function checkTimersAndZones(
  { timers = "fast", timerOverrides = [], zones, cloud, maxWorkers }: OptionValues,
): void {
  const problem = timerProblem(timersOf(timers), timerOverrides);
  if (problem !== null) {
    throw usageError(`Invalid timers: ${problem}`, { hint: "docs/timers.md has each profile's values" });
  }
  if (zones === 0) throw usageError(`Invalid --zones 0: must be from 1 to ${maxZones}`);
  if (zones !== undefined && (cloud ?? maxWorkers) !== undefined) {
    throw usageError("--zones does not go with --cloud or --max-workers, whose cloud provider has zones of its own");
  }
}
