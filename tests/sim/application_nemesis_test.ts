import assert from "node:assert/strict";
import type { RunResult } from "../../experiments/engine/analysis/run_result.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { runPipeline } from "../../experiments/engine/pipeline.ts";
import { deployment, manifestText } from "../kit/objects.ts";
import { run as runWithClient, steady } from "./scripted_client.ts";
import { runWith, withManifest } from "./virtual_experiment.ts";

const database = { ...deployment("db", {}, { replicas: 3 }), kind: "StatefulSet" };
const service = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "web" },
  spec: { selector: { app: "web" }, ports: [{ port: 80, targetPort: 8080 }] },
};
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

/** Runs a file beside its manifests, and then the file that the nemesis of its last run has left. */
async function runAndRepeat(fields: object) {
  const directory = await Deno.makeTempDir();
  async function runFile(name: string) {
    const experiment = await readExperiment(await Deno.readTextFile(`${directory}/${name}`), `${directory}/${name}`);
    return await runPipeline(experiment, { virtual: true, out: `${directory}/out` }, () => Promise.resolve());
  }
  try {
    await Deno.writeTextFile(`${directory}/db.yaml`, manifestText([database, deployment("web"), service]));
    await Deno.writeTextFile(
      `${directory}/a.yaml`,
      JSON.stringify({ ...experimentFormat, cluster: { ...cluster, manifests: ["db.yaml"] }, traffic, ...fields }),
    );
    const { runs } = await runFile("a.yaml");
    const repeated = await runFile(`out/${runs.at(-1)?.nemesisFile}`);
    assert.deepEqual([runs.at(-1)?.problems, repeated.runs[0]?.problems, repeated.verdict], [[], [], "red"]);
    return { runs, repeated };
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

Deno.test("a red nemesis of pods and nodes leaves a file that injects the same faults at the same times", async () => {
  const { runs, repeated } = await runAndRepeat({
    metadata: { annotations: { token: "hunter2" } },
    steps: [{ nemesis: "1m", on: "sts/db" }, { nemesis: "1m", on: "node-of/sts/db" }, {
      nemesis: "2s",
      on: "deploy/web",
      faults: "kill",
    }],
    rounds: 2,
    seed: 3,
    vary: [{ "steps.1.nemesis": "1s" }, { "steps.1.nemesis": "90s", expect: { failed: "0%" } }],
  });
  assert.equal(runs[0]?.nemesisFile, undefined);
  assert.deepEqual(Object.keys(runs[1]?.nemesis ?? {}).sort(), ["kill", "partition", "pause"]);
  const first = faultsOf(runs[1]);
  const again = faultsOf(repeated.runs[0]);
  assert.deepEqual(again.map(({ cause }) => cause), first.map(({ cause }) => cause));
  assert.ok(again.every(({ atMs }, i) => Math.abs(atMs - (first[i]?.atMs ?? 0)) < 50));
  assert.doesNotMatch(repeated.source, /nemesis:|hunter2|web-/);
});

Deno.test("a red nemesis of the store leaves such a file too", async () => {
  const { runs, repeated } = await runAndRepeat({
    cluster: { workers: 1 },
    traffic: [{ store: "5rps" }],
    steps: [{ nemesis: "15s" }],
    expect: { gap: "1ms" },
  });
  assert.ok(faultsOf(runs[0]).length > 1);
  assert.deepEqual(faultsOf(repeated.runs[0]).map(({ cause }) => cause), faultsOf(runs[0]).map(({ cause }) => cause));
});

Deno.test("a nemesis spares a client's power, cuts members off from their peers, and fails without a target", async () => {
  const steps = [
    { nemesis: "40s", on: "sts/db", faults: ["partition"] },
    { nemesis: "5s", on: "node-of/sts/db", faults: ["kill"] },
  ];
  const { recording } = await withManifest(
    [database],
    (file) => runWithClient(steady, { cluster: { ...cluster, workers: 1, manifests: [file] }, steps }),
  );
  assert.ok(recording.steps.some(({ text }) => /^partition \S+db-\d \S+db-\d,\S+db-\d$/.test(text)));
  assert.match(`${recording.problems}`, /node-of\/sts\/db had nothing to strike/);
});

Deno.test("one-of/ chooses different members for the sides of one step", async () => {
  const steps = [{ partition: ["one-of/sts/db", "one-of/sts/db"], for: "1s" }];
  const fields = (file: string) => ({ cluster: { ...cluster, manifests: [file] }, traffic, steps, rounds: 12 });
  assert.deepEqual((await runWith([database], fields)).runs[0]?.problems, []);
});

Deno.test("the file of a red nemesis is refused until its redacted values are restored", async () => {
  const fields = {
    traffic: [...traffic, { service: "web", headers: { mode: "stale reads" } }],
    steps: [{ nemesis: "5s", on: "sts/db" }],
    expect: { gap: "0ms" },
  };
  await assert.rejects(runAndRepeat(fields), /still has redacted values, on line \d+/);
});
