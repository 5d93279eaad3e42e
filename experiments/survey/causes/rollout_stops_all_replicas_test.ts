import assert from "node:assert/strict";
import { app, fixture, lossOf, type Objects, service } from "../testing.ts";
import { rolloutStopsAllReplicas } from "./rollout_stops_all_replicas.ts";

Deno.test("rolloutStopsAllReplicas claims a rollout whose pods could have overlapped", async () => {
  const rolled = async (...objects: Objects) =>
    (await fixture(objects)).claim(rolloutStopsAllReplicas, "down", { loss: lossOf("rollout") });
  const spec = { strategy: { type: "Recreate" } };
  assert.match(await rolled(app({ spec })), /^error: Its strategy Recreate.*maxUnavailable:0,maxSurge:1/);
  assert.match(await rolled(app()), /^error: Its maxUnavailable/);
  assert.match(await rolled(app({ spec, on: ["n0"] }), service()), /^error.*use a RollingUpdate\.$/);
  assert.equal(await rolled(app({ spec, on: ["n0"] })), "");
  const pair = ["a", "b"].map((name) => app({ name, kind: "StatefulSet", on: ["n0"], labels: { tier: "db" } }));
  assert.match(await rolled(...pair, service({ selector: { tier: "db" } })), /^warning.*together with statefulset\/b/);
  assert.equal((await fixture()).claim(rolloutStopsAllReplicas, "down"), "");
});
