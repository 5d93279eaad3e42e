import assert from "node:assert/strict";
import { node, objectOf } from "../../tests/kit/objects.ts";
import { uncheckedInput } from "./testing.ts";
import { unreadPoliciesOf } from "./unread_policies.ts";

Deno.test("policies count as unread in a real cluster that neither lists them nor has a binding", () => {
  const real = [node("a"), objectOf("v1", "Node", "b", { metadata: { uid: "1" } })];
  const withKind = (kind: string) => uncheckedInput([...real, objectOf("admissionregistration.k8s.io/v1", kind, "a")]);
  assert.match(unreadPoliciesOf(uncheckedInput(real)) ?? "", /has none\.$/);
  assert.match(unreadPoliciesOf(withKind("ValidatingAdmissionPolicy")) ?? "", /none of their bindings/);
  assert.deepEqual(unreadPoliciesOf(withKind("ValidatingAdmissionPolicyBinding")), undefined);
  assert.deepEqual(unreadPoliciesOf({ ...uncheckedInput(real), arePoliciesListed: true }), undefined);
  assert.deepEqual(unreadPoliciesOf(uncheckedInput([node("a")])), undefined);
});
