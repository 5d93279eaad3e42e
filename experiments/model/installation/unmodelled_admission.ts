/** Names what a real cluster's admission may do differently. */
import type {
  Pod,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  ValidatingWebhookConfiguration,
} from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { keyOf } from "../../../client/cache.ts";
import { nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";
import { byKey } from "../volumes.ts";
import type { ClusterApi } from "../writes/cluster_api.ts";
import {
  type ApiRequest,
  type InstalledObjects,
  laterRequestsIn,
  neededRequestsOf,
  podCreationOf,
} from "./api_requests.ts";
import { RequestMatcher } from "./request_matching.ts";

/** These remarks name webhooks and policies that were not run. */
export const uncheckedAdmissionCodes: ReadonlySet<Remark["code"]> = new Set([
  "webhooks-not-run",
  "policies-absent",
  "policies-may-deny",
  "policies-may-deny-replacements",
  "policies-may-deny-evictions",
  "policies-may-deny-others",
]);

const unsentReasons = {
  update: "no policy is asked about an update",
  controller: "no policy is asked about that request of a controller or the scheduler",
  definition: "the input lacks the CRD of a custom resource",
  deletion: "no policy is asked about an object that Helm deletes",
  unlisted: "the release may have an object that the input lacks, and that Helm deletes",
  namespace: "no policy is asked about a new namespace, or about the objects that controllers create in it",
  account: "the input lacks the ServiceAccount default, which the pods need and a controller must create",
  "unlisted account": "the input does not show the ServiceAccount default, which the pods need; add sa to the dump",
  revision: "no policy is asked about the Secret in which Helm records the release",
  scale: "no policy is asked about the request of an autoscaler",
} satisfies Record<NonNullable<ApiRequest["unsent"]>, string>;

interface Binding {
  readonly object: ValidatingAdmissionPolicyBinding;
  /** It is undefined if the input lacks the policies. */
  readonly policy: ValidatingAdmissionPolicy | undefined;
  readonly canDeny: boolean;
  readonly mayMatch: (request: ApiRequest) => boolean;
}

export function admissionRemarks(
  installed: InstalledObjects,
  api: Pick<ClusterApi, "bindings" | "skippedBindings">,
): Remark[] {
  const { all } = installed;
  const cluster = [...installed.present.values()];
  const matcher = new RequestMatcher([...cluster, ...all], ofKind(cluster, "Namespace").length > 0);
  const bindings = bindingsIn(all, cluster, matcher);
  const configurations = ["Mutating", "Validating"]
    .flatMap((type) => ofKind<ValidatingWebhookConfiguration>(all, `${type}WebhookConfiguration`));
  const needed = bindings.length + configurations.length > 0 ? neededRequestsOf(installed) : [];

  /** Returns why the binding has not seen a request that it may match, if there is one. */
  function gapOf({ object, policy, mayMatch }: Binding): string | undefined {
    const matched = needed.filter(mayMatch);
    if (matched.length === 0) return undefined;
    if (isMutating(object)) return "no mutating policy is run";
    if (!api.bindings.has(object)) return api.skippedBindings.get(object) ?? "the application brings it";
    if (
      [policy?.spec?.matchConstraints, object.spec?.matchResources].some((each) => matcher.readsUnknownLabels(each))
    ) {
      return "the input lacks the namespaces, whose labels it selects";
    }
    const unsent = matched.find((request) => request.unsent !== undefined)?.unsent;
    return unsent && unsentReasons[unsent];
  }

  const absent: Mention[] = [];
  const denying: Mention[] = [];
  const remaining: Mention[] = [];
  for (const binding of bindings) {
    const reason = gapOf(binding);
    const mention = mentionOf(binding.object);
    if (!binding.canDeny && !isMutating(binding.object)) continue;
    if (reason === undefined) {
      // The list of a cluster's requests is never complete, so no binding that can deny goes without a mention.
      if (binding.canDeny) remaining.push(mention);
    } else if (binding.policy === undefined) absent.push(mention);
    else denying.push({ ...mention, reason });
  }
  // Whether the cluster has an object may be unknown, so a webhook for either operation is named.
  const writes = needed.filter(({ unsent }) => unsent !== "controller")
    .flatMap((each): ApiRequest[] =>
      each.name === undefined || each.operation === "DELETE"
        ? [each]
        : [{ ...each, operation: "CREATE" }, { ...each, operation: "UPDATE" }]
    );
  const webhooks = configurations
    .filter(({ webhooks = [] }) => webhooks.some((hook) => writes.some((it) => matcher.matchesWebhook(hook, it))));
  return [
    ...remarkOn("policies-absent", absent),
    ...remarkOn("policies-may-deny", denying),
    ...remarkOn("webhooks-not-run", webhooks.map(mentionOf)),
    ...remarkOn("policies-may-deny-others", remaining),
  ];
}

/** Returns the bindings that may refuse or change a replacement of one of these pods. No policy is asked about those. */
export function bindingsOnReplacements(all: readonly KubeObject[], evicted: readonly Pod[]): KubeObject[] {
  const requests = evicted.map(podCreationOf);
  return bindingsIn(all, all, new RequestMatcher(all, ofKind(all, "Namespace").length > 0))
    .filter(({ object, canDeny, mayMatch }) => (canDeny || isMutating(object)) && requests.some(mayMatch))
    .map(({ object }) => object);
}

export function replacementPolicyRemarks(all: readonly KubeObject[], evicted: readonly Pod[]): Remark[] {
  return remarkOn("policies-may-deny-replacements", bindingsOnReplacements(all, evicted).map(mentionOf));
}

/** The verdict is about the nodes' absence, so a binding that may block their drain leaves it as it is. */
export function evictionPolicyRemarks(all: readonly KubeObject[], evicted: readonly Pod[]): Remark[] {
  if (evicted.length === 0) return [];
  const names = new Set([...bindingsOnEvictions(all, evicted.map(namespaceOf)).values()].flat());
  const mentions = [...names].map((name) =>
    mentionOf({ kind: "ValidatingAdmissionPolicyBinding", metadata: { name } })
  );
  return remarkOn("policies-may-deny-evictions", mentions);
}

/** The apiserver ignores a binding without a policy, and a cluster's other policies show that this one is absent. */
function bindingsIn(all: readonly KubeObject[], cluster: readonly KubeObject[], matcher: RequestMatcher): Binding[] {
  return ["Mutating", "Validating"].flatMap((type) => {
    const policies = byKey(ofKind<ValidatingAdmissionPolicy>(all, `${type}AdmissionPolicy`));
    const hasAllPolicies = ofKind(cluster, `${type}AdmissionPolicy`).length > 0;
    const objects = byKey(ofKind<ValidatingAdmissionPolicyBinding>(all, `${type}AdmissionPolicyBinding`));
    return [...objects.values()].flatMap((object) => {
      const { policyName = "", matchResources, validationActions = [] } = object.spec ?? {};
      const policy = policies.get(policyName);
      if (policy === undefined && hasAllPolicies) return [];
      const mayMatch = (request: ApiRequest) =>
        matcher.mayMatch(policy?.spec?.matchConstraints, request) && matcher.mayMatch(matchResources, request);
      return { object, policy, canDeny: validationActions.includes("Deny"), mayMatch };
    });
  });
}

function isMutating({ kind }: KubeObject): boolean {
  return kind === "MutatingAdmissionPolicyBinding";
}

function mentionOf(object: KubeObject): Mention {
  return { object: nameOf(object), item: keyOf(object) };
}

/**
 * Returns, for each of these namespaces, the names of the bindings that may deny the eviction of one of its pods. An
 * `objectSelector` rules none out, because it sees the Eviction and not the pod.
 */
export function bindingsOnEvictions(all: readonly KubeObject[], namespaces: Iterable<string>): Map<string, string[]> {
  const known = new Set(ofKind(all, "Namespace").map(keyOf));
  const [ifKnown = [], ifUnknown = []] = [true, false].map((knowsLabels) =>
    bindingsIn(all, all, new RequestMatcher(all, knowsLabels)).filter(({ canDeny }) => canDeny)
  );
  return new Map([...new Set(namespaces)].map((namespace) => {
    const evictions = laterRequestsIn(namespace).filter(({ subresource }) => subresource === "eviction");
    const matching = (known.has(namespace) ? ifKnown : ifUnknown).filter(({ mayMatch }) => evictions.some(mayMatch));
    return [namespace, matching.map(({ object }) => keyOf(object))];
  }));
}
