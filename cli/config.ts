import { effectiveValues, readConfiguration, schemaOf, viewOf } from "../cluster/compat/config/mod.ts";
import {
  alignNodes,
  type ClusterExtras,
  type ClusterSpec,
  type Configuration,
  type ConfigurationRecord,
  decodeRecord,
  emptyRecord,
  encodeRecord,
  type Flags,
  noExtras,
  resolve,
  type ResolvedSettings,
  type Sources,
} from "../cluster/model/mod.ts";
import { dataDirectory, layout, requireSpec } from "../cluster/directory/mod.ts";
import { readBounded, readTextIfPresent, readUserBytes, writeTextAtomic } from "../cluster/system/mod.ts";
import { note, print } from "./output.ts";

/** Implements `cluster up -f` and `cluster config`, which resolve the settings and track the source of each. */

export async function resolveConfiguration(
  fields: Flags,
  given: Readonly<Record<string, unknown>>,
  sources: Sources,
  file: string | undefined,
): Promise<ConfigurationRecord> {
  const configuration = file === undefined ? null : await readFile(file, fields);
  for (const line of configuration?.notes ?? []) note(`${displayName(file)}, ${line}`);
  const resolved = resolve(fields, given, sources, configuration && { file: displayName(file), configuration });
  const { nodes, ports, images, manifests } = configuration ?? noExtras;
  return { ...resolved, extras: { nodes: alignNodes(nodes, countsOf(resolved)), ports, images, manifests } };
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

/** Saves the configuration that a new cluster was created with, for {@linkcode view}. */
export async function saveRecord(name: string, record: ConfigurationRecord): Promise<void> {
  await writeTextAtomic(`${dataDirectory(name)}/${layout.configuration}`, encodeRecord(record));
}

export function printSchema(fields: Flags): void {
  print(JSON.stringify(schemaOf(fields), null, 2));
}

/** Implements `cluster config view`: prints the settings that a file resolves to, or those a cluster is using. */
export async function view(
  fields: Flags,
  source: { readonly record: ConfigurationRecord } | { readonly name: string },
  output: "text" | "json",
): Promise<void> {
  const spec = "name" in source ? await requireSpec(source.name) : null;
  const record = "record" in source ? source.record : await readRecord(source.name);
  const values = effectiveValues(fields, record, spec === null ? {} : effectiveSettings(spec));
  const { nodes } = record.extras;
  const extras: ClusterExtras = { ...record.extras, nodes: alignNodes(nodes, spec ?? countsOf(record)) };
  print(output === "json" ? JSON.stringify({ ...values, ...nonEmptyExtras(extras) }, null, 2) : viewOf(values, extras));
}

function nonEmptyExtras(extras: ClusterExtras): Partial<ClusterExtras> {
  return Object.fromEntries(Object.entries(extras).filter(([, list]) => list.length > 0));
}

async function readRecord(name: string): Promise<ConfigurationRecord> {
  const text = await readTextIfPresent(`${dataDirectory(name)}/${layout.configuration}`);
  return text === null ? emptyRecord : decodeRecord(text);
}

/** Returns the settings that can differ from the input of `up`, because they were defaulted or changed later. */
function effectiveSettings(spec: ClusterSpec): Record<string, unknown> {
  const { name, controlPlanes, workers, hollowNodes, runtime, timers, port, registryPort, addOns } = spec;
  const addons = addOns ?? ["none"];
  return { name, controlPlanes, workers, hollowNodes, runtime, timers, port, registry: registryPort, addons };
}
