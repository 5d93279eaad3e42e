import assert from "node:assert/strict";
import { run, succeeded } from "../e2e/harness.ts";

Deno.test("with invalid objects of every kind in storage, a healthy workload still rolls out, also after a restart", async () => {
  const args = ["task", "--quiet", "soak:objects", "--seeds", "2"];
  const output = succeeded(await run(Deno.execPath(), args, { timeoutMs: 1_790_000 }));
  assert.match(output, /^2 passed, 0 failed$/m);
  assert.match(output, /"confined":[1-9]/, "some objects made a component throw");
});
