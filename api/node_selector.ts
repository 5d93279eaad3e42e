import { isInvalidMatchAll, matchesSelector, type Requirement, selectorOperators } from "./labels.ts";
import type { Node, NodeSelector, NodeSelectorRequirement, NodeSelectorTerm, Pod } from "./gen/types.ts";

interface Term {
  readonly labels: readonly Requirement[];
  readonly fields: readonly Requirement[];
}

export interface CompiledAffinity {
  /** `spec.nodeSelector`, as requirements. */
  readonly selector: readonly Requirement[];
  /** A node must match one of these terms, so an empty list matches none. Null if there is no required affinity. */
  readonly required: readonly Term[] | null;
  readonly preferred: readonly { readonly weight: number; readonly term: Term }[];
  /** The nodes that the required terms allow by `metadata.name`. Null allows any; empty means the terms conflict. */
  readonly nodeNames: ReadonlySet<string> | null;
}

function compileRequirement({ key, operator, values }: NodeSelectorRequirement): Requirement | null {
  const selectorOperator = selectorOperators.get(operator);
  if (selectorOperator === undefined) return null;
  const requirement = { key, operator: selectorOperator, values: values ?? [] };
  return isInvalidMatchAll(requirement) ? null : requirement;
}

/** Compiles a term. Returns null, which matches no node, if it is empty or has an invalid requirement. */
function compileTerm(term: NodeSelectorTerm): Term | null {
  const expressions = term.matchExpressions ?? [];
  const matchFields = term.matchFields ?? [];
  if (expressions.length === 0 && matchFields.length === 0) return null;
  const labels: Requirement[] = [];
  const fields: Requirement[] = [];
  for (const expression of expressions) {
    const requirement = compileRequirement(expression);
    if (requirement === null) return null;
    labels.push(requirement);
  }
  for (const field of matchFields) {
    const requirement = compileRequirement(field);
    const isSupported = requirement !== null && field.values?.length === 1 &&
      (requirement.operator === "in" || requirement.operator === "notin");
    if (!isSupported) return null;
    fields.push(requirement);
  }
  return { labels, fields };
}

function matchesTerm(term: Term, node: Readonly<Node>): boolean {
  if (term.labels.length > 0 && !matchesSelector(term.labels, node.metadata?.labels)) return false;
  return term.fields.length === 0 || matchesSelector(term.fields, { "metadata.name": node.metadata?.name ?? "" });
}

export function compileAffinity(pod: Readonly<Pod>): CompiledAffinity {
  const affinity = pod.spec?.affinity?.nodeAffinity;
  const requiredTerms = affinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const preferred: { weight: number; term: Term }[] = [];
  for (const { weight, preference } of affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []) {
    const term = weight === 0 ? null : compileTerm(preference);
    if (term !== null) preferred.push({ weight, term });
  }
  return {
    selector: Object.entries(pod.spec?.nodeSelector ?? {}).map(([key, value]) => ({
      key,
      operator: "=",
      values: [value],
    })),
    required: requiredTerms === undefined
      ? null
      : requiredTerms.map(compileTerm).filter((term): term is Term => term !== null),
    preferred,
    nodeNames: allowedNodeNames(requiredTerms ?? []),
  };
}

/**
 * Returns the node names that `metadata.name In` requirements allow: intersected within a term, united across terms.
 * Returns null (any node) if some term has no such requirement. @see upstream's NodeAffinity PreFilter
 */
function allowedNodeNames(terms: readonly NodeSelectorTerm[]): ReadonlySet<string> | null {
  const all = new Set<string>();
  for (const term of terms) {
    let names: ReadonlySet<string> | null = null;
    for (const field of term.matchFields ?? []) {
      if (field.key !== "metadata.name" || field.operator !== "In") continue;
      const values = new Set(field.values ?? []);
      names = names === null ? values : values.intersection(names);
    }
    if (names === null) return null;
    for (const name of names) all.add(name);
  }
  return terms.length === 0 ? null : all;
}

/** Whether the node fits `spec.nodeSelector` and the required affinity. */
export function matchesRequiredAffinity(affinity: CompiledAffinity, node: Readonly<Node>): boolean {
  if (affinity.selector.length > 0 && !matchesSelector(affinity.selector, node.metadata?.labels)) return false;
  return affinity.required === null || affinity.required.some((term) => matchesTerm(term, node));
}

export function matchesNodeSelector({ nodeSelectorTerms = [] }: Readonly<NodeSelector>, node: Readonly<Node>): boolean {
  return nodeSelectorTerms.some((each) => {
    const term = compileTerm(each);
    return term !== null && matchesTerm(term, node);
  });
}

export function preferredWeight(affinity: CompiledAffinity, node: Readonly<Node>): number {
  let sum = 0;
  for (const { weight, term } of affinity.preferred) if (matchesTerm(term, node)) sum += weight;
  return sum;
}

/** Returns the labels of its platform that every kubelet sets. Older manifests select by the beta ones. */
export function platformLabels(operatingSystem = "linux", architecture = "amd64"): Record<string, string> {
  const stable = { "kubernetes.io/arch": architecture, "kubernetes.io/os": operatingSystem };
  return { ...betaPlatformLabels(stable), ...stable };
}

/** Returns the beta labels that the node lifecycle controller copies from a node's own. */
export function betaPlatformLabels(labels: Readonly<Record<string, string>> = {}): Record<string, string> {
  const stable = Object.entries(labels).filter(([name]) =>
    name === "kubernetes.io/os" || name === "kubernetes.io/arch"
  );
  return Object.fromEntries(stable.map(([name, value]) => [`beta.${name}`, value]));
}
