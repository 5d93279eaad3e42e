import type { CSINode, Node, StorageClass, VolumeNodeAffinity } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import type { StringMap } from "./parameters.ts";

/** Returns each node's labels under the driver's topology keys. Nodes without the driver are left out. */
export function topologiesByNode(
  driver: string,
  csiNodes: readonly Readonly<CSINode>[],
  nodeOf: (name: string) => Readonly<Node> | undefined,
): Map<string, StringMap> {
  const topologies = new Map<string, StringMap>();
  for (const { metadata, spec } of csiNodes) {
    const name = metadata?.name ?? "";
    const keys = spec?.drivers?.find((each) => each.name === driver)?.topologyKeys ?? [];
    const labels = nodeOf(name)?.metadata?.labels ?? {};
    if (keys.length === 0 || keys.some((key) => labels[key] === undefined)) continue;
    topologies.set(name, Object.fromEntries(keys.toSorted().map((key) => [key, labels[key] ?? ""])));
  }
  return topologies;
}

/** Deduplicates topologies and sorts them, so that the result does not depend on node order. */
export function distinctTopologies(places: Iterable<StringMap>): StringMap[] {
  const byText = new Map([...places].map((place) => [JSON.stringify(place), place]));
  return [...byText].sort(([a], [b]) => a < b ? -1 : 1).map(([, place]) => place);
}

/**
 * Returns the topologies, preferred one first, or an error message.
 * @param spread a number that is stable for the claim, used to spread volumes over the topologies
 */
export function allowedTopologies(
  places: ReadonlyMap<string, StringMap>,
  { allowedTopologies = [] }: Readonly<StorageClass>,
  selectedNode: string | undefined,
  spread: number,
): StringMap[] | string {
  const allowed = distinctTopologies(places.values()).filter((place) =>
    allowedTopologies.length === 0 ||
    allowedTopologies.some(({ matchLabelExpressions = [] }) =>
      matchLabelExpressions.every(({ key, values }) => values.includes(place[key] ?? ""))
    )
  );
  if (allowed.length === 0) return "no available topology found";
  const first = selectedNode === undefined
    ? spread % allowed.length
    : allowed.findIndex((place) => equalJson(place, places.get(selectedNode)));
  if (first < 0) return `the selected node "${selectedNode}" is in no topology that driver and class allow`;
  return [...allowed.slice(first), ...allowed.slice(0, first)];
}

export function nodeAffinityFor(places: readonly StringMap[]): { nodeAffinity?: VolumeNodeAffinity } {
  const nodeSelectorTerms = places.filter((place) => Object.keys(place).length > 0).map((place) => ({
    matchExpressions: Object.entries(place).map(([key, value]) => ({ key, operator: "In", values: [value] })),
  }));
  return nodeSelectorTerms.length === 0 ? {} : { nodeAffinity: { required: { nodeSelectorTerms } } };
}
