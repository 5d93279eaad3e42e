/** Derives the clusters of `soak:pairs` from the table of options. */
import { defaultKubernetesVersion, kubernetesVersions } from "../../api/versions/mod.ts";
import { kebabCase } from "../../base/values/mod.ts";
import type { Flag } from "../../cluster/model/mod.ts";
import { checkRequest } from "../../cluster/operations/lifecycle/mod.ts";
import { clusterOptions, valueTypes } from "../../cluster/options/mod.ts";
import { readClusterOptions } from "../../cluster/request/cluster_options.ts";
import { CliError } from "../../cluster/system/mod.ts";
import { coveringRows, type Factors, type Row } from "./covering.ts";

/** The text of a flag, true for a switch, or undefined if the flag is not given. */
export type Value = string | true | undefined;
export type ClusterRow = Row<Value>;

export const etcdAddress = "127.0.0.1:23790";

/** The files that options name, which each life writes into its home. */
export const optionFiles: Readonly<Record<string, string>> = {
  "encrypt-all.yaml": JSON.stringify({
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "EncryptionConfiguration",
    resources: [{
      resources: ["*.*"],
      providers: [{ aesgcm: { keys: [{ name: "k", secret: btoa("k".repeat(32)) }] } }],
    }],
  }),
  "audit.yaml": JSON.stringify({
    apiVersion: "audit.k8s.io/v1",
    kind: "Policy",
    rules: [{ level: "Metadata", resources: [{ group: "", resources: ["secrets"] }] }],
  }),
  "tokens.csv": 'the-token,tester,1,"system:masters"\n',
  "scheduler.yaml": JSON.stringify({
    apiVersion: "kubescheduler.config.k8s.io/v1",
    kind: "KubeSchedulerConfiguration",
    profiles: [{ schedulerName: "default-scheduler" }, { schedulerName: "second" }],
  }),
};

/** An option that is not listed joins by itself, with its choices, or off and on, or with an example of its type. */
const chosenValues: { readonly [Name in keyof typeof clusterOptions]?: readonly Value[] } = {
  kubernetesVersion: [defaultKubernetesVersion, kubernetesVersions[0], kubernetesVersions.at(-1)],
  controlPlanes: ["1", "3"],
  workers: ["1"],
  runtime: ["container", "process", "hollow"],
  proxyMode: ["userspace", "nft"],
  nodePods: [undefined, "60"],
  nodeResources: [undefined, "example.com/gpu=2"],
  cloud: [undefined, "demo"],
  timerOverrides: [undefined, "podEviction=10m"],
  clientRateLimits: [undefined, "upstream"],
  podCidr: [undefined, "10.244.0.0/16"],
  serviceCidr: [undefined, "10.96.0.0/16"],
  tlsSan: [undefined, "api.example.test"],
  registry: [undefined, "25000"],
  controllers: [undefined, "*,-ttl"],
  featureGates: [undefined, "MaxUnavailableStatefulSet"],
  evictionHard: [undefined, "memory.available<50Mi"],
  addons: [undefined, "snapshots", "metrics"],
  store: [undefined, `etcd://${etcdAddress}`],
  autoCompactionRetention: [undefined, "10s"],
  encryptionProviderConfig: [undefined, "encrypt-all.yaml"],
  auditPolicy: [undefined, "audit.yaml"],
  tokenAuthFile: [undefined, "tokens.csv"],
  schedulerConfig: [undefined, "scheduler.yaml"],
  enableAdmissionPlugins: [undefined, "NamespaceExists"],
  disableAdmissionPlugins: [undefined, "LimitRanger"],
  quotaBackendBytes: [undefined, "64Mi"],
  corruptCheckTime: [undefined, "2s"],
};

/** The options that stay out. Those that need another option stay out with it. */
const leftOut: readonly (keyof typeof clusterOptions)[] = [
  // These need a program, a server or a network besides the cluster.
  "criSocket",
  "cniConfDir",
  "storeCacert",
  "storeCert",
  "storeKey",
  "listen",
  "virtualIp",
  "authenticationConfig",
  "oidcIssuerUrl",
  "authenticationTokenWebhookConfigFile",
  // The autoscaler would undo the life's changes of nodes.
  "maxWorkers",
  // Without a scheduler, the life's workload would never run.
  "scheduler",
  // These only change how another value is chosen or read.
  "port",
  "autoCompactionMode",
];

function valuesOf(name: string, { value, choices, parse, max }: Flag): readonly Value[] {
  if (value === undefined) return [undefined, true];
  if (choices !== undefined) return choices;
  const [example] = max === undefined ? [valueTypes.get(parse)?.schema.examples].flat() : [2];
  if (example === undefined) {
    throw new Error(`Give ${name} its values, or a reason to stay out, in tests/pairs/rows.ts`);
  }
  return [undefined, String(example)];
}

export function clusterFactors(
  options: Readonly<Record<string, Flag & { needs?: string }>> = clusterOptions,
): Factors<Value> {
  const chosen = new Map(Object.entries(chosenValues));
  const factors = Object.entries(options)
    .filter(([name, { needs }]) => !leftOut.some((each) => each === name || each === needs))
    .map(([name, flag]) => [name, chosen.get(name) ?? valuesOf(name, flag)]);
  return { rootless: [undefined, true], ...Object.fromEntries(factors) };
}

/** Asks the product, so that a new option brings its constraints along. */
export async function isValidRow({ rootless: _, schedulerConfig: __, ...row }: ClusterRow): Promise<boolean> {
  if (row.encryptSecrets && row.encryptionProviderConfig) return false;
  const options = Object.entries(row).map(([name, value]) => {
    const { parse }: Flag = Object(clusterOptions)[name];
    return [
      name,
      typeof value === "string" && valueTypes.get(parse)?.schema.type === "array" ? value.split(",") : value,
    ];
  });
  try {
    await checkRequest((await readClusterOptions(Object.fromEntries(options), "pairs")).request);
    return true;
  } catch (error) {
    if (error instanceof CliError) return false;
    throw error;
  }
}

/** A cluster with an external store has no backup, so its life counts only for the pairs with that store. */
export function testsPair(row: ClusterRow, first: string, second: string): boolean {
  return row.store === undefined || first === "store" || second === "store";
}

export function clusterRows(seed: number): Promise<ClusterRow[]> {
  return coveringRows(clusterFactors(), { isValid: isValidRow, tests: testsPair }, seed);
}

/** Returns the flags of `up`. @param directory holds {@linkcode optionFiles} */
export function flagsOf({ rootless: _, ...row }: ClusterRow, directory = "."): string[] {
  return Object.entries(row).flatMap(([name, value]) => {
    if (typeof value !== "string") return value ? [`--${kebabCase(name)}`] : [];
    return [`--${kebabCase(name)}=${value in optionFiles ? `${directory}/${value}` : value}`];
  });
}
