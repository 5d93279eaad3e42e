/** Gives a cluster's workers the labels that the manifests select, since the real cluster's node pools are unknown. */
import type { Node, NodeSelectorRequirement, PersistentVolume, PodSpec } from "../../../api/gen/types.ts";
import { clone } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { compileAffinity, matchesRequiredAffinity } from "../../../api/node_selector.ts";
import { type NodeSettings, zoneLabel } from "../../../cluster/model/mod.ts";
import type { UpRequest } from "../../../cluster/operations/lifecycle/mod.ts";
import { type Assumption, assumption } from "../../objects/assumption.ts";
import { isBuiltIn, podPartOf } from "../../objects/objects.ts";
import { nodesOf } from "../configured_nodes.ts";

type Labels = Readonly<Record<string, string>>;

/** The part of a pod or a volume that selects nodes. */
interface Selection {
  readonly object: KubeObject;
  readonly path: string;
  readonly spec: Pick<PodSpec, "nodeName" | "nodeSelector" | "affinity">;
}

/** For each label, the values of this cluster that stand in for those of another. */
type Replacements = Map<string, Map<string, string>>;

const hostLabel = "kubernetes.io/hostname";
const systemLabels = /^(beta\.)?kubernetes\.io\/(os|arch)$/;

export interface WithNodes {
  readonly request: UpRequest;
  readonly assumptions: readonly Assumption[];
}

/**
 * Labels the workers so that each workload has some. Workloads whose selectors exclude each other get further workers.
 * The names of nodes and zones are replaced in the objects instead, because steps refer to the cluster's own.
 */
export function withNodePools(request: UpRequest, objects: readonly KubeObject[]): WithNodes {
  if (request.workers === 0 || request.hollowNodes > 0) return { request, assumptions: [] };
  const workers = nodesOf(request);
  const selections = objects.flatMap(selectionOf);
  const assumptions = replaceNames(selections, workers);
  const pools: { labels: Labels; readonly members: Selection[] }[] = [{
    labels: {},
    members: selections.filter((each) => fits(each, workers, {})),
  }];
  for (const selection of selections.filter((each) => !fits(each, workers, {}))) {
    const wanted = wantedLabels(selection).filter((labels) => fits(selection, workers, labels));
    const [first] = wanted;
    if (first === undefined) continue;
    const joined = pools.values().flatMap((pool) =>
      wanted.map((labels) => ({ pool, labels: { ...labels, ...pool.labels } }))
    ).find(({ pool, labels }) => [...pool.members, selection].every((each) => fits(each, workers, labels)));
    const pool = joined?.pool ?? { labels: first, members: [] };
    if (joined === undefined) pools.push(pool);
    else pool.labels = joined.labels;
    pool.members.push(selection);
    const number = pools.indexOf(pool);
    const names = `worker-${number * workers.length + 1} to worker-${(number + 1) * workers.length}`;
    const labels = Object.entries(pool.labels).map((pair) => pair.join("=")).join(", ");
    assumptions.push(
      assumption("stand-in", selection.object, selection.path, `For its node pool, ${names} get the labels ${labels}.`),
    );
  }
  if (pools.every(({ labels }) => Object.keys(labels).length === 0)) return { request, assumptions };
  const nodes = pools.flatMap(({ labels }) =>
    workers.map((_, i): NodeSettings => {
      const own = request.nodes?.[i] ?? { isHollow: false, labels: {}, taints: [] };
      return { ...own, labels: { ...own.labels, ...labels } };
    })
  );
  return { request: { ...request, workers: nodes.length, nodes }, assumptions };
}

/**
 * Replaces, in place, those names in a later step's objects that {@linkcode withNodePools} replaces in the manifests.
 * Any other name that the cluster lacks may be the point of the step.
 */
export function replaceNamesOfStep(
  request: UpRequest,
  manifests: readonly KubeObject[],
  objects: readonly KubeObject[],
): Assumption[] {
  if (request.workers === 0 || request.hollowNodes > 0) return [];
  const workers = nodesOf(request);
  const known: Replacements = new Map();
  replaceNames(manifests.map(clone).flatMap(selectionOf), workers, { known });
  return replaceNames(objects.flatMap(selectionOf), workers, { known, onlyKnown: true });
}

/** The cast is safe, because it follows a check of the kind. */
function selectionOf(object: KubeObject): Selection[] {
  const part = podPartOf(object);
  if (part !== undefined) return [{ object, path: part.path, spec: part.pod.spec }];
  const isVolume = isBuiltIn(object) && object.kind === "PersistentVolume";
  const required = isVolume ? (object as PersistentVolume).spec?.nodeAffinity?.required : undefined;
  if (required === undefined) return [];
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: required };
  return [{ object, path: "spec.nodeAffinity", spec: { affinity: { nodeAffinity } } }];
}

function termsOf({ spec }: Selection): NodeSelectorRequirement[][] {
  const terms = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  return terms?.map(({ matchExpressions = [] }) => matchExpressions) ?? [[]];
}

function fits({ spec }: Selection, workers: readonly Node[], labels: Labels): boolean {
  const affinity = compileAffinity({ spec: { ...spec, containers: [] } });
  return workers.some(({ metadata }) =>
    matchesRequiredAffinity(affinity, { metadata: { ...metadata, labels: { ...metadata?.labels, ...labels } } })
  );
}

/** Returns, for each term of the affinity, the labels that would satisfy it and the selector. */
function wantedLabels(selection: Selection): Labels[] {
  const valueFor = ({ operator, values: [value = ""] = [] }: NodeSelectorRequirement) =>
    ({ In: value, Exists: "true", Gt: `${Number(value) + 1}`, Lt: `${Number(value) - 1}` })[operator];
  return termsOf(selection).map((term) => {
    const pairs = term.flatMap((each) => valueFor(each) === undefined ? [] : [[each.key, valueFor(each)]]);
    const wanted = Object.entries({ ...Object.fromEntries(pairs), ...selection.spec.nodeSelector });
    // The kubelet owns these, so a workload for Windows stays without nodes.
    const isOwned = (key: string) =>
      key === hostLabel || key === zoneLabel || systemLabels.test(key) || key.startsWith("sauropod.dev/");
    return Object.fromEntries(wanted.filter(([key]) => !isOwned(key)).map(([key, value]) => [key, String(value)]));
  });
}

/** Replaces, in place, the names of another cluster's nodes, zones and architectures by this one's. */
function replaceNames(
  selections: readonly Selection[],
  workers: readonly Node[],
  { known = new Map(), onlyKnown = false }: { readonly known?: Replacements; readonly onlyKnown?: boolean } = {},
): Assumption[] {
  const assumptions: Assumption[] = [];
  for (const key of [hostLabel, zoneLabel, "kubernetes.io/arch", "beta.kubernetes.io/arch"]) {
    const own = [...new Set(workers.flatMap(({ metadata }) => metadata?.labels?.[key] ?? []))];
    const replacements = known.getOrInsert(key, new Map());
    for (const selection of own.length === 0 ? [] : selections) {
      const { object, path, spec } = selection;
      const replace = (value: string) => {
        if (own.includes(value) || onlyKnown && !replacements.has(value)) return value;
        const other = replacements.getOrInsert(value, own[replacements.size % own.length] ?? value);
        assumptions.push(assumption("stand-in", object, path, `For ${key}, ${other} stands in for ${value}.`));
        return other;
      };
      if (key === hostLabel && spec.nodeName) spec.nodeName = replace(spec.nodeName);
      const selected = spec.nodeSelector?.[key];
      if (spec.nodeSelector && selected !== undefined) spec.nodeSelector[key] = replace(selected);
      const preferred = spec.affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
      const requirements = [
        ...termsOf(selection),
        ...preferred.map(({ preference }) => preference.matchExpressions ?? []),
      ];
      const listing = requirements.flat().filter((each) => each.key === key && each.operator === "In");
      if (listing.some(({ values = [] }) => values.some((value) => own.includes(value)))) continue;
      for (const each of listing) each.values = [...new Set(each.values?.map(replace))];
    }
  }
  return assumptions;
}
