import assert from "node:assert/strict";
import { grants } from "./rights.ts";

Deno.test("a rule for all resources grants only those of its API groups", () => {
  const grantedBy = (group: string) => {
    const rules = [{ apiGroups: [group], resources: ["*"], verbs: ["*"] }];
    const role = { apiVersion: "rbac.authorization.k8s.io/v1", kind: "Role", rules };
    return ["pods", "deployments"].filter((resource) => grants([role], "patch", resource));
  };
  assert.deepEqual(["example.com", "", "apps", "*"].map(grantedBy), [[], ["pods"], ["deployments"], [
    "pods",
    "deployments",
  ]]);
});
