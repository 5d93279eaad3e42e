/** Decides whether a workload's preferences for spreading have any effect on these nodes. */
import type { PodAffinityTerm, TopologySpreadConstraint } from "../../api/gen/types.ts";
import { matchesLabelSelector } from "../../api/labels.ts";
import type { Workload } from "./input/application.ts";
import { factsOfLabel, type SurveyNode } from "./input/nodes.ts";
import { podNameLabels } from "./input/workloads.ts";

export type Domain = "node" | "zone";

function termsOf({ template }: Workload): PodAffinityTerm[] {
  const preferred = template.spec?.affinity?.podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  return preferred.map(({ podAffinityTerm }) => podAffinityTerm);
}

function isSoft({ whenUnsatisfiable }: TopologySpreadConstraint): boolean {
  return whenUnsatisfiable === "ScheduleAnyway";
}

/** Returns the topology keys of a workload's preferences that no node has as a label. */
export function unknownKeysOf(workload: Workload, nodes: readonly SurveyNode[]): string[] {
  const rules = [...workload.template.spec?.topologySpreadConstraints?.filter(isSoft) ?? [], ...termsOf(workload)];
  return [...new Set(rules.map(({ topologyKey }) => topologyKey))]
    .filter((key) => factsOfLabel(key, nodes).values === 0);
}

/**
 * Whether a workload asks the scheduler to keep its own pods apart, in a way that holds unless nodes are full or cordoned.
 * A rule that holds even then needs no trust, because the worst placement cannot break it.
 */
export function prefersSpread(workload: Workload, domain: Domain, nodes: readonly SurveyNode[]): boolean {
  const { template, replicas, namespace } = workload;
  const constraints = template.spec?.topologySpreadConstraints ?? [];
  const unknown = unknownKeysOf(workload, nodes);
  // The scheduler scores only the nodes that have the keys of all soft constraints, so one unknown key voids them all.
  const soft = constraints.filter(isSoft).every(({ topologyKey }) => !unknown.includes(topologyKey))
    ? constraints.filter(isSoft)
    : [];
  const honoring = constraints.filter((each) =>
    !isSoft(each) && each.nodeTaintsPolicy === "Honor" && each.maxSkew < (replicas ?? 0)
  );
  const terms = termsOf(workload).filter(({ namespaces = [], namespaceSelector }) =>
    namespaces.includes(namespace) ||
    (namespaceSelector === undefined
      ? namespaces.length === 0
      : matchesLabelSelector(namespaceSelector, { "kubernetes.io/metadata.name": namespace }))
  );
  return [...soft, ...honoring, ...terms].some(({ labelSelector, topologyKey, matchLabelKeys = [] }) =>
    !matchLabelKeys.some((key) => podNameLabels.includes(key)) &&
    matchesLabelSelector(labelSelector, template.metadata?.labels) && separates(topologyKey, domain, nodes)
  );
}

/** Whether pods with different values of a label are in different nodes or zones, and the label has several values. */
function separates(key: string, domain: Domain, nodes: readonly SurveyNode[]): boolean {
  const { values, isOnAll, isPerZone } = factsOfLabel(key, nodes);
  return values + Number(!isOnAll) > 1 && (domain === "node" || key !== "kubernetes.io/hostname" && isPerZone);
}

/** Whether old pods count in a Deployment's spread while it rolls out, and leave the scheduler a tie that can bunch the new ones. */
export function mayBunchInRollout({ object, template, replicas }: Workload, nodes: readonly SurveyNode[]): boolean {
  return object.kind === "Deployment" &&
    (template.spec?.topologySpreadConstraints ?? []).some(({ topologyKey, matchLabelKeys = [] }) => {
      const { values } = factsOfLabel(topologyKey, nodes);
      return !matchLabelKeys.includes("pod-template-hash") && values > 1 && (replicas ?? 0) >= values;
    });
}
