import { isStored } from "../../unstored_resources.ts";
import type { MatchResources, ParamKind, ParamRef } from "../../../api/gen/types.ts";
import { compareStrings } from "../../../api/go_text.ts";
import { matchesSelector, trySelectorFromObject } from "../../../api/labels.ts";
import { apiVersionOf, type ResourceInfo } from "../../../api/resources.ts";
import { type CachedObject, parseCached } from "../../watchcache/cached.ts";
import { convertAllToServed } from "../../watchcache/conversion.ts";
import type { AdmissionDeps, DynamicWrite } from "../plugin.ts";
import { requestNamespace } from "../webhooks/call.ts";
import { equivalentResources } from "../webhooks/equivalents.ts";
import { matchedAs, selectorsMatch } from "../webhooks/match.ts";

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
  /** The version of the resource in which the policy sees the write. */
  readonly info: ResourceInfo;
  /** The error in the configuration of the binding or of the policy, or "" for none. */
  readonly problem: string;
  /** Whether the problem is in the policy itself, so that its message names no binding. */
  readonly isPolicyProblem?: true;
}

/** Returns the policies that match a write, ordered by their names and then by those of their bindings. */
export async function matchBindings<P extends PolicyLike, B extends BindingLike>(
  needs: AdmissionDeps,
  kinds: { readonly policies: ResourceInfo; readonly bindings: ResourceInfo },
  it: DynamicWrite,
): Promise<MatchedBinding<P, B>[]> {
  const { cache: bindings } = needs.strategy(kinds.bindings);
  if (bindings.size === 0) return [];
  const { cache: policies } = needs.strategy(kinds.policies);
  const matched: MatchedBinding<P, B>[] = [];
  for (const cached of bindings.list("")) {
    // The cast is safe: the object was validated when it was written, and is only read here.
    const binding = cached.parsed as unknown as B;
    const owner = policies.get("", binding.spec?.policyName ?? "");
    if (owner === undefined) continue;
    const policy = owner.parsed as unknown as P;
    const { matchConstraints, paramKind } = policy.spec ?? {};
    const info = matchConstraints === undefined ? null : matchedVersion(needs, matchConstraints, it);
    if (info === null) continue;
    const paramInfo = paramKind &&
      needs.catalog.resources.find((each) =>
        each.kind === paramKind.kind && apiVersionOf(each) === paramKind.apiVersion && isStored(each)
      );
    if (paramKind !== undefined && paramInfo === undefined) {
      matched.push({
        policy,
        binding,
        owner,
        info,
        params: [],
        problem: unknownKind(paramKind),
        isPolicyProblem: true,
      });
    } else if (matchedVersion(needs, binding.spec?.matchResources ?? {}, it) !== null) {
      const { params, problem } = await paramsOf(needs, paramInfo, binding.spec?.paramRef, it);
      matched.push({
        policy,
        binding,
        owner,
        info,
        params,
        problem: problem && `failed to configure binding: ${problem}`,
      });
    }
  }
  return matched.sort((a, b) => compareStrings(a.owner.name, b.owner.name));
}

function unknownKind({ apiVersion = "", kind = "" }: ParamKind): string {
  const text = `${apiVersion.includes("/") ? "" : "/"}${apiVersion}, Kind=${kind}`;
  return `failed to configure policy: failed to find resource referenced by paramKind: '${text}'`;
}

/** Returns the version of the resource in which a write is matched, or null if it is not. */
function matchedVersion(needs: AdmissionDeps, match: MatchResources, it: DynamicWrite): ResourceInfo | null {
  const { resourceRules = [], excludeResourceRules = [] } = match;
  const versionFor = (rules: typeof resourceRules) =>
    matchedAs({ ...match, rules }, it, () => equivalentResources(needs, it.info));
  // A binding without resource rules matches whatever its policy matches.
  const info = resourceRules.length === 0 ? it.info : versionFor(resourceRules);
  if (info === null || versionFor(excludeResourceRules) !== null) return null;
  return selectorsMatch(match, it, it.namespaceObject?.metadata?.labels ?? {}) ? info : null;
}

type Params = Pick<MatchedBinding<unknown, unknown>, "params" | "problem">;

async function paramsOf(
  needs: AdmissionDeps,
  info: ResourceInfo | undefined,
  ref: ParamRef | undefined,
  it: DynamicWrite,
): Promise<Params> {
  if (info === undefined || ref === undefined) return { params: [null], problem: "" };
  const missing: Params = ref.parameterNotFoundAction === "Allow"
    ? { params: [], problem: "" }
    : { params: [], problem: "no params found for policy binding with `Deny` parameterNotFoundAction" };
  const { cache, applyType } = needs.strategy(info);
  if (!info.namespaced && ref.namespace !== undefined) {
    return { params: [], problem: "paramRef.namespace must not be provided for a cluster-scoped `paramKind`" };
  }
  const namespace = info.namespaced ? ref.namespace ?? requestNamespace(it) : "";
  if (info.namespaced && namespace === "") {
    const problem = "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources";
    return { params: [], problem };
  }
  const selector = trySelectorFromObject(ref.selector ?? {}) ?? [];
  const found = ref.name !== undefined
    ? [cache.get(namespace, ref.name)].filter((each) => each !== undefined)
    : cache.list(namespace).filter((each) => matchesSelector(selector, each.labels));
  if (found.length === 0) return missing;
  const params = (await convertAllToServed(cache.resource, found)).map((each) => parseCached(each));
  // Upstream's informers of built-in kinds drop managedFields, and those of custom resources keep them.
  const isCustom = applyType !== undefined;
  if (!isCustom) { for (const { metadata } of params) delete metadata?.managedFields; }
  return { params, problem: "" };
}
