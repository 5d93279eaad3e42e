import { stringify } from "yaml";
import { omitUndefined } from "../../../base/objects.ts";
import {
  type ClusterExtras,
  defaultOrigin,
  type Flags,
  type NodeSettings,
  noExtras,
  type ResolvedSettings,
  type WorkerOptions,
} from "../../model/mod.ts";
import { formatCpus, formatMemory, textType, valueTypes } from "../../options/mod.ts";
import { sauropodFormat } from "./own_format.ts";

/** An effective value in configuration-file syntax, with its origin. */
export interface EffectiveValue {
  readonly value: unknown;
  readonly from: string;
}

/**
 * Returns every effective value with its origin.
 * @param facts an existing cluster's current settings, which override the requested values
 */
export function effectiveValues(
  fields: Flags,
  { values, origins }: ResolvedSettings,
  facts: Readonly<Record<string, unknown>> = {},
): Record<string, EffectiveValue> {
  const effective: Record<string, EffectiveValue> = {};
  for (const [name, { parse, value: takes }] of Object.entries(fields)) {
    const asked = values[name];
    const fact = facts[name];
    const from = origins[name] ?? defaultOrigin;
    const value = fact ?? asked;
    if (value === undefined || (takes === undefined && value === false && from === defaultOrigin)) continue;
    const wasLeftOpen = asked === undefined || asked === "auto";
    const changed = fact === undefined || fact === asked ? from : wasLeftOpen ? "chosen by up" : "changed since";
    effective[name] = { value: (valueTypes.get(parse) ?? textType).write(value), from: changed };
  }
  return effective;
}

/** Renders a file in Sauropod's format, with a comment giving each value's origin. */
export function renderConfigView(
  shown: Readonly<Record<string, EffectiveValue>>,
  extras: ClusterExtras = noExtras,
): string {
  // An explicit node list replaces the count fields.
  const isCounted = (name: string) => extras.nodes.length > 0 && ["workers", "hollowNodes"].includes(name);
  const lines = Object.entries(shown).filter(([name]) => !isCounted(name)).map(([name, { value, from }]) => {
    const text = stringify({ [name]: value }, { collectionStyle: "flow", lineWidth: 0 }).trim().replace(
      /^\{ (.*) \}$/s,
      "$1",
    );
    return [text, from] as const;
  });
  const width = Math.max(...lines.map(([text]) => text.length));
  const extraFields = extrasOf(extras);
  return [
    `apiVersion: ${sauropodFormat.apiVersion}`,
    `kind: ${sauropodFormat.kind}`,
    ...lines.map(([text, from]) => `${text.padEnd(width)}  # ${from}`),
    ...(Object.keys(extraFields).length === 0
      ? []
      : [stringify(extraFields, { lineWidth: 0, aliasDuplicateObjects: false }).trimEnd()]),
  ].join("\n");
}

function extrasOf({ nodes, ports, images, manifests }: ClusterExtras): Record<string, unknown> {
  const serialized = {
    nodes: groupsOf(nodes).map(({ count, isHollow, labels, taints, options = {} }) => ({
      ...(count === 1 ? {} : { count }),
      ...(isHollow ? { hollow: true } : {}),
      ...(Object.keys(labels).length === 0 ? {} : { labels }),
      ...(taints.length === 0 ? {} : { taints }),
      ...optionFields(options),
    })),
    ports: ports.map((mapping) => omitUndefined({ ...mapping, hostPort: mapping.hostPort || undefined })),
    images: images.map((image) => "path" in image ? image.path : image.name),
    manifests: manifests.map((manifest) => "path" in manifest ? manifest.path : manifest.name),
  };
  return Object.fromEntries(Object.entries(serialized).filter(([, list]) => list.length > 0));
}

function optionFields({ cpuMillis, memoryBytes, reservedCpuMillis, reservedMemoryBytes, ...others }: WorkerOptions) {
  return omitUndefined({
    cpus: cpuMillis && formatCpus(cpuMillis),
    memory: memoryBytes && formatMemory(memoryBytes),
    reservedCpus: reservedCpuMillis && formatCpus(reservedCpuMillis),
    reservedMemory: reservedMemoryBytes && formatMemory(reservedMemoryBytes),
    ...others,
  });
}

/** Merges consecutive identical nodes into one entry with a count. */
function groupsOf(nodes: readonly NodeSettings[]): (NodeSettings & { readonly count: number })[] {
  const groups: (NodeSettings & { readonly count: number })[] = [];
  for (const node of nodes) {
    const { count = 0, ...last } = groups.at(-1) ?? {};
    if (JSON.stringify(last) === JSON.stringify(node)) groups.pop();
    groups.push({ ...node, count: JSON.stringify(last) === JSON.stringify(node) ? count + 1 : 1 });
  }
  return groups;
}
