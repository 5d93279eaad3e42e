import assert from "node:assert/strict";
import { fixture } from "../testing.ts";
import { preempted } from "./preempted.ts";

Deno.test("preempted claims a dip only if the spared pods would have been enough", async () => {
  const web = await fixture();
  const facts = { preemptedBy: web.workload, spared: 1, lowest: 0 };
  assert.match(web.claim(preempted, "down", facts), /^error.*preempt 1 of its pods\. Add nodes/);
  assert.match(web.claim(preempted, "too few", { ...facts, spared: 3, lowest: 1 }, { needs: 3 }), /preempt 2 /);
  assert.equal(web.claim(preempted, "too few", facts, { needs: 2 }), "");
  assert.equal(web.claim(preempted, "down", { ...facts, spared: 0 }), "");
  assert.equal(web.claim(preempted, "down"), "");
  assert.match(web.claim(preempted, "displaced", {}, { before: 2, after: 1 }), /^error: It has 1 of its 2 /);
});
