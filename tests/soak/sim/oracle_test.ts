import assert from "node:assert/strict";
import { ApiLink } from "../../../cluster/sim/abridged/api_link.ts";
import { experimentFormat } from "../../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../../experiments/engine/experiment_file/read.ts";
import { experimentText } from "../../../experiments/engine/report/text.ts";
import { abridgeableExamples } from "../../sim/oracle/examples.ts";
import { generateExperiment } from "../../sim/oracle/generate.ts";
import { askOracle, simulate } from "../../sim/oracle/oracle.ts";
import { replace } from "../../sim/planted_fault.ts";
import { examples } from "../../sim/virtual_experiment.ts";

const agreement = { outcome: "agrees", differences: [] };

function helloExperiment(cluster: object, steps: object[], fields: object = {}) {
  const traffic = [{ service: "hello", rate: "10rps" }];
  const file = { ...experimentFormat, cluster: { manifests: ["hello.yaml"], ...cluster }, traffic, steps, ...fields };
  return readExperiment(JSON.stringify(file), `${examples}a.yaml`);
}

Deno.test("the abridged simulation agrees with the full one on every example", async () => {
  const outcomes: Record<string, string> = {};
  for (const experiment of await abridgeableExamples()) {
    const { outcome, differences } = await askOracle(experiment);
    assert.deepEqual(differences, [], experiment.file);
    outcomes[experiment.file.slice(examples.length)] = outcome;
  }
  assert.equal(outcomes["experiments/node-loss.yaml"], "agrees");
  assert.equal(outcomes["experiments/stateful-set.yaml"], "agrees");
});

Deno.test("the abridged simulation agrees with the full one on generated experiments", async () => {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-oracle-" });
  try {
    for (const seed of [3]) {
      assert.deepEqual(await askOracle(await generateExperiment(seed, directory)), agreement, `seed ${seed}`);
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("the oracle catches a wrong shortcut, in which direct calls pass a partition", async () => {
  const experiment = await helloExperiment({ controlPlanes: 1, workers: 2 }, [{ partition: "worker-1", for: "6s" }]);
  assert.deepEqual(await askOracle(experiment), agreement);
  using _planted = replace(ApiLink.prototype, "useNetwork", () => {});
  const { outcome, differences } = await askOracle(experiment);
  assert.equal(outcome, "disagrees");
  assert.match(differences.join("\n"), /only the full run has "NotReady" of node\/worker-1/);
});

Deno.test("an abridged run of one seed gives the same bytes twice, also when it loses a control plane", async () => {
  const experiment = await helloExperiment({ zones: 3, timers: "upstream" }, [{ kill: "zone=zone-a", for: "70s" }]);
  const first = await simulate(experiment, false);
  assert.equal(JSON.stringify((await simulate(experiment, false)).runs), JSON.stringify(first.runs));
  assert.equal(first.runs[0]?.setup.simulation, "abridged");
  assert.match(experimentText(first), /^Abridged simulation/m);
});

Deno.test("a run uses the full simulation where it needs it, and its report says why", async () => {
  const cluster = { controlPlanes: 1, workers: 1 };
  const pause = [{ sleep: "1s" }];
  const cases = [
    [await helloExperiment(cluster, pause, { traffic: [{ api: "5rps" }] }), "the run has api traffic"],
    [await helloExperiment(cluster, [{ pause: "store-0", for: "1s" }]), "a fault reaches the store or an apiserver"],
    [await helloExperiment(cluster, [{ kill: "control-plane-0", for: "1s" }]), "the store loses its quorum"],
  ] as const;
  for (const [experiment, reason] of cases) {
    const report = await simulate(experiment, false);
    assert.ok(experimentText(report).includes(`\nFull simulation, because ${reason}.\n`), reason);
    assert.deepEqual(report.runs[0]?.problems, []);
  }
});

Deno.test("the simulator takes more workers than a live cluster", async () => {
  const experiment = await helloExperiment({ controlPlanes: 1, workers: 260, timers: "upstream" }, [
    { kill: "worker-260" },
    { sleep: "1m" },
  ]);
  const [run] = (await simulate(experiment, false)).runs;
  assert.deepEqual(run?.problems, []);
  const lost = run?.timeline.filter(({ event }) => event === "NotReady").map(({ object }) => object);
  assert.deepEqual(lost, ["node/worker-260"]);
});
