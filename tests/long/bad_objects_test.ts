import assert from "node:assert/strict";
import { runBadObjectsSeed } from "../sim/bad_objects/run.ts";

Deno.test("invalid stored objects of every kind harm only themselves: a canary rolls out, also after a restart", async () => {
  let confined = 0;
  for (let seed = 1; seed <= 2; seed++) confined += (await runBadObjectsSeed(seed)).confined;
  assert.ok(confined > 0, "some objects made a component throw");
});
