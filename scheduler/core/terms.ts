import type { LabelSelector, Pod, PodAffinityTerm } from "../../api/gen/types.ts";
import {
  formatSelector,
  type Labels,
  matchesSelector,
  type Requirement,
  type Selector,
  selectorFromObject,
} from "../../api/labels.ts";
import { conditionOf, matchesNoPod, type TagCondition } from "./pod_tags.ts";

export interface AffinityTerm {
  /** A key that is equal for equivalent terms. */
  readonly id: string;
  readonly kind: "together" | "apart" | "preferred";
  /** The weight of a preferred term; negative for anti-affinity. */
  readonly weight: number;
  readonly topologyKey: string;
  /** An undefined `pods` or `namespaceSelector` matches nothing. */
  readonly pods: Selector | undefined;
  readonly namespaces: readonly string[];
  readonly namespaceSelector: Selector | undefined;
  /** Every pod that the term selects meets this condition. */
  readonly condition: TagCondition;
}

const none: readonly AffinityTerm[] = [];

/** @throws SelectorError */
export function termsOf(pod: Readonly<Pod>): readonly AffinityTerm[] {
  const { podAffinity, podAntiAffinity } = pod.spec?.affinity ?? {};
  if (podAffinity === undefined && podAntiAffinity === undefined) return none;
  return ([[podAffinity, "together", 1], [podAntiAffinity, "apart", -1]] as const).flatMap(([rules, kind, sign]) => [
    ...(rules?.requiredDuringSchedulingIgnoredDuringExecution ?? []).map((term) => compile(pod, term, kind, 0)),
    ...(rules?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
      .map(({ podAffinityTerm, weight }) => compile(pod, podAffinityTerm, "preferred", sign * weight)),
  ]);
}

function compile(
  { metadata }: Readonly<Pod>,
  term: PodAffinityTerm,
  kind: AffinityTerm["kind"],
  weight: number,
): AffinityTerm {
  const { topologyKey, namespaces: named = [] } = term;
  const pods = selectorWithOwnLabels(term, metadata?.labels);
  const namespaceSelector = selectorFromObject(term.namespaceSelector);
  const namespaces = named.length === 0 && namespaceSelector === undefined ? [metadata?.namespace ?? ""] : named;
  const selectors = [pods, namespaceSelector].map((each) => each && formatSelector(each));
  const id = JSON.stringify([kind, weight, topologyKey, namespaces, selectors]);
  const condition = pods === undefined ? matchesNoPod : conditionOf(pods, namespaceSelector ? null : namespaces);
  return { id, kind, weight, topologyKey, pods, namespaces, namespaceSelector, condition };
}

interface ByLabelKeys {
  readonly labelSelector?: LabelSelector;
  readonly matchLabelKeys?: readonly string[];
  readonly mismatchLabelKeys?: readonly string[];
}

/** Builds a term's selector with its label keys (KEP-3633). Keys already merged at pod creation keep their values. */
export function selectorWithOwnLabels(term: ByLabelKeys, labels: Labels = {}): Selector | undefined {
  const selector = selectorFromObject(term.labelSelector);
  if (selector === undefined) return undefined;
  const by = (operator: "in" | "notin", keys: readonly string[] = []): Requirement[] =>
    keys.filter((key) => Object.hasOwn(labels, key) && selector.every((each) => each.key !== key))
      .map((key) => ({ key, operator, values: [labels[key] ?? ""] }));
  return [...selector, ...by("in", term.matchLabelKeys), ...by("notin", term.mismatchLabelKeys)];
}

/** Returns whether a term selects the pod. @param labelsOf returns a namespace's labels */
export function termMatchesPod(
  term: AffinityTerm,
  { metadata }: Readonly<Pod>,
  labelsOf: (namespace: string) => Labels | undefined,
): boolean {
  if (term.pods === undefined || !matchesSelector(term.pods, metadata?.labels)) return false;
  const namespace = metadata?.namespace ?? "";
  return term.namespaces.includes(namespace) ||
    (term.namespaceSelector !== undefined && matchesSelector(term.namespaceSelector, labelsOf(namespace)));
}
