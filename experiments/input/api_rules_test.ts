import assert from "node:assert/strict";
import { deployment, objectOf } from "../../tests/kit/objects.ts";
import { defaultRules } from "./api_rules.ts";

const rules = defaultRules();

Deno.test("a pod with a projected token is valid without an account, which admission gives it", () => {
  const volumes = [{ name: "v", projected: { sources: [{ serviceAccountToken: { path: "token" } }] } }];
  const pod = objectOf("v1", "Pod", "a", { spec: { containers: [{ name: "c", image: "a" }], volumes } });
  assert.doesNotThrow(() => rules.validate(rules.decode(pod).object));
});

Deno.test("unappliablePaths() names a list with a repeated key", () => {
  const web = deployment("web", { containers: [{ name: "c", image: "a", env: [{ name: "A" }, { name: "A" }] }] });
  assert.match(rules.unappliablePaths(rules.decode(web).object).join(), /^spec\.template\..*\.env$/);
});
