import assert from "node:assert/strict";
import { runProbes } from "../faults/run.ts";
import { run } from "./virtual_experiment.ts";

Deno.test("in the simulator, random faults and changes leave the reachability that the model predicts", async () => {
  const { faults, open, cut } = await runProbes({ mode: "virtual", seeds: [2, 3, 10] });
  assert.ok(faults >= 3 && open > 0 && cut > 0, JSON.stringify({ faults, open, cut }));
});

Deno.test("in virtual time, the pods that a rollout starts inside a partition of their selector get no request until it is healed", async () => {
  const { runs: [result] } = await run({
    cluster: { controlPlanes: 1, workers: 3, manifests: ["hello.yaml"] },
    traffic: [{ service: "hello", rate: "10rps" }],
    steps: [{ partition: "app=hello" }, { restart: "deploy/hello" }, { sleep: "30s" }, { heal: "app=hello" }],
  });
  assert.deepEqual(result?.problems, []);
  const followed = result.timeline.filter(({ cause }) => cause === "partition pod/app=hello now reaches it");
  assert.equal(followed.length, 3);
  const { gapMs = 0, hasRecovered } = result.traffic[0] ?? {};
  assert.ok(gapMs > 29_900 && hasRecovered, `${gapMs}`);
});

Deno.test("in virtual time, wait is not satisfied by a workload's status that its stopped controller has left behind", async () => {
  const { runs: [result] } = await run({
    cluster: { controlPlanes: 1, workers: 3, manifests: ["hello.yaml"] },
    steps: [{ pause: "controller-manager" }, { delete: "pod-of/deploy/hello" }, {
      wait: "deploy/hello",
      timeout: "5s",
    }],
  });
  assert.match(`${result?.problems}`, /deployment\/hello is not ready after 5s/);
});
