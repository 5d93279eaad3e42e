import assert from "node:assert/strict";
import { sameJson, statusPatch } from "./status_patch.ts";

Deno.test("sameJson() equates absent and empty values, and nothing else", () => {
  const classes = [
    [undefined, null, {}],
    [0],
    [""],
    [[1], [1]],
    [[1, 2]],
    [[1, 3]],
    [{ 0: 1 }],
    [{ a: 1 }, { a: 1, b: {} }],
    [{ a: 1, b: 1 }],
  ];
  for (const left of classes) {
    for (const right of classes) {
      for (const a of left) for (const b of right) assert.equal(sameJson(a, b), left === right, JSON.stringify([a, b]));
    }
  }
});

Deno.test("a status patch replaces one resize condition by the other, and clears a dropped reason", () => {
  const pending = { type: "PodResizePending", status: "True" };
  const running = { type: "PodResizeInProgress", status: "True" };
  assert.deepEqual(statusPatch({ conditions: [pending] }, { conditions: [running] }), {
    conditions: [running, { $patch: "delete", type: pending.type }],
  });
  assert.deepEqual(
    statusPatch({ conditions: [pending, { ...running, reason: "Error" }] }, { conditions: [pending, running] }),
    { conditions: [{ ...running, reason: null }] },
  );
});
