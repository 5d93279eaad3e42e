import assert from "node:assert/strict";
import { app, asManifests, blocked, fixture } from "../testing.ts";
import { stepFails } from "./step_fails.ts";

Deno.test("stepFails claims a rollout whose surge pod finds no node", async () => {
  const web = await fixture([app()], asManifests);
  assert.match(web.claim(stepFails, "stuck", blocked("exclusion", "rollout")), /^error: The rollout.*maxSurge:0/);
  assert.match(web.claim(stepFails, "stuck", blocked("room", "rollout")), /^warning/);
  assert.match((await fixture()).claim(stepFails, "stuck", blocked("room", "rollout")), /^error/);
  assert.equal(web.claim(stepFails, "stuck", blocked("quota", "rollout")), "");
  assert.equal(web.claim(stepFails, "stuck", blocked("room", "scale")), "");
  assert.equal(web.claim(stepFails, "down"), "");
});

Deno.test("stepFails does not advise against the surge of a rollout that has none", async () => {
  const set = await fixture([app({ kind: "StatefulSet" })]);
  assert.match(set.claim(stepFails, "stuck", blocked("room", "rollout")), /Leave a node that can take its new pod/);
});

Deno.test("stepFails claims all that happens to a pod without a controller", async () => {
  const bare = await fixture([app({ kind: "Pod", on: ["n0"] })]);
  assert.match(
    bare.claim(stepFails, "not evicted", {}, bare.refusal("no controller")),
    /^error.*refuses n0.*Run it in/,
  );
  assert.match(bare.claim(stepFails, "down"), /^error.*refuses n0/);
  assert.match(bare.claim(stepFails, "short", blocked("no controller")), /^error/);
  assert.equal(bare.claim(stepFails, "not evicted", {}, bare.refusal("exhausted")), "");
});
