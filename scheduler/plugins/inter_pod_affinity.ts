import { matchesSelector } from "../../api/labels.ts";
import { rejections } from "../core/reasons.ts";
import type { DomainCounts } from "../core/topology_counts.ts";
import type { ClusterEvent } from "../core/events.ts";
import type { NodeInfo, PodInfo } from "../core/node_info.ts";
import {
  maxNodeScore,
  minMax,
  type NodeCheck,
  noReasons,
  onlyOn,
  type Plugin,
  type ScoreNodes,
} from "../core/plugin.ts";
import { termTag } from "../core/pod_tags.ts";
import type { Snapshot } from "../core/snapshot.ts";
import { type AffinityTerm, termMatchesPod } from "../core/terms.ts";

const affinityMismatch = [rejections.podAffinity];
const antiAffinityMismatch = [rejections.podAntiAffinity];
const existingAntiAffinityConflict = [rejections.existingAntiAffinity];

export interface InterPodAffinityArgs {
  /** The score weight of an existing pod's required affinity term that matches the incoming pod. */
  readonly hardPodAffinityWeight?: number;
  readonly ignorePreferredTermsOfExistingPods?: boolean;
}

/** Implements required and preferred pod affinity and anti-affinity, including existing pods' terms about this pod. */
export function interPodAffinity(args: InterPodAffinityArgs = {}): Plugin {
  return {
    name: "InterPodAffinity",
    filter: { prepare: prepareCheck, preemptible: (_pod, _node, reasons) => reasons() !== affinityMismatch },
    score: { weight: 2, prepare: (pod, cluster) => prepareRank(pod, cluster, args) },
    hint,
  };
}

function prepareCheck(pod: PodInfo, cluster: Snapshot): NodeCheck | null {
  if (pod.terms.length === 0 && !cluster.topologyCounts.hasTerms) return null;
  const required = pod.terms.filter(({ kind }) => kind === "together");
  // As upstream, a single existing pod must match all required affinity terms.
  const affinityCounts = required.map((term) => countMatching(required, term.topologyKey, cluster));
  const antiAffinityCounts = pod.terms.filter(({ kind }) => kind === "apart").map((term) =>
    countMatching([term], term.topologyKey, cluster)
  );
  const existingAntiAffinityCounts = termsMatching(pod, cluster).filter(({ kind }) => kind === "apart").map((term) =>
    countPodsWithTerm(term, cluster)
  );
  if (affinityCounts.length + antiAffinityCounts.length + existingAntiAffinityCounts.length === 0) return null;
  const matchesOwnTerms = required.every((term) => termMatchesPod(term, pod.pod, cluster.listers.namespaceLabels));
  const check = (node: NodeInfo) => {
    for (const tally of affinityCounts) {
      const count = tally.at(node);
      if (count > 0) continue;
      // Allow the first pod of a group with affinity to itself, which has no matching pod yet.
      if (count < 0 || !matchesOwnTerms || affinityCounts.some(({ total }) => total > 0)) return affinityMismatch;
    }
    for (const tally of antiAffinityCounts) if (tally.at(node) > 0) return antiAffinityMismatch;
    for (const tally of existingAntiAffinityCounts) if (tally.at(node) > 0) return existingAntiAffinityConflict;
    return noReasons;
  };
  if (required.length > 0) return check;
  return onlyOn([...antiAffinityCounts, ...existingAntiAffinityCounts].map((tally) => tally.nodesAbove(0)), check);
}

function prepareRank(pod: PodInfo, cluster: Snapshot, args: InterPodAffinityArgs): ScoreNodes | null {
  if (pod.terms.length === 0 && !cluster.topologyCounts.hasTerms) return null;
  const { hardPodAffinityWeight = 1, ignorePreferredTermsOfExistingPods = false } = args;
  const own = pod.terms.filter(({ kind }) => kind === "preferred");
  if (own.length === 0 && ignorePreferredTermsOfExistingPods) return null;
  const weightedCounts = [
    ...own.map((term) => ({ weight: term.weight, tally: countMatching([term], term.topologyKey, cluster) })),
    ...termsMatching(pod, cluster).map((term) => ({
      weight: term.kind === "together" ? hardPodAffinityWeight : term.weight,
      tally: countPodsWithTerm(term, cluster),
    })),
  ].filter(({ weight, tally }) => weight !== 0 && tally.total > 0);
  if (weightedCounts.length === 0) return null;
  return (_nodes, indexes) => {
    const sums = new Float64Array(indexes.length);
    for (const { weight, tally } of weightedCounts) tally.addWeighted(sums, indexes, weight, 0);
    const { least, most } = minMax(sums);
    if (most === least) return sums.fill(0);
    for (let i = 0; i < sums.length; i++) {
      sums[i] = Math.trunc(maxNodeScore * (((sums[i] ?? 0) - least) / (most - least)));
    }
    return sums;
  };
}

function countMatching(
  terms: readonly AffinityTerm[],
  topologyKey: string,
  { topologyCounts, listers }: Snapshot,
): DomainCounts {
  return topologyCounts.tally(`selected by ${topologyKey} ${terms.map(({ id }) => id)}`, () => ({
    topologyKey,
    condition: terms.flatMap(({ condition }) => condition),
    counts: ({ pod }) => Number(terms.every((term) => termMatchesPod(term, pod, listers.namespaceLabels))),
  }));
}

function countPodsWithTerm({ id, topologyKey }: AffinityTerm, { topologyCounts }: Snapshot): DomainCounts {
  return topologyCounts.tally(id, () => ({
    topologyKey,
    condition: [[termTag(id)]],
    counts: ({ terms }) => terms.filter((term) => term.id === id).length,
  }));
}

function termsMatching(info: PodInfo, { topologyCounts, listers }: Snapshot): AffinityTerm[] {
  return topologyCounts.candidateTerms(info).filter((term) => termMatchesPod(term, info.pod, listers.namespaceLabels));
}

function hint(pod: PodInfo, event: ClusterEvent): boolean {
  // Namespaces are ignored here, since an unnecessary retry is harmless.
  const hasTermMatching = (one: PodInfo, wanted: AffinityTerm["kind"], other: PodInfo) =>
    one.terms.some(({ kind, pods }) =>
      kind === wanted && pods !== undefined && matchesSelector(pods, other.pod.metadata?.labels)
    );
  const wasInTheWay = (other: PodInfo) =>
    hasTermMatching(pod, "apart", other) || hasTermMatching(other, "apart", pod) ||
    hasTermMatching(pod, "together", other);
  switch (event.kind) {
    case "AssignedPodAdd":
      return hasTermMatching(pod, "together", event.pod);
    case "AssignedPodDelete":
      return wasInTheWay(event.pod);
    case "AssignedPodUpdate":
      return event.old.likeness !== event.pod.likeness &&
        (wasInTheWay(event.old) || hasTermMatching(pod, "together", event.pod));
    default:
      return event.kind !== "StorageChange";
  }
}
