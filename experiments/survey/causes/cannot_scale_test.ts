import assert from "node:assert/strict";
import { app, autoscaler, blocked, fixture } from "../testing.ts";
import { cannotScale } from "./cannot_scale.ts";

Deno.test("cannotScale is an error only if further nodes would not help", async () => {
  const web = await fixture([app(), autoscaler(9)]);
  assert.match(
    web.claim(cannotScale, "stuck", blocked("room", "scale")),
    /^warning: It reaches 1 of the 9 .*nodes are added/,
  );
  assert.match(web.claim(cannotScale, "stuck", blocked("attachment", "scale")), /^error.*Use a volume/);
  assert.match(web.claim(cannotScale, "stuck", blocked("volume", "scale")), /^warning.*Use a volume/);
  assert.match(web.claim(cannotScale, "stuck", blocked("admission", "scale")), /^error.*Change its template/);
  assert.equal(web.claim(cannotScale, "stuck", blocked("quota", "scale")), "");
  assert.equal(web.claim(cannotScale, "stuck", blocked("room", "rollout")), "");
});
