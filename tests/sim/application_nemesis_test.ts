import assert from "node:assert/strict";
import type { RunResult } from "../../experiments/engine/analysis/run_result.ts";
import { deployment } from "../../experiments/engine/input/testing.ts";
import { runWith } from "./virtual_experiment.ts";

const database = { ...deployment("db", {}, { replicas: 3 }), kind: "StatefulSet" };
const cluster = { controlPlanes: 1, workers: 4, timers: "upstream" };
const traffic = [{ workload: "statefulset/db", rate: 5 }];

function faultsOf(run: RunResult | undefined) {
  return run?.timeline.filter(({ event }) => event === "fault") ?? [];
}

Deno.test("one-of/ chooses among an application's pods or nodes, and heal takes the same words", async () => {
  const words = ["one-of/sts/db", "one-of/app=db,app!=web", "one-of/node-of/sts/db", "node-of/one-of/app=db"];
  const steps = words.flatMap((each) => [{ partition: each }, { sleep: "1s" }, { heal: each }]);
  const { runs: [run] } = await runWith(
    [database],
    (file) => ({ cluster: { ...cluster, manifests: [file] }, traffic, steps, rounds: 10 }),
  );
  assert.deepEqual(run?.problems, []);
  const objects = faultsOf(run).map(({ object }) => object);
  assert.deepEqual([objects.length, new Set(objects).size], [40, 6], `${objects}`);
  for (const [i, object] of objects.entries()) {
    assert.match(object, i % 4 < 2 ? /^pod\/default\/db-\d$/ : /^worker-\d$/);
  }
});
