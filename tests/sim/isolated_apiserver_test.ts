import assert from "node:assert/strict";
import { stringify } from "yaml";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { runPipeline } from "../../experiments/engine/pipeline.ts";

Deno.test("kubelets leave an apiserver that is cut off from the store's majority before their nodes are NotReady", async () => {
  const file = {
    ...experimentFormat,
    cluster: { controlPlanes: 3, workers: 6, timers: "fast" },
    steps: [{ partition: ["control-plane-1", "control-plane-0,control-plane-2"], for: "12s" }],
    seed: 2,
  };
  const experiment = await readExperiment(stringify(file), "a.yaml");
  const { runs: [run] } = await runPipeline(experiment, { virtual: true }, () => Promise.resolve());
  assert.deepEqual(run?.timeline.filter(({ event }) => event === "NotReady"), []);
});
