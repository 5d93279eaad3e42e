import assert from "node:assert/strict";
import type { CustomResourceDefinition } from "../../../api/gen/types.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { CustomChecks } from "./custom_checks.ts";
import { InMemoryApiServer } from "./in_memory_apiserver.ts";

const schema = { openAPIV3Schema: { type: "object", properties: { size: { type: "integer" } } } };
const definition: CustomResourceDefinition = {
  metadata: { name: "widgets.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { kind: "Widget", plural: "widgets" },
    versions: [{ name: "v1", served: true, storage: true, schema }, {
      name: "v2",
      served: false,
      storage: false,
      schema,
    }],
  },
};

Deno.test("a custom resource needs a served version and valid fields", async () => {
  await using server = await InMemoryApiServer.start(defaultFeatures);
  await server.hold([{ apiVersion: "v1", kind: "Namespace", metadata: { name: "default" } }]);
  const checks = new CustomChecks(server);
  const cases = [
    ["v1", { size: 1 }, undefined],
    ["v2", {}, "its CRD does not serve example.com/v2"],
    ["v1", { size: "hunter2" }, "size: Invalid value"],
  ] as const;
  for (const [version, fields, error] of cases) {
    assert.equal(
      await checks.resourceError(objectOf(`example.com/${version}`, "Widget", "a", fields), definition),
      error,
    );
  }
});
