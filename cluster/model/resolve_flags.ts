import { kebabCase } from "../../base/values/mod.ts";
import type { Flags } from "./flag_types.ts";
import { workerName } from "./addresses.ts";
import type { ClusterSpec } from "./spec.ts";
import type { Configuration, NodeSettings } from "./extras.ts";

/**
 * The value of each flag of `up`, and its origin: `--workers`, `SAUROPOD_WORKERS`, `cluster.yaml, line 7` or `default`.
 */
export interface ResolvedSettings {
  readonly values: Readonly<Record<string, unknown>>;
  readonly origins: Readonly<Record<string, string>>;
}

export const defaultOrigin = "default";

/** Resolves settings by precedence: flag, environment, file, default. @param given flags and their defaults */
export function resolveSettings(
  fields: Flags,
  given: Readonly<Record<string, unknown>>,
  sources: ReadonlyMap<string, "flag" | "environment">,
  read: { readonly file: string; readonly configuration: Configuration } | null,
): ResolvedSettings {
  const values: Record<string, unknown> = { ...given };
  const origins: Record<string, string> = {};
  const { nodes = [], values: said } = read?.configuration ?? {};
  const counts: Readonly<Record<string, number>> = nodes.length === 0 ? {} : {
    workers: nodes.filter((node) => !node.isHollow).length,
    hollowNodes: nodes.filter((node) => node.isHollow).length,
  };
  for (const [name, { variable }] of Object.entries(fields)) {
    const source = sources.get(name);
    const here = said?.get(name);
    const count = counts[name];
    if (source !== undefined) origins[name] = source === "flag" ? `--${kebabCase(name)}` : variable ?? source;
    else if (count !== undefined) {
      values[name] = count;
      origins[name] = `${read?.file}, nodes`;
    } else if (here !== undefined) {
      values[name] = here.value;
      origins[name] = `${read?.file}, line ${here.line}`;
    } else origins[name] = defaultOrigin;
  }
  // An autoscaled cluster starts at its minimum size, but with at least one worker for its add-ons.
  if (values.maxWorkers !== undefined && origins.workers === defaultOrigin) values.workers = values.minWorkers || 1;
  return { values, origins };
}

/** Pads or truncates the node list to the actual counts, which a flag or `scale` may have changed. */
export function resizeNodeList(
  nodes: readonly NodeSettings[],
  { workers, hollowNodes }: { readonly workers: number; readonly hollowNodes: number },
): readonly NodeSettings[] {
  if (nodes.length === 0) return nodes;
  const resized = (isHollow: boolean, length: number) => {
    const configuredNodes = nodes.filter((node) => node.isHollow === isHollow);
    return Array.from({ length }, (_, i) => configuredNodes[i] ?? { isHollow, labels: {}, taints: [] });
  };
  return [...resized(false, workers), ...resized(true, hollowNodes)];
}

export function settingsByNodeName(
  nodes: readonly NodeSettings[],
  spec: Pick<ClusterSpec, "workerNames"> = {},
): ReadonlyMap<string, NodeSettings> {
  const named = (isHollow: boolean, nameOf: (number: number) => string) =>
    nodes.filter((node) => node.isHollow === isHollow).map((node, i) => [nameOf(i + 1), node] as const);
  const all = [...named(false, (number) => workerName(spec, number)), ...named(true, (number) => `hollow-${number}`)];
  return new Map(all.filter(([, { labels, taints }]) => Object.keys(labels).length + taints.length > 0));
}
