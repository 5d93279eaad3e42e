import assert from "node:assert/strict";
import { stringify } from "yaml";
import { experimentFormat } from "../../experiments/file/fields.ts";
import { readExperiment } from "../../experiments/file/read.ts";
import { runPipeline } from "../../experiments/pipeline.ts";
import { runProbes } from "../faults/run.ts";

Deno.test("in the simulator, random faults and changes leave the reachability that the model predicts", async () => {
  const { faults, open, cut } = await runProbes({ mode: "virtual", seeds: [2, 3, 10] });
  assert.ok(faults >= 3 && open > 0 && cut > 0, JSON.stringify({ faults, open, cut }));
});

Deno.test("in virtual time, the pods that a rollout starts inside a partition of their selector get no request", async () => {
  const file = stringify({
    ...experimentFormat,
    cluster: { controlPlanes: 1, workers: 3, manifests: ["hello.yaml"] },
    traffic: [{ service: "hello", rate: "10rps" }],
    steps: [{ partition: "app=hello" }, { restart: "deploy/hello" }, { sleep: "30s" }, { heal: "app=hello" }],
  });
  const experiment = await readExperiment(file, new URL("../../examples/a.yaml", import.meta.url).pathname);
  const report = await runPipeline(
    experiment,
    { virtual: true },
    () => Promise.reject(new Error("no image is needed")),
  );
  const [run] = report.runs;
  assert.deepEqual(run?.problems, []);
  assert.ok(run.timeline.some(({ event }) => event === "endpoints added"), "the rollout has replaced a pod");
  assert.ok((run.traffic[0]?.gapMs ?? 0) > 29_900, `${run.traffic[0]?.gapMs}`);
});
