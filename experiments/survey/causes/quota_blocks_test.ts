import assert from "node:assert/strict";
import { app, autoscaler, blocked, fixture } from "../testing.ts";
import { quotaBlocks } from "./quota_blocks.ts";

Deno.test("quotaBlocks claims only what a quota refuses", async () => {
  const web = await fixture([app(), autoscaler(9)]);
  assert.match(
    web.claim(quotaBlocks, "stuck", blocked("quota", "rollout")),
    /^error: The rollout does not finish.*maxSurge:0,maxUnavailable:1/,
  );
  assert.match(web.claim(quotaBlocks, "stuck", blocked("quota", "scale")), /^error.*lower maxReplicas\.$/);
  assert.match(web.claim(quotaBlocks, "short", blocked("quota")), /^warning.*Raise the quota/);
  assert.match(web.claim(quotaBlocks, "short", { ...blocked("quota"), after: 0 }), /^error.*Raise the quota/);
  assert.equal(web.claim(quotaBlocks, "stuck", blocked("room")), "");
  assert.equal(web.claim(quotaBlocks, "short", blocked("room")), "");
});
