/** This module decides which objects may be propagated, and which policies apply to one. */
import { limitedPreemptionAnnotation } from "../../api/federation.ts";
import { getPath, text } from "../../api/json_value.ts";
import { matchesSelector, trySelectorFromObject } from "../../api/labels.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { LabelSelector } from "../../api/gen/types.ts";
import type {
  Cluster,
  ClusterAffinity,
  OverridePolicy,
  Placement,
  PropagationPolicy,
  ResourceSelector,
  Template,
} from "../types.ts";
import {
  clusterPolicyAnnotation,
  importManagedByValue,
  kindKey,
  policyAnnotation,
  skipNamespaceLabel,
  summaryLabel,
} from "./names.ts";

/** Whether the namespace is private to each cluster: `kube-*`, or `karmada-*`, where member credentials are kept. */
function isReserved(namespace: string): boolean {
  return namespace.startsWith("kube-") || namespace.startsWith("karmada-");
}

export function isPropagatedKind(key: string): boolean {
  const group = key.slice(0, key.indexOf("/"));
  return !group.endsWith(".karmada.io") && !["/Event", "events.k8s.io/Event", "/Node"].includes(key);
}

/** Labels that mark the roles, bindings and APIServices that every apiserver creates itself. */
const builtInLabels = ["kubernetes.io/bootstrapping", "kube-aggregator.kubernetes.io/automanaged"];

/** False for the hub's own objects, which no policy may send to a member. */
export function canPropagate(template: Readonly<Template>): boolean {
  const { namespace = "", name = "", labels = {} } = template.metadata ?? {};
  if (isReserved(namespace) || Object.hasOwn(labels, summaryLabel)) return false;
  if (builtInLabels.some((label) => Object.hasOwn(labels, label))) return false;
  switch (kindKey(template)) {
    case "scheduling.k8s.io/PriorityClass":
      return !name.startsWith("system-");
    case "networking.k8s.io/ServiceCIDR":
      return name !== "kubernetes";
    case "/Namespace":
      return !isReserved(name) && name !== "default";
    case "/ConfigMap":
      return name !== "kube-root-ca.crt";
    case "/Service":
    case "/Endpoints":
      return namespace !== "default" || name !== "kubernetes";
    case "discovery.k8s.io/EndpointSlice":
      return (namespace !== "default" || name !== "kubernetes") &&
        labels["endpointslice.kubernetes.io/managed-by"] !== importManagedByValue;
    case "apiextensions.k8s.io/CustomResourceDefinition":
      return isPropagatedKind(`${text(getPath(template, "spec", "group"))}/`);
    default:
      return true;
  }
}

/** An invalid selector selects nothing. */
function matchesLabels(selector: LabelSelector, { metadata }: Readonly<KubeObject>): boolean {
  const parsed = trySelectorFromObject(selector);
  return parsed !== undefined && matchesSelector(parsed, metadata?.labels);
}

/** 0 if no selector matches; otherwise 3 for a match by name, 2 by labels, and 1 by kind alone. */
function precision(policy: Readonly<KubeObject>, selectors: readonly ResourceSelector[], template: Readonly<Template>) {
  const { namespace, name } = template.metadata ?? {};
  const own = policy.metadata?.namespace;
  // A namespaced policy cannot select objects in other namespaces, or cluster-scoped ones.
  if (own !== undefined && own !== namespace) return 0;
  const each = selectors.map((selector) => {
    if (kindKey(selector) !== kindKey(template) || (selector.namespace && selector.namespace !== namespace)) return 0;
    if (selector.name) return selector.name === name ? 3 : 0;
    return selector.labelSelector === undefined ? 1 : matchesLabels(selector.labelSelector, template) ? 2 : 0;
  });
  return Math.max(0, ...each);
}

/** Returns a policy's index keys: `KIND/NAMESPACE/NAME` for each selector, with unspecified parts left empty. */
export function selectorKeys(policy: Readonly<PropagationPolicy | OverridePolicy>): string[] {
  const own = policy.metadata?.namespace;
  const { resourceSelectors = [] } = policy.spec;
  if (resourceSelectors.length === 0) return [`*/*/${own ?? ""}/`];
  const keys = resourceSelectors.map((each) => `${kindKey(each)}/${own ?? each.namespace ?? ""}/${each.name ?? ""}`);
  return [...new Set(keys)];
}

/** The values of {@linkcode selectorKeys} that may select the template. */
export function selectorKeysMatching(template: Readonly<Template>): string[] {
  const { namespace = "", name = "" } = template.metadata ?? {};
  const kind = kindKey(template);
  return [...new Set([namespace, ""])].flatMap((
    where,
  ) => [`${kind}/${where}/${name}`, `${kind}/${where}/`, `*/*/${where}/`]);
}

const everyMember: Placement = { clusterTolerations: [{ operator: "Exists" }] };

/** The implicit policy that sends namespaces to every member. It has no name, so bindings do not record it. */
const namespacePolicy: PropagationPolicy = { spec: { resourceSelectors: [], placement: everyMember } };

export function policyAnnotationsOf({ metadata }: Readonly<PropagationPolicy>): Record<string, string> {
  if (metadata?.name === undefined) return {};
  return { [metadata.namespace === undefined ? clusterPolicyAnnotation : policyAnnotation]: metadata.name };
}

/**
 * Picks a template's policy in Karmada's order: namespaced before cluster-wide, then by priority, selector precision
 * and name. The binding's current policy wins while it still matches, unless a higher-ranked one preempts it.
 */
export function selectPolicy(
  template: Readonly<Template>,
  candidates: readonly Readonly<PropagationPolicy>[],
  binding: Readonly<KubeObject> | undefined,
): Readonly<PropagationPolicy> | undefined {
  const outranks = (a: PropagationPolicy, b: PropagationPolicy) =>
    Number(a.metadata?.namespace !== undefined) - Number(b.metadata?.namespace !== undefined) ||
    (a.spec.priority ?? 0) - (b.spec.priority ?? 0);
  const ranked = candidates.map((policy) => ({
    policy,
    precision: precision(policy, policy.spec.resourceSelectors, template),
  }))
    .filter((each) => each.precision > 0)
    .sort((a, b) => outranks(b.policy, a.policy) || b.precision - a.precision || compareNames(a.policy, b.policy))
    .map(({ policy }) => policy);
  const annotations = binding?.metadata?.annotations ?? {};
  const currentPolicy = ranked.find((policy) =>
    Object.entries(policyAnnotationsOf(policy)).some(([key, name]) => annotations[key] === name)
  );
  const chosen = currentPolicy === undefined
    ? ranked[0]
    : ranked.find((each) => mayPreempt(each, currentPolicy) && outranks(each, currentPolicy) > 0) ?? currentPolicy;
  const isAutomatic = kindKey(template) === "/Namespace" && template.metadata?.labels?.[skipNamespaceLabel] !== "true";
  if (!isAutomatic) return chosen;
  // Always use every member: a narrower placement would delete the namespace and its contents from the others.
  return chosen === undefined ? namespacePolicy : { ...chosen, spec: { ...chosen.spec, placement: everyMember } };
}

function mayPreempt({ metadata, spec }: Readonly<PropagationPolicy>, holder: Readonly<PropagationPolicy>): boolean {
  const isLimited = metadata?.annotations?.[limitedPreemptionAnnotation] !== undefined;
  return spec.preemption === "Always" && !(isLimited && holder.metadata?.namespace === undefined);
}

/** Returns the matching overrides in application order: cluster-wide first, then least precise first, then by name. */
export function overridesOf(
  template: Readonly<Template>,
  candidates: readonly Readonly<OverridePolicy>[],
): Readonly<OverridePolicy>[] {
  const scope = (policy: OverridePolicy) => Number(policy.metadata?.namespace !== undefined);
  return [...new Set(candidates)].map((policy) => {
    const { resourceSelectors = [] } = policy.spec;
    const all = [{ apiVersion: template.apiVersion ?? "", kind: template.kind ?? "" }];
    return { policy, precision: precision(policy, resourceSelectors.length > 0 ? resourceSelectors : all, template) };
  }).filter((each) => each.precision > 0)
    .sort((a, b) => scope(a.policy) - scope(b.policy) || a.precision - b.precision || compareNames(a.policy, b.policy))
    .map(({ policy }) => policy);
}

function compareNames(a: Readonly<KubeObject>, b: Readonly<KubeObject>): number {
  const first = a.metadata?.name ?? "";
  const second = b.metadata?.name ?? "";
  return first < second ? -1 : Number(first > second);
}

/** The values of a member's provider, region or zone. A member may span several zones. */
export function clusterFieldValues({ metadata, spec }: Readonly<Cluster>, field: string): string[] {
  const values = field === "zone"
    ? spec.zones ?? [spec.zone]
    : [field === "region" ? spec.region : field === "provider" ? spec.provider : metadata?.name];
  return values.filter((value): value is string => Boolean(value));
}

export function matchesAffinity(affinity: ClusterAffinity | undefined, cluster: Readonly<Cluster>): boolean {
  const { clusterNames = [], exclude = [], labelSelector, fieldSelector } = affinity ?? {};
  const name = cluster.metadata?.name ?? "";
  if (exclude.includes(name) || (clusterNames.length > 0 && !clusterNames.includes(name))) return false;
  if (labelSelector !== undefined && !matchesLabels(labelSelector, cluster)) return false;
  return (fieldSelector?.matchExpressions ?? []).every(({ key, operator, values = [] }) => {
    const own = clusterFieldValues(cluster, key);
    const listed = (value: string) => values.includes(value);
    return operator === "In" ? own.length > 0 && own.every(listed) : !own.some(listed);
  });
}
