import type { TopologySpreadConstraint } from "../../api/gen/types.ts";
import { formatSelector, matchesSelector, type Selector } from "../../api/labels.ts";
import { matchesRequiredAffinity } from "../../api/node_selector.ts";
import { countDistinctDomains, type DomainCounts } from "../core/topology_counts.ts";
import type { ClusterEvent } from "../core/events.ts";
import { labelOf, type NodeInfo, type PodInfo, type Spread } from "../core/node_info.ts";
import { maxNodeScore, minMax, type NodeCheck, noReasons, type Plugin, type ScoreNodes } from "../core/plugin.ts";
import type { Snapshot } from "../core/snapshot.ts";
import { hasUntoleratedTaint } from "./taint_toleration.ts";

const skewReason = ["node(s) didn't match pod topology spread constraints"];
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
    return { tally, skewLeft: maxSkew - Number(selects(selector, pod)), lacksDomains: tally.domainCount < minDomains };
  });
  return (node) => {
    for (const { tally, skewLeft, lacksDomains } of bounds) {
      const count = tally.at(node);
      if (count < 0) return missingLabelReason;
      if (count - (lacksDomains ? 0 : tally.least) > skewLeft) return skewReason;
    }
    return noReasons;
  };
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
  const parts = constraints.map((each) => ({ ...each, tally: domainCountsOf(pod, each, keys, cluster) }));
  const isEligible = (node: NodeInfo) => !needsAllKeys || parts.every(({ tally }) => tally.at(node) >= 0);
  return (feasible) => {
    const nodes = feasible.every(isEligible) ? feasible : feasible.filter(isEligible);
    const weighed = parts.map(({ tally, maxSkew, topologyKey }) => {
      // Nodes without the label form one extra domain. Each pod weighs more when there are more domains.
      const domains = topologyKey === hostname
        ? nodes.length
        : countDistinctDomains(tally.topology, nodes) + Number(nodes.some((node) => tally.at(node) < 0));
      return { tally, maxSkew, weight: Math.log(domains + 2) };
    });
    const rawScores = nodes.map((node) => {
      let rawScore = 0;
      for (const { tally, maxSkew, weight } of weighed) {
        const count = tally.at(node);
        if (count >= 0) rawScore += count * weight + (maxSkew - 1);
      }
      return Math.round(rawScore);
    });
    const { least, most } = minMax(rawScores);
    let next = 0;
    return feasible.map((node) => {
      if (node !== nodes[next]) return 0;
      const crowd = rawScores[next++] ?? 0;
      return most === 0 ? maxNodeScore : Math.floor(maxNodeScore * (most + least - crowd) / most);
    });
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
  return topologyCounts.tally({
    id: JSON.stringify([
      "spread",
      topologyKey,
      pod.namespace,
      formatSelector(selector),
      keys,
      byAffinity,
      byTaints,
      pod.signature,
    ]),
    topologyKey,
    // As upstream, an empty selector counts no pods.
    counts: (other) =>
      Number(
        selector.length > 0 && other.namespace === pod.namespace && !other.isTerminating && selects(selector, other),
      ),
    ...(keys.length > 1 || byAffinity || byTaints ? { includes } : {}),
  });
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
