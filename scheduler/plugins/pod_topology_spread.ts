import type { TopologySpreadConstraint } from "../../api/gen/types.ts";
import { formatSelector, matchesSelector, type Selector } from "../../api/labels.ts";
import { matchesRequiredAffinity } from "../../api/node_selector.ts";
import { rejections } from "../core/reasons.ts";
import { countDomainsOf } from "../core/topology.ts";
import type { DomainCounts } from "../core/topology_counts.ts";
import type { ClusterEvent } from "../core/events.ts";
import { labelOf, type NodeInfo, type PodInfo, type Spread } from "../core/node_info.ts";
import {
  maxNodeScore,
  minMax,
  type NodeCheck,
  noReasons,
  onlyOn,
  type Plugin,
  type ScoreNodes,
} from "../core/plugin.ts";
import { conditionOf, matchesNoPod } from "../core/pod_tags.ts";
import type { Snapshot } from "../core/snapshot.ts";
import { hasUntoleratedTaint } from "./taint_toleration.ts";

const skewReason = [rejections.spread];
const missingLabelReason = [`${skewReason[0]} (missing required label)`];
const hostname = "kubernetes.io/hostname";

/** The default constraints for pods that have none and belong to a Service or controller. */
const systemDefaults: readonly TopologySpreadConstraint[] = [
  { topologyKey: hostname, maxSkew: 3, whenUnsatisfiable: "ScheduleAnyway" },
  { topologyKey: "topology.kubernetes.io/zone", maxSkew: 5, whenUnsatisfiable: "ScheduleAnyway" },
];

/** Spreads matching pods evenly across topology domains. @param defaults replace the system defaults @see KEP-895 */
export function podTopologySpread(defaults: readonly TopologySpreadConstraint[] = systemDefaults): Plugin {
  function constraintsOf(action: string): (pod: PodInfo, cluster: Snapshot) => readonly Spread[] {
    const defaultConstraints = defaults.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === action);
    return (pod, { listers }) => {
      if (pod.spread.length > 0) return pod.spread.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === action);
      const selector = defaultConstraints.length === 0 ? [] : listers.peersOf(pod);
      return selector.length === 0 ? [] : defaultConstraints.map((each) => ({ ...each, selector }));
    };
  }
  const hard = constraintsOf("DoNotSchedule");
  const soft = constraintsOf("ScheduleAnyway");
  return {
    name: "PodTopologySpread",
    filter: {
      prepare: (pod, cluster) => prepareCheck(pod, hard(pod, cluster), cluster),
      preemptible: (_pod, _node, reasons) => reasons() === skewReason,
    },
    score: {
      weight: 2,
      // With the system defaults, nodes without a zone label are still scored.
      prepare: (pod, cluster) =>
        prepareRank(pod, soft(pod, cluster), cluster, pod.spread.length > 0 || defaults !== systemDefaults),
    },
    hint,
  };
}

function prepareCheck(pod: PodInfo, constraints: readonly Spread[], cluster: Snapshot): NodeCheck | null {
  if (constraints.length === 0) return null;
  const keys = constraints.map(({ topologyKey }) => topologyKey);
  const bounds = constraints.map((constraint) => {
    const { maxSkew, minDomains = 1, selector } = constraint;
    const tally = domainCountsOf(pod, constraint, keys, cluster);
    return {
      tally,
      skewLeft: maxSkew - Number(selects(selector, pod)),
      lacksDomains: tally.topology.countedDomains < minDomains,
    };
  });
  const check = (node: NodeInfo) => {
    for (const { tally, skewLeft, lacksDomains } of bounds) {
      const count = tally.at(node);
      if (count < 0) return missingLabelReason;
      if (count - (lacksDomains ? 0 : tally.least) > skewLeft) return skewReason;
    }
    return noReasons;
  };
  // `maxSkew` is at least 1, so `skewLeft` is not negative.
  const suspects = bounds.flatMap((
    { tally, skewLeft, lacksDomains },
  ) => [tally.topology.unlabeled, tally.nodesAbove((lacksDomains ? 0 : tally.least) + skewLeft)]);
  return onlyOn(suspects, check);
}

/** @param needsAllKeys if true, a node that lacks any of the topology labels scores 0 */
function prepareRank(
  pod: PodInfo,
  constraints: readonly Spread[],
  cluster: Snapshot,
  needsAllKeys: boolean,
): ScoreNodes | null {
  if (constraints.length === 0) return null;
  const keys = needsAllKeys ? constraints.map(({ topologyKey }) => topologyKey) : [];
  const parts = constraints.map((constraint) => ({
    constraint,
    tally: domainCountsOf(pod, constraint, keys, cluster),
  }));
  function rank(indexes: Int32Array): Float64Array {
    const scores = new Float64Array(indexes.length);
    for (const { constraint: { maxSkew, topologyKey }, tally } of parts) {
      // Each pod weighs more when there are more domains.
      const domains = topologyKey === hostname ? indexes.length : countDomainsOf(tally.topology, indexes);
      tally.addWeighted(scores, indexes, Math.log(domains + 2), maxSkew - 1);
    }
    for (let i = 0; i < scores.length; i++) scores[i] = Math.round(scores[i] ?? 0);
    const { least, most } = minMax(scores);
    if (most === 0) return scores.fill(maxNodeScore);
    for (let i = 0; i < scores.length; i++) {
      scores[i] = Math.floor(maxNodeScore * (most + least - (scores[i] ?? 0)) / most);
    }
    return scores;
  }
  const topologies = parts.map(({ tally }) => tally.topology);
  if (!needsAllKeys || topologies.every(({ unlabeled }) => unlabeled.length === 0)) {
    return (_nodes, indexes) => rank(indexes);
  }
  return (_nodes, indexes) => {
    const eligible = indexes.filter((index) => topologies.every(({ domains }) => domains[index] !== -1));
    const scores = rank(eligible);
    let next = 0;
    return Float64Array.from(indexes, (index) => index === eligible[next] ? scores[next++] ?? 0 : 0);
  };
}

/** Counts the pods that match a constraint. @param keys the labels that a node needs for its pods to count */
function domainCountsOf(
  pod: PodInfo,
  constraint: Spread,
  keys: readonly string[],
  { topologyCounts }: Snapshot,
): DomainCounts {
  const { topologyKey, selector = [], nodeAffinityPolicy = "Honor", nodeTaintsPolicy = "Ignore" } = constraint;
  const { nodeSelector, affinity } = pod.pod.spec ?? {};
  const byAffinity = nodeAffinityPolicy === "Honor" && (nodeSelector ?? affinity?.nodeAffinity) !== undefined;
  const byTaints = nodeTaintsPolicy === "Honor";
  const includes = ({ node }: NodeInfo) =>
    keys.every((key) => labelOf(node, key) !== undefined) &&
    (!byAffinity || matchesRequiredAffinity(pod.affinity, node)) &&
    (!byTaints || !hasUntoleratedTaint(pod, node));
  const nodesId = `${keys} ${byAffinity} ${byTaints} ${byAffinity || byTaints ? pod.signature : ""}`;
  return topologyCounts.tally(`spread ${topologyKey} ${pod.namespace} ${formatSelector(selector)} ${nodesId}`, () => ({
    topologyKey,
    // As upstream, an empty selector counts no pods.
    condition: selector.length === 0 ? matchesNoPod : conditionOf(selector, [pod.namespace]),
    counts: (other) =>
      Number(
        selector.length > 0 && other.namespace === pod.namespace && !other.isTerminating && selects(selector, other),
      ),
    nodes: keys.length > 1 || byAffinity || byTaints ? { id: nodesId, includes } : undefined,
  }));
}

function selects(selector: Selector | undefined, { pod }: PodInfo): boolean {
  return selector !== undefined && matchesSelector(selector, pod.metadata?.labels);
}

function hint(pod: PodInfo, event: ClusterEvent): boolean {
  const mayCount = (other: PodInfo) =>
    other.namespace === pod.namespace &&
    (pod.spread.length === 0 || pod.spread.some(({ selector }) => selects(selector, other)));
  switch (event.kind) {
    case "AssignedPodAdd":
    case "AssignedPodDelete":
      return mayCount(event.pod);
    case "AssignedPodUpdate":
      return event.old.likeness !== event.pod.likeness && (mayCount(event.old) || mayCount(event.pod));
    default:
      return event.kind !== "StorageChange" && event.kind !== "NamespaceUpdate";
  }
}
