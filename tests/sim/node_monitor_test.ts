import assert from "node:assert/strict";
import { must } from "../../base/assert.ts";
import { isMet, measure, scenarios } from "../node_monitor/scenarios.ts";

for (const [name, scenario] of Object.entries(scenarios)) {
  // The simulation of this scenario's 52 nodes is left to `soak:node-monitor`.
  if (name === "most-of-a-large-zone") continue;
  Deno.test(`with the upstream timers, lost nodes are judged within Kubernetes's bounds: ${name}`, async () => {
    const [run] = await measure(scenario);
    assert.ok(run !== undefined);
    assert.deepEqual(run.figures.filter((figure) => !isMet(figure, 0.2)), []);
  });
}

Deno.test("at version 1.33, a lost node's NoExecute taint follows one period after NotReady, as in Kubernetes", async () => {
  const scenario = must(scenarios["period-5s"], "the scenario exists");
  const [run] = await measure({ ...scenario, cluster: { ...scenario.cluster, kubernetesVersion: "1.33" } });
  const delays = run?.figures.find(({ name }) => name === "NotReady to NoExecute")?.values;
  assert.deepEqual(delays?.map(Math.round), Array(8).fill(5));
});
