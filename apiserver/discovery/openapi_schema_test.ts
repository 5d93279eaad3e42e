import assert from "node:assert/strict";
import { defaultFeatures } from "../../api/versions/mod.ts";
import { openApiSchema } from "./openapi_schema.ts";

Deno.test("an OpenAPI property has exactly the list, map and patch extensions of its field", () => {
  const properties = openApiSchema("io.k8s.api.core.v1.PodSpec", "v2", defaultFeatures)["properties"] as Record<
    string,
    unknown
  >;
  assert.deepEqual(properties["containers"], {
    type: "array",
    items: { $ref: "#/definitions/io.k8s.api.core.v1.Container" },
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": ["name"],
    "x-kubernetes-patch-strategy": "merge",
    "x-kubernetes-patch-merge-key": "name",
  });
  assert.deepEqual(properties["nodeSelector"], {
    type: "object",
    additionalProperties: { type: "string" },
    "x-kubernetes-map-type": "atomic",
  });
  assert.deepEqual(properties["hostNetwork"], { type: "boolean" });
});
