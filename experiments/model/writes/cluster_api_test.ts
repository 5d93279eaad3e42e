import assert from "node:assert/strict";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { ClusterApi } from "./cluster_api.ts";

Deno.test("a binding is left out if the application changes its policy, or if that has an earlier version", async () => {
  const group = "admissionregistration.k8s.io";
  const binding = objectOf(`${group}/v1`, "ValidatingAdmissionPolicyBinding", "b", { spec: { policyName: "p" } });
  const policy = objectOf(`${group}/v1beta1`, "ValidatingAdmissionPolicy", "p");
  for (const [given, reason] of [[[policy], /application changes/], [[], /earlier version/]] as const) {
    await using api = await ClusterApi.start(defaultFeatures, [binding, policy], given);
    assert.match(api.skippedBindings.get(binding) ?? "", reason);
  }
});
