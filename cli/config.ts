import { gatesInForce } from "../api/feature_gates.ts";
import { defaultKubernetesVersion, featuresOf, type VersionSettings } from "../api/versions/mod.ts";
import {
  configJsonSchema,
  effectiveValues,
  readConfiguration,
  renderConfigView,
} from "../cluster/compat/config/mod.ts";
import {
  clusterCidr,
  type ClusterExtras,
  type ClusterSpec,
  type Configuration,
  type ConfigurationRecord,
  decodeRecord,
  emptyRecord,
  encodeRecord,
  type Flags,
  type FlagSources,
  hasPodNetwork,
  noExtras,
  resizeNodeList,
  type ResolvedSettings,
  resolveSettings,
  serviceCidr,
  workerNumbers,
} from "../cluster/model/mod.ts";
import { clusterPaths, dataDirectory, requireSpec } from "../cluster/directory/mod.ts";
import {
  CliError,
  readBounded,
  readTextIfPresent,
  readUserBytes,
  usageError,
  writeTextAtomic,
} from "../cluster/system/mod.ts";
import { withAbsoluteMounts } from "../cluster/host/runtime/mod.ts";
import type { UpRequest } from "../cluster/operations/lifecycle/mod.ts";
import { print, printNote } from "./output.ts";
import { nearestVersion, type OptionValues, resolveVersionSettings } from "../cluster/options/mod.ts";

/** Implements `cluster up -f` and `cluster config`, which resolve the settings and track the source of each. */

/** Maps the flags of `up` that can be set per node to their node options. */
const nodeFlags = { nodeCpus: "cpuMillis", nodeMemory: "memoryBytes", evictionHard: "evictionHard" };

export async function resolveConfiguration(
  fields: Flags,
  given: Readonly<Record<string, unknown>>,
  sources: FlagSources,
  file: string | undefined,
): Promise<ConfigurationRecord & Pick<UpRequest, "optionalRanges">> {
  const configuration = file === undefined ? null : await readFile(file, fields);
  for (const line of configuration?.notes ?? []) printNote(`${displayName(file)}, ${line}`);
  const resolved = resolveSettings(fields, given, sources, configuration && { file: displayName(file), configuration });
  const { nodes, ports, images, manifests } = configuration ?? noExtras;
  const optionalRanges = (["podCidr", "serviceCidr"] as const).filter((name) =>
    configuration?.areRangesOptional && !sources.has(name)
  );
  // Flags and environment variables override the file, including its per-node settings.
  const overridden = Object.entries(nodeFlags).flatMap(([flag, option]) => sources.has(flag) ? [option] : []);
  const aligned = resizeNodeList(nodes, countsOf(resolved)).map(({ options, ...node }) => {
    const kept = Object.entries(withAbsoluteMounts(options ?? {})).filter(([name]) => !overridden.includes(name));
    return kept.length === 0 ? node : { ...node, options: Object.fromEntries(kept) };
  });
  return {
    ...configuration === null || sources.has("featureGates")
      ? resolved
      : withValidGates(resolved, configuration, displayName(file)),
    extras: { nodes: aligned, ports, images, manifests },
    ...optionalRanges.length > 0 && { optionalRanges },
  };
}

/**
 * Refuses a file's invalid gates with their lines. Those of another tool's file that names no version in the range are
 * dropped with a note instead, because such a file was written for some other version, in which they may be valid.
 */
function withValidGates(
  { values, origins }: ResolvedSettings,
  { areGatesOptional, gateLines }: Configuration,
  file: string,
): ResolvedSettings {
  const { kubernetesVersion, featureGates } = values as OptionValues; // Each value came from its flag's parser.
  if (featureGates === undefined) return { values, origins };
  const version = nearestVersion(kubernetesVersion ?? defaultKubernetesVersion, () => {});
  const problems: string[] = [];
  const valid = featureGates.filter((gate) => {
    try {
      resolveVersionSettings({ kubernetesVersion: version, featureGates: [gate] });
      return true;
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      const origin = gateLines.has(gate) ? `${file}, line ${gateLines.get(gate)}` : origins.featureGates;
      if (areGatesOptional && version !== kubernetesVersion) printNote(`${origin}: ignored: ${error.message}`);
      else problems.push(`${origin}: ${error.message}`);
      return false;
    }
  });
  if (problems.length > 0) throw usageError(problems.join("; "), { hint: "docs/versions.md has the feature gates" });
  return { origins, values: { ...values, featureGates: valid } };
}

function displayName(file: string | undefined): string {
  return file === undefined || file === "-" ? "standard input" : file;
}

function countsOf({ values }: ResolvedSettings): { workers: number; hollowNodes: number } {
  return { workers: Number(values.workers ?? 0), hollowNodes: Number(values.hollowNodes ?? 0) };
}

async function readFile(file: string, fields: Flags): Promise<Configuration> {
  const bytes = await (file === "-" ? readBounded(Deno.stdin.readable, displayName(file)) : readUserBytes(file));
  return readConfiguration(bytes, displayName(file), fields);
}

export async function saveConfigurationRecord(name: string, record: ConfigurationRecord): Promise<void> {
  await writeTextAtomic(`${dataDirectory(name)}/${clusterPaths.configuration}`, encodeRecord(record));
}

export function printSchema(fields: Flags): void {
  print(JSON.stringify(configJsonSchema(fields), null, 2));
}

/** Implements `cluster config view`: prints the settings that a file resolves to, or those a cluster is using. */
export async function printConfiguration(
  fields: Flags,
  source: { readonly record: ConfigurationRecord } | { readonly name: string },
  output: "text" | "json",
): Promise<void> {
  const spec = "name" in source ? await requireSpec(source.name) : null;
  const record = "record" in source ? source.record : await readRecord(source.name);
  const values = effectiveValues(
    fields,
    withVersionInForce(record, spec),
    spec === null ? {} : effectiveSettings(spec, record),
  );
  const extras = spec === null ? record.extras : currentExtras(record.extras, spec);
  print(
    output === "json"
      ? JSON.stringify({ ...values, ...nonEmptyExtras(extras) }, null, 2)
      : renderConfigView(values, extras),
  );
}

/** Replaces the version and gates that were asked for by those that a cluster has, or that `up` would give it. */
export function withVersionInForce(
  { values, origins }: ResolvedSettings,
  spec: VersionSettings | null,
): ResolvedSettings {
  // The cast is safe, because each value came from its flag's parser.
  const asked = values as OptionValues;
  const settings = spec ?? resolveVersionSettings(asked, printNote);
  const gates = gatesInForce(featuresOf(settings).version, settings.featureGates ?? []);
  const kubernetesVersion = asked.kubernetesVersion && nearestVersion(asked.kubernetesVersion, () => {});
  return { origins, values: { ...values, kubernetesVersion, featureGates: gates.length > 0 ? gates : undefined } };
}

/** Returns the file's settings, with the nodes and ports that the cluster has now. */
function currentExtras(extras: ClusterExtras, spec: ClusterSpec): ClusterExtras {
  const plain = { isHollow: false, labels: {}, taints: [] };
  const listed = extras.nodes.filter(({ isHollow }) => !isHollow);
  const workers = workerNumbers(spec).map((number) => {
    const [{ labels, taints }, options] = [listed[number - 1] ?? plain, spec.workerOptions?.[number]];
    return { ...plain, labels, taints, ...options && { options } };
  });
  const isListed = extras.nodes.length > 0 || workers.some((each) => "options" in each);
  const nodes = isListed ? resizeNodeList([...workers, ...extras.nodes.filter(({ isHollow }) => isHollow)], spec) : [];
  return { ...extras, nodes, ports: spec.ports ?? [] };
}

function nonEmptyExtras(extras: ClusterExtras): Partial<ClusterExtras> {
  return Object.fromEntries(Object.entries(extras).filter(([, list]) => list.length > 0));
}

async function readRecord(name: string): Promise<ConfigurationRecord> {
  const text = await readTextIfPresent(`${dataDirectory(name)}/${clusterPaths.configuration}`);
  return text === null ? emptyRecord : decodeRecord(text);
}

/** Returns the settings that can differ from the input of `up`, because they were defaulted or changed later. */
function effectiveSettings(spec: ClusterSpec, { values }: ResolvedSettings): Record<string, unknown> {
  const { name, controlPlanes, workers, hollowNodes, runtime, timers, port, registryPort, addOns } = spec;
  const addons = addOns ?? ["none"];
  const ranges = hasPodNetwork(spec) && {
    ...values.podCidr !== undefined && { podCidr: clusterCidr(spec) },
    ...values.serviceCidr !== undefined && { serviceCidr: serviceCidr(spec) },
  };
  const { isolateNodes, kubernetesVersion } = spec;
  return {
    name,
    kubernetesVersion,
    controlPlanes,
    workers,
    hollowNodes,
    runtime,
    timers,
    port,
    registry: registryPort,
    addons,
    isolateNodes,
    ...ranges,
  };
}
