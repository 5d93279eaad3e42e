import { gatesInForce } from "../api/feature_gates.ts";
import { featuresOf, type VersionSettings } from "../api/versions/mod.ts";
import { configJsonSchema, effectiveValues, renderConfigView } from "../cluster/compat/config/mod.ts";
import {
  clusterCidr,
  type ClusterExtras,
  type ClusterSpec,
  type ConfigurationRecord,
  decodeRecord,
  emptyRecord,
  encodeRecord,
  type Flags,
  hasPodNetwork,
  ownHollowShapes,
  type ResolvedSettings,
  serviceCidr,
  workerNumbers,
} from "../cluster/model/mod.ts";
import { clusterPaths, dataDirectory, requireSpec } from "../cluster/directory/mod.ts";
import { readTextIfPresent, writeDurableFile } from "../cluster/system/mod.ts";
import { print, printNote } from "./output.ts";
import { nearestVersion, type OptionValues, resolveVersionSettings } from "../cluster/options/mod.ts";
import { readConfigurationFile, resolveConfiguration, type ResolvedConfiguration } from "../cluster/request/mod.ts";

/** Implements `cluster up -f` and `cluster config`, which resolve the settings and track the source of each. */

export async function resolveWithFile(
  flags: Parameters<typeof resolveConfiguration>[0],
  file: string | undefined,
): Promise<ResolvedConfiguration> {
  return resolveConfiguration(flags, file === undefined ? null : await readConfigurationFile(file), printNote);
}

export async function saveConfigurationRecord(
  name: string,
  { values, origins, extras }: ConfigurationRecord,
): Promise<void> {
  await writeDurableFile(
    `${dataDirectory(name)}/${clusterPaths.configuration}`,
    encodeRecord({ values, origins, extras }),
  );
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
    const { labels, taints } = listed[number - 1] ?? plain;
    const options = spec.workerOptions?.[number];
    return { ...plain, labels, taints, ...options && { options } };
  });
  const listedHollow = extras.nodes.filter(({ isHollow }) => isHollow);
  const hollow = ownHollowShapes(spec).map((options, i) => {
    const { labels, taints } = listedHollow[i] ?? plain;
    return { isHollow: true, labels, taints, ...Object.keys(options).length > 0 && { options } };
  });
  const all = [...workers, ...hollow];
  const nodes = extras.nodes.length > 0 || all.some((each) => "options" in each) ? all : [];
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
