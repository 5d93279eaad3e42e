import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { node, objectOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { requireApplication } from "./read_application.ts";

Deno.test("an application needs a workload, and must not have a Node", () => {
  const check = (...objects: KubeObject[]) => () => requireApplication(uncheckedInput(objects), ["a.yaml"]);
  assert.throws(check(), { hint: "it has no object" });
  assert.throws(check(objectOf("v1", "Service", "a")), { hint: "it has Service" });
  assert.throws(check(workload("Deployment", "web", 1, requesting(1)), node("a")), /this has Nodes/);
});
