import assert from "node:assert/strict";
import { node } from "../../../tests/kit/objects.ts";
import {
  app,
  type AppShape,
  autoscaler,
  budget,
  disk,
  fixture,
  lossOf,
  type Objects,
  service,
  withDisk,
} from "../testing.ts";
import { singleReplica } from "./single_replica.ts";

Deno.test("singleReplica offers a second pod only where that is a copy of the first", async () => {
  const down = async (shape: AppShape, ...more: Objects) =>
    (await fixture([app({ on: ["n0"], ...shape }), ...more])).claim(singleReplica, "down");
  assert.match(await down({}), /^error: It has one pod.*replicas:2.*kind:PodDisruptionBudget/);
  assert.doesNotMatch(await down({}, budget(), autoscaler(1)), /replicas:2|kind:PodDisruptionBudget/);
  assert.match(await down({}, autoscaler(1)), /minReplicas:2,maxReplicas:2/);
  assert.match(await down(withDisk, disk()), /persistent volume.*tolerable\.$/);
  assert.match(await down({ container: { image: "postgres:17" } }), /keeps data.*tolerable\.$/);
  assert.match(await down({ spec: { strategy: { type: "Recreate" } } }), /leader election/);
  assert.match(await down({ kind: "DaemonSet" }), /run on a second node/);
  assert.match(await down({}, node("n0")), /Add a second node/);
  assert.equal(await down({ kind: "Pod" }), "");
  assert.equal(await down({ on: ["n0", "n0"] }), "");
});

Deno.test("singleReplica leaves preemptions and avoidable stops in a rollout to their own causes", async () => {
  const web = await fixture([app({ on: ["n0"] }), service()]);
  assert.equal(web.claim(singleReplica, "down", { preemptedBy: web.workload, spared: 1 }), "");
  assert.equal(web.claim(singleReplica, "down", { loss: lossOf("rollout") }), "");
});

Deno.test("singleReplica claims a pod that the loss itself took, even if its replacement is preempted", async () => {
  const web = await fixture([app({ on: ["n0"] }), service()]);
  assert.match(web.claim(singleReplica, "down", { preemptedBy: web.workload, spared: 0 }), /run two, spread them/);
});
