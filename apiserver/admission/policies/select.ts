import { isStored } from "../../unstored_resources.ts";
import type { MatchResources, ParamKind, ParamRef } from "../../../api/gen/types.ts";
import { matchesSelector, trySelectorFromObject } from "../../../api/labels.ts";
import { apiVersionOf, namespaces, type ResourceInfo } from "../../../api/resources.ts";
import { type CachedObject, parseCached } from "../../watchcache/cached.ts";
import { convertAllToServed } from "../../watchcache/conversion.ts";
import type { AdmissionAttributes, AdmissionDeps } from "../plugin.ts";
import { isAdmissionConfigResource, isMatched, ruleMatches } from "../webhooks/match.ts";

/** The fields that validating and mutating policies share. */
interface PolicyLike {
  readonly metadata?: { readonly name?: string };
  readonly spec?: { readonly matchConstraints?: MatchResources; readonly paramKind?: ParamKind };
}

interface BindingLike {
  readonly metadata?: { readonly name?: string };
  readonly spec?: {
    readonly policyName?: string;
    readonly matchResources?: MatchResources;
    readonly paramRef?: ParamRef;
  };
}

/** A policy and one of its bindings, both matching a write. */
export interface MatchedBinding<P, B> {
  readonly policy: P;
  readonly binding: B;
  /** The policy's cache entry, whose identity keys the cache of parsed expressions. */
  readonly owner: CachedObject;
  /** The parameter objects that the binding selects, or `[null]` if the policy takes none. */
  readonly params: readonly unknown[];
  /** The error in the binding, or "" for none. */
  readonly problem: string;
}

/** Returns the policies that match a write, ordered by binding name. */
export async function matchBindings<P extends PolicyLike, B extends BindingLike>(
  needs: AdmissionDeps,
  kinds: { readonly policies: ResourceInfo; readonly bindings: ResourceInfo },
  it: AdmissionAttributes,
): Promise<MatchedBinding<P, B>[]> {
  const { cache: bindings } = needs.strategy(kinds.bindings);
  if (bindings.size === 0 || isAdmissionConfigResource(it.info)) return [];
  const { cache: policies } = needs.strategy(kinds.policies);
  const matched: MatchedBinding<P, B>[] = [];
  for (const cached of bindings.list("")) {
    // The cast is safe: the object was validated when it was written, and is only read here.
    const binding = cached.parsed as unknown as B;
    const owner = policies.get("", binding.spec?.policyName ?? "");
    if (owner === undefined) continue;
    const policy = owner.parsed as unknown as P;
    if (!applies(needs, policy.spec?.matchConstraints, it)) continue;
    if (binding.spec?.matchResources !== undefined && !applies(needs, binding.spec.matchResources, it)) continue;
    const found = await paramsOf(needs, policy.spec?.paramKind, binding.spec?.paramRef, it);
    matched.push({ policy, binding, owner, ...found });
  }
  return matched;
}

function applies(needs: AdmissionDeps, match: MatchResources | undefined, it: AdmissionAttributes): boolean {
  if (match === undefined) return false;
  const named = (names: readonly string[] | undefined) => names === undefined || names.includes(it.name);
  const rules = (match.resourceRules ?? []).filter((rule) => named(rule.resourceNames));
  // A binding without resource rules matches whatever its policy matches.
  if (match.resourceRules !== undefined && !rules.some((rule) => ruleMatches(rule, it))) return false;
  const excluded = (match.excludeResourceRules ?? []).some((rule) =>
    named(rule.resourceNames) && ruleMatches(rule, it)
  );
  if (excluded) return false;
  const matchAllRules = [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"] }];
  const labelsOf = (name: string) => needs.strategy(namespaces).cache.get("", name)?.labels ?? {};
  return isMatched({ ...match, rules: rules.length > 0 ? rules : matchAllRules }, it, labelsOf);
}

type Params = Pick<MatchedBinding<unknown, unknown>, "params" | "problem">;

async function paramsOf(
  needs: AdmissionDeps,
  kind: ParamKind | undefined,
  ref: ParamRef | undefined,
  it: AdmissionAttributes,
): Promise<Params> {
  if (kind === undefined || ref === undefined) return { params: [null], problem: "" };
  const missing: Params = ref.parameterNotFoundAction === "Allow"
    ? { params: [], problem: "" }
    : { params: [], problem: "no params found for policy binding with `Deny` parameterNotFoundAction" };
  const info = needs.catalog.resources.find((each) =>
    each.kind === kind.kind && apiVersionOf(each) === kind.apiVersion
  );
  if (info === undefined || !isStored(info)) return missing;
  const { cache } = needs.strategy(info);
  if (!info.namespaced && ref.namespace !== undefined) {
    return { params: [], problem: "paramRef.namespace must not be provided for a cluster-scoped `paramKind`" };
  }
  const namespace = info.namespaced ? ref.namespace ?? it.namespace : "";
  if (info.namespaced && namespace === "") {
    const problem = "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources";
    return { params: [], problem };
  }
  const selector = trySelectorFromObject(ref.selector ?? {}) ?? [];
  const found = ref.name !== undefined
    ? [cache.get(namespace, ref.name)].filter((each) => each !== undefined)
    : cache.list(namespace).filter((each) => matchesSelector(selector, each.labels));
  if (found.length === 0) return missing;
  return { params: (await convertAllToServed(cache.resource, found)).map((each) => parseCached(each)), problem: "" };
}
