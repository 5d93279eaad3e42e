/** Two namespaced CRDs with the same versions: one converts by changing only `apiVersion`, the other by a webhook. */
import type { Json } from "../../../api/json_value.ts";
import { listOf, objectOf } from "../definitions/case.ts";

export const group = "conversions.example.com";

const string = { type: "string" };
const integer = { type: "integer" };

/** @param count the name of the replica count in this version */
function versionOf(name: string, count: string, own: Json, more: Json = {}): Json {
  const ports = listOf(objectOf({ name: string, port: integer }, { required: ["name"] }), {
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": ["name"],
  });
  const spec = objectOf({
    [count]: { ...integer, minimum: 0 },
    color: string,
    tier: string,
    mode: string,
    fault: string,
    ports,
    ...own,
  });
  return {
    name,
    served: true,
    storage: false,
    schema: { openAPIV3Schema: objectOf({ spec, status: objectOf({ ready: integer }) }) },
    subresources: { status: {}, scale: { specReplicasPath: `.spec.${count}`, statusReplicasPath: ".status.ready" } },
    additionalPrinterColumns: [{ name: count, type: "integer", jsonPath: `.spec.${count}` }],
    selectableFields: [{ jsonPath: `.spec.${count}` }],
    ...more,
  };
}

/** Returns the name of the replica count. Without a webhook, all versions must have the same fields. */
export function countOf(kind: string, version: string): string {
  return kind === "Converted" && version === "v2" ? "replicas" : "size";
}

export function definitionOf(kind: string, conversion: Json): Json {
  const plural = `${kind.toLowerCase()}s`;
  const immutable = { ...string, "x-kubernetes-validations": [{ rule: "self == oldSelf" }] };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: "Namespaced",
      names: { plural, kind },
      conversion,
      versions: [
        versionOf("v1alpha1", "size", {}, { served: false, selectableFields: [] }),
        versionOf("v1beta1", "size", {}, { deprecated: true, subresources: {} }),
        versionOf("v1", "size", { tier: { ...string, default: "basic" } }, { storage: true }),
        versionOf("v2", countOf(kind, "v2"), { mode: { ...string, default: "fast" }, color: immutable }),
      ],
    },
  };
}
