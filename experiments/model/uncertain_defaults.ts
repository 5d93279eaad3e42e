/** Finds the new pods of which the input does not show what a LimitRange gives them. */
import type { LimitRange, Pod, ResourceQuota } from "../../api/gen/types.ts";
import { clone } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers } from "../../api/pods.ts";
import { parseQuantity } from "../../api/quantity.ts";
import { matchesQuotaScopes } from "../../api/quota.ts";
import { pods } from "../../api/resources.ts";
import { setPodDefaults } from "../../api/rules/pod_defaults.ts";
import { setDefaultLimits } from "../../apiserver/admission/limit_ranger.ts";
import { nameOf, namespaceOf, ofKind, ownerNameOf, podPartOf } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { messageOf } from "./api_errors.ts";
import type { ClusterContents, ClusterPod } from "./contents.ts";
import {
  annotatedDefaultsOf,
  checkResources,
  isLarger,
  isSizedByAutoscaler,
  limitRangerAnnotation,
  type ResourceField,
  settledTemplateOf,
  withoutDefaultResources,
  withoutFields,
  withoutKnownDefaults,
} from "./default_resources.ts";
import { injectedBefore, templateKeyOf } from "./injection.ts";
import { Quotas } from "./placement/quotas.ts";
import { type Remark, remarkOn } from "./remark.ts";

type DefaultsTest = (pod: Readonly<Pod>, template?: Readonly<Pod>) => boolean;

/**
 * Returns a test of whether the successor of a running pod may be refused or larger, in a way that the input does not
 * show. A value that no LimitRange of the input explains may be from one that was deleted or changed. But that
 * LimitRange may also be missing from the input, or a webhook may set the value. If the input shows the change, the
 * successor is admitted with it, and is not in doubt.
 */
export function doubtfulDefaultsTestOf(
  { objects, listedKinds }: Pick<ClusterContents, "objects" | "listedKinds">,
): DefaultsTest {
  const ranges = Map.groupBy(ofKind<LimitRange>(objects, "LimitRange"), namespaceOf);
  const quotas = Map.groupBy(ofKind<ResourceQuota>(objects, "ResourceQuota"), namespaceOf);
  const unusedQuotas = new Quotas(objects, { present: [], reported: [], ended: [] });
  function admit(given: Readonly<Pod>) {
    const namespace = namespaceOf(given);
    const pod: Pod = clone(given);
    const own = ranges.get(namespace) ?? [];
    setDefaultLimits(own, pod);
    const restore = unusedQuotas.save(namespace);
    const failsQuota = unusedQuotas.charge(pods, pod) !== undefined;
    restore();
    const counting = new Set(quotas.get(namespace)?.filter((each) => matchesQuotaScopes(each, pods, pod)));
    return { pod, counting, failsQuota, failsRange: messageOf(() => checkResources(own, pod)) !== undefined };
  }
  return (pod, template) => {
    const namespace = namespaceOf(pod);
    const isAnnotated = pod.metadata?.annotations?.[limitRangerAnnotation] !== undefined;
    if (!isAnnotated || !ranges.has(namespace) && !quotas.has(namespace)) return false;
    const modelled = admit(withoutKnownDefaults(pod, listedKinds));
    if (modelled.failsQuota) return false;
    const bare = withoutDefaultResources(pod, template);
    const plain = admit(bare);
    const isWorse = ({ failsQuota, counting }: typeof plain) => failsQuota || !counting.isSubsetOf(modelled.counting);
    if (isWorse(plain)) return true;
    if (plain.failsRange || isSizedByAutoscaler(pod)) return false;
    const fields = unlistedDefaultsOf(bare, template, ranges.get(namespace) ?? []);
    if (fields.length > 0 && isWorse(admit(withoutFields(bare, fields)))) return true;
    // A webhook may have set the other values, as when its request is above the present default limit.
    return fields.some((field) => {
      const other = admit(withoutFields(bare, [field]));
      return other.failsRange || isLarger(amountOf(other.pod, field), amountOf(pod, field) ?? "0");
    });
  };
}

/**
 * Returns the values that may be from another LimitRange than the one that wrote the pod's annotation. A template shows
 * which values are stated, so only the containers without one matter. Of those, only the annotated ones are known to
 * take defaults.
 */
function unlistedDefaultsOf(
  bare: Readonly<Pod>,
  template: Readonly<Pod> | undefined,
  ranges: readonly LimitRange[],
): ResourceField[] {
  const annotated = annotatedDefaultsOf(bare);
  const listed = new Set(annotated.map(({ name }) => name));
  const writers = ranges.map(defaultedNamesOf).filter((names) => !names.isDisjointFrom(listed));
  const mayBeDefault = (name: string) => ![listed, ...writers].some((names) => names.has(name));
  const untemplated = new Set(annotated.map(({ container }) => container))
    .difference(new Set(allContainers(template?.spec).map(({ name }) => name)));
  return allContainers(bare.spec).filter(({ name }) => untemplated.has(name))
    .flatMap(({ name: container, resources }) =>
      (["requests", "limits"] as const).flatMap((kind) =>
        Object.keys(resources?.[kind] ?? {}).filter(mayBeDefault).map((name) => ({ container, kind, name }))
      )
    );
}

function defaultedNamesOf({ spec }: LimitRange): Set<string> {
  return new Set(spec?.limits?.flatMap((item) => Object.keys({ ...item.defaultRequest, ...item.default })));
}

function amountOf({ spec }: Readonly<Pod>, { container, kind, name }: ResourceField): string | undefined {
  return allContainers(spec).find((each) => each.name === container)?.resources?.[kind]?.[name];
}

/** Returns one pod of each group that takes the same defaults. */
export function samplesOf(all: readonly ClusterPod[]): ClusterPod[] {
  const groupOf = ({ pod, owner }: ClusterPod) =>
    JSON.stringify([
      ownerText(owner),
      templateKeyOf(pod),
      pod.metadata?.annotations?.[limitRangerAnnotation],
      isSizedByAutoscaler(pod),
      allContainers(pod.spec).map(({ name, resources }) => [name, resources]),
    ]);
  return [...new Map(all.map((each) => [groupOf(each), each])).values()];
}

export function hasDefaults({ pod }: ClusterPod): boolean {
  return pod.metadata?.annotations?.[limitRangerAnnotation] !== undefined;
}

/** Returns a sample of the running pods whose replacements {@linkcode doubtfulDefaultsTestOf} doubts. */
export function podsWithDefaultsInDoubt(
  contents: Pick<ClusterContents, "objects" | "listedKinds">,
  candidates: readonly ClusterPod[],
): ClusterPod[] {
  const defaulted = candidates.filter(hasDefaults);
  if (defaulted.length === 0) return [];
  const isInDoubt = doubtfulDefaultsTestOf(contents);
  // A stand-in for a ReplicaSet has no UID, and a template without meaning.
  const replicaSets = new Map(
    ofKind(contents.objects, "ReplicaSet").filter(({ metadata }) => metadata?.uid).map((each) => [nameOf(each), each]),
  );
  return samplesOf(defaulted).filter(({ pod, owner }) =>
    isInDoubt(pod, podPartOf(replicaSets.get(ownerNameOf(pod)) ?? {})?.pod ?? settledTemplateOf(owner))
  );
}

/**
 * Returns a test of whether a new pod takes a default on which the LimitRanges of its namespace disagree. Kubernetes
 * applies them in no fixed order, so each pod may get another value. A limit matters only if it can get the
 * pod refused.
 */
export function conflictingDefaultsTestOf(
  objects: readonly KubeObject[],
): (namespace: string, pod: Readonly<Pod>, template?: Readonly<Pod>) => boolean {
  // A manifest's LimitRange replaces the cluster's of the same name.
  const latest = new Map(ofKind<LimitRange>(objects, "LimitRange").map((each) => [nameOf(each), each]));
  const ranges = Map.groupBy(latest.values(), namespaceOf);
  const countingLimits = new Set(
    ofKind<ResourceQuota>(objects, "ResourceQuota")
      .filter(({ spec }) => Object.keys(spec?.hard ?? {}).some((name) => name.startsWith("limits."))).map(namespaceOf),
  );
  return (namespace, pod, template) => {
    const own = ranges.get(namespace) ?? [];
    if (own.length < 2) return false;
    const bare: Pod = clone(withoutDefaultResources(pod, template));
    setPodDefaults(bare);
    const outcomes = own.map((first) => {
      const copy: Pod = clone(bare);
      setDefaultLimits([first, ...own], copy);
      if (messageOf(() => checkResources(own, copy)) !== undefined) return "refused";
      return allContainers(copy.spec).map(({ resources: { requests, limits } = {} }) =>
        [requests, countingLimits.has(namespace) ? limits : {}].map((amounts = {}) =>
          Object.entries(amounts).map(([name, amount]) => `${name}=${parseQuantity(amount).nanos}`).sort()
        )
      ).join(";");
    });
    return new Set(outcomes).size > 1;
  };
}

/** The pods of a question that take defaults. */
export interface DefaultedPods {
  /** The evicted pods that have got a node. */
  readonly replacements: readonly ClusterPod[];
  /** All pods that are new, including the replacements. */
  readonly created: readonly ClusterPod[];
  /** The pods that the manifests' templates give, with the injected containers of the running ones. */
  readonly added: readonly ClusterPod[];
}

export function defaultsRemarks(contents: ClusterContents, { replacements, created, added }: DefaultedPods): Remark[] {
  const ownersOf = (all: readonly ClusterPod[]) => new Set(all.map(({ owner }) => ownerText(owner)));
  const hasConflict = conflictingDefaultsTestOf(contents.objects);
  const atRandom = samplesOf(created).filter(({ pod, owner }) =>
    hasConflict(owner.namespace, pod, podPartOf(owner.object ?? {})?.pod)
  );
  const inDoubt = podsWithDefaultsInDoubt(contents, [...replacements, ...copiedPartsOf(contents, added)]);
  return [
    ...remarkOn("defaults-in-doubt", ownersOf(inDoubt)),
    ...remarkOn("defaults-conflict", ownersOf(atRandom)),
  ];
}

/** Returns the injected parts of the dump's pods that the added pods of the same workload have got too. */
function copiedPartsOf({ pods, replaced }: ClusterContents, added: readonly ClusterPod[]): ClusterPod[] {
  const isAdded = new Set(added);
  const nextOf = new Map(added.map(({ pod, owner }) => [ownerText(owner), pod]));
  const namesIn = (pod?: Readonly<Pod>) => new Set(allContainers(pod?.spec).map(({ name }) => name));
  const running = [...replaced, ...pods].filter((each) => !isAdded.has(each) && nextOf.has(ownerText(each.owner)));
  return [...Map.groupBy(running, ({ owner }) => ownerText(owner))].flatMap(([name, own]) => {
    const [first] = own;
    if (first === undefined) return [];
    const pod = injectedBefore(own.map((each) => each.pod), first.owner.object);
    return pod === undefined || namesIn(pod).isDisjointFrom(namesIn(nextOf.get(name))) ? [] : [{ ...first, pod }];
  });
}
