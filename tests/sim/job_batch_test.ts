import assert from "node:assert/strict";
import { objectOf } from "../kit/objects.ts";
import { runWith } from "./virtual_experiment.ts";

Deno.test("a Job completes one period of jobBatch after its pod, and not two", async () => {
  const template = {
    metadata: { annotations: { "sauropod.dev/exit-after": "30s" } },
    spec: { restartPolicy: "Never", containers: [{ name: "work", image: "work" }] },
  };
  async function secondsWith(jobBatch: string): Promise<number> {
    const { runs } = await runWith([objectOf("batch/v1", "Job", "a", { spec: { template } })], (apply) => ({
      cluster: { controlPlanes: 1, workers: 1, timers: { profile: "upstream", jobBatch } },
      steps: [{ apply }, { wait: "job/a" }, { sleep: "1s" }],
    }));
    return (runs[0]?.steps.at(-1)?.atMs ?? NaN) / 1_000;
  }
  assert.equal(Math.round(await secondsWith("6s") - await secondsWith("1s")), 5);
});
