import assert from "node:assert/strict";
import { applyConfigChanges, isJoint, leaveJoint, votersOnly } from "./configuration.ts";

Deno.test("adding two voters to a single voter enters joint consensus, which refuses further changes until it is left", () => {
  const joint = applyConfigChanges(votersOnly(["a"]), [{ kind: "addVoter", id: "b" }, { kind: "addVoter", id: "c" }]);
  assert.ok(joint !== null && isJoint(joint));
  assert.deepEqual(joint.outgoing, ["a"]);
  const another = [{ kind: "addVoter", id: "d" }] as const;
  assert.equal(applyConfigChanges(joint, another), null);
  assert.deepEqual(applyConfigChanges(leaveJoint(joint), another), votersOnly(["a", "b", "c", "d"]));
});
