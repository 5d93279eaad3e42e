/** Names what a real cluster's admission may do differently. */
import type {
  MatchResources,
  Namespace,
  Pod,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  ValidatingWebhookConfiguration,
} from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import {
  controllerRevisions,
  defineResource,
  endpoints,
  endpointSlices,
  jobs,
  persistentVolumeClaims,
  pods,
  replicaSets,
} from "../../../api/resources.ts";
import { isAdmissionConfigResource, isMatched, type Matcher } from "../../../apiserver/admission/webhooks/match.ts";
import { keyOf } from "../../../client/cache.ts";
import { groupOf, infoOfObject, nameOf, namespaceOf, ofKind, podPartOf } from "../../objects/objects.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { byKey } from "../volumes.ts";
import { infoOfVersion, servedVersionOf } from "../writes/custom_checks.ts";
import { definitionOf, definitionsIn } from "../writes/custom_resources.ts";
import { nodeSelectorsOf } from "../writes/namespace_selectors.ts";

/** Controllers create these for a workload, in its pods' namespace and mostly with their labels. */
const madeByControllers = [replicaSets, jobs, persistentVolumeClaims];

/**
 * @param all the objects of the cluster and the application
 * @param newPods one pod of each workload
 * @param evaluated the bindings whose policies have seen every creation
 * @param updated the manifests that the cluster has or may have. No policy has seen an update.
 */
export function admissionRemarks(
  all: readonly KubeObject[],
  given: readonly KubeObject[],
  newPods: readonly Pod[],
  evaluated: ReadonlySet<KubeObject>,
  updated: readonly KubeObject[],
): Remark[] {
  const namespaces = byKey(ofKind<Namespace>(all, "Namespace"));
  const labelsOf = namespaceLabelsIn(all);
  const definitions = definitionsIn(all);
  function infoOf(object: KubeObject) {
    const { apiVersion = "", kind = "" } = object;
    const definition = definitionOf(object, definitions);
    const version = definition && servedVersionOf(definition, object);
    if (definition !== undefined && version !== undefined) return infoOfVersion(definition, version);
    const plural = `${kind.toLowerCase().replace(/(?<![aeiou])y$/, "ie").replace(/(s|x|ch|sh)$/, "$1e")}s`;
    return infoOfObject(object) ?? defineResource(groupOf(object), apiVersion.split("/").at(-1) ?? "", kind, plural);
  }
  const writeOf = (operation: "CREATE" | "UPDATE", object: KubeObject, info = infoOf(object)) => (
    { operation, info, subresource: "", namespace: info.namespaced ? namespaceOf(object) : "", object, old: null }
  );
  const writes = [
    ...newPods.map((pod) => writeOf("CREATE", pod, pods)),
    ...given.flatMap((each) => [writeOf("CREATE", each), writeOf("UPDATE", each)]),
  ].filter(({ info }) => !isAdmissionConfigResource(info));
  const webhooks = ["Mutating", "Validating"]
    .flatMap((type) => ofKind<ValidatingWebhookConfiguration>(all, `${type}WebhookConfiguration`))
    .filter(({ webhooks = [] }) => webhooks.some((hook) => writes.some((it) => isMatched(hook, it, labelsOf))));
  const ofControllers = newPods.flatMap((pod) => madeByControllers.map((info) => writeOf("CREATE", pod, info)));
  const updates = updated.map((each) => writeOf("UPDATE", each));
  const podNamespaces = new Set(
    [...newPods, ...given.filter((each) => podPartOf(each) !== undefined)].map(namespaceOf),
  );
  const unsent = [...podNamespaces].flatMap(unsentWritesIn);
  const policies = bindingsMatching(all, (binding) => [
    ...unsent,
    ...evaluated.has(binding) ? updates : [...writes, ...ofControllers],
  ]);
  const selecting = newPods.map(namespaceOf).filter((name) => nodeSelectorsOf(namespaces.get(name)).length > 0);
  const mentionOf = (object: KubeObject) => ({ object: nameOf(object), item: keyOf(object) });
  return [
    ...remarkOn("fits", "webhooks-not-run", webhooks.map(mentionOf)),
    ...remarkOn("fits", "policies-not-evaluated", policies.map(mentionOf)),
    ...remarkOn(
      "fits",
      "namespace-selector-assumed",
      selecting.map((name) => mentionOf({ kind: "Namespace", metadata: { name } })),
    ),
  ];
}

type Write = Parameters<typeof isMatched>[1];

/** Returns the requests that controllers, the scheduler and kubelets may send for a workload, and the model never does. */
function unsentWritesIn(namespace: string): Write[] {
  const writeOf = (operation: Write["operation"], info: Write["info"], subresource = ""): Write => (
    { operation, info, subresource, namespace, object: { metadata: { namespace } }, old: null }
  );
  const neverCreated = [controllerRevisions, endpoints, endpointSlices];
  return [
    ...neverCreated.map((info) => writeOf("CREATE", info)),
    ...[pods, ...madeByControllers, ...neverCreated].flatMap((
      info,
    ) => [writeOf("UPDATE", info), writeOf("DELETE", info)]),
    ...[pods, ...madeByControllers].map((info) => writeOf("UPDATE", info, "status")),
    ...["binding", "eviction"].map((subresource) => writeOf("CREATE", pods, subresource)),
  ];
}

/** Returns the bindings that may refuse or change a replacement of one of these pods. No policy is asked about those. */
export function bindingsOnReplacements(all: readonly KubeObject[], evicted: readonly Pod[]): KubeObject[] {
  const writes = evicted.map((object) => (
    { operation: "CREATE", info: pods, subresource: "", namespace: namespaceOf(object), object, old: null } as const
  ));
  return bindingsMatching(all, ({ spec }) => spec?.validationActions?.includes("Deny") === false ? [] : writes);
}

function bindingsMatching(
  all: readonly KubeObject[],
  writesFor: (binding: ValidatingAdmissionPolicyBinding) => readonly Write[],
): KubeObject[] {
  const labelsOf = namespaceLabelsIn(all);
  return ["Mutating", "Validating"].flatMap((type) => {
    const byName = byKey(ofKind<ValidatingAdmissionPolicy>(all, `${type}AdmissionPolicy`));
    return ofKind<ValidatingAdmissionPolicyBinding>(all, `${type}AdmissionPolicyBinding`).filter((binding) => {
      const { policyName = "", matchResources } = binding.spec ?? {};
      const matchers = [byName.get(policyName)?.spec?.matchConstraints, matchResources].map((each) =>
        widestMatcherOf(each)
      );
      return writesFor(binding).some((it) => matchers.every((matcher) => isMatched(matcher, it, labelsOf)));
    });
  });
}

function namespaceLabelsIn(all: readonly KubeObject[]): (name: string) => Record<string, string> {
  const namespaces = byKey(ofKind<Namespace>(all, "Namespace"));
  return (name) => ({ "kubernetes.io/metadata.name": name, ...namespaces.get(name)?.metadata?.labels });
}

/** Returns a matcher for all that a policy or a binding may match: exclusions, names, versions and objects' labels are left out. */
function widestMatcherOf(
  { resourceRules = [], namespaceSelector = {} }: MatchResources = {},
): Matcher {
  const any = ["*"];
  const everything = { operations: any, apiGroups: any, resources: ["*/*"] };
  const rules = (resourceRules.length === 0 ? [everything] : resourceRules).map((rule) => ({
    ...rule,
    apiVersions: any,
  }));
  return { rules, namespaceSelector, objectSelector: {} };
}
