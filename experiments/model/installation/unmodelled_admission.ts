/** Names what a real cluster's admission may do differently. */
import type { Namespace, Pod, ValidatingWebhookConfiguration } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { defineResource, pods } from "../../../api/resources.ts";
import { isAdmissionConfigResource, isMatched } from "../../../apiserver/admission/webhooks/match.ts";
import { keyOf } from "../../../client/cache.ts";
import { groupOf, infoOfObject, nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { byKey } from "../volumes.ts";
import { infoOfVersion, servedVersionOf } from "../writes/custom_checks.ts";
import { definitionOf, definitionsIn } from "../writes/custom_resources.ts";
import { nodeSelectorsOf } from "../writes/namespace_selectors.ts";

/**
 * @param all the objects of the cluster and the application
 * @param newPods one pod of each workload
 * @param evaluated the bindings whose policies have seen every request
 */
export function admissionRemarks(
  all: readonly KubeObject[],
  given: readonly KubeObject[],
  newPods: readonly Pod[],
  evaluated: ReadonlySet<KubeObject>,
): Remark[] {
  const namespaces = byKey(ofKind<Namespace>(all, "Namespace"));
  const labelsOf = (name: string) => ({
    "kubernetes.io/metadata.name": name,
    ...namespaces.get(name)?.metadata?.labels,
  });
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
  const policies = ["Mutating", "Validating"].flatMap((type) => ofKind(all, `${type}AdmissionPolicyBinding`))
    .filter((each) => !evaluated.has(each));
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
