import assert from "node:assert/strict";
import { objectOf, requesting } from "../../tests/kit/objects.ts";
import { conflictingDefaultsTestOf } from "./uncertain_defaults.ts";

Deno.test("an update of a LimitRange does not conflict with its earlier version", () => {
  const range = (name: string, memory: string) =>
    objectOf("v1", "LimitRange", name, { spec: { limits: [{ type: "Container", defaultRequest: { memory } }] } });
  assert.equal(conflictingDefaultsTestOf([range("a", "1"), range("b", "2")])("default", { spec: requesting(1) }), true);
  assert.equal(
    conflictingDefaultsTestOf([range("a", "1"), range("a", "2")])("default", { spec: requesting(1) }),
    false,
  );
});

Deno.test("different default limits conflict only if one refuses the pod, or if a quota counts limits", () => {
  const ranges = ["2", "8"].map((cpu) =>
    objectOf("v1", "LimitRange", cpu, { spec: { limits: [{ type: "Container", default: { cpu } }] } })
  );
  const quota = objectOf("v1", "ResourceQuota", "q", { spec: { hard: { "limits.cpu": "9" } } });
  assert.equal(conflictingDefaultsTestOf(ranges)("default", { spec: requesting(1) }), false);
  assert.equal(conflictingDefaultsTestOf(ranges)("default", { spec: requesting(3) }), true);
  assert.equal(conflictingDefaultsTestOf([...ranges, quota])("default", { spec: requesting(1) }), true);
});
