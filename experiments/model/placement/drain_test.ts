import assert from "node:assert/strict";
import { node } from "../../../tests/kit/objects.ts";
import { app, budget, fixture, type Objects } from "../../survey/testing.ts";
import { drain } from "./drain.ts";

/** Drains n0, and returns the number of pods in each step and then the reason of each refusal. */
async function drained(...objects: Objects): Promise<(number | string)[]> {
  const { simulation, budgets } = (await fixture(objects)).model;
  const waves: number[] = [];
  const refusals = await simulation.trial(() =>
    drain(simulation, new Set(["n0"]), { budgets, order: (pods) => [...pods], onWave: ({ size }) => waves.push(size) })
  );
  return [...waves, ...refusals.map(({ reason }) => reason)];
}

Deno.test("drain() evicts as many pods at once as their budget allows, and leaves a DaemonSet's", async () => {
  const web = app({ on: ["n0", "n0", "n0"] });
  assert.deepEqual(await drained(web, app({ name: "agent", kind: "DaemonSet" })), [3]);
  assert.deepEqual(await drained(web, budget({ maxUnavailable: 2 })), [2, 1]);
  assert.deepEqual(await drained(web, budget({ maxUnavailable: 2 }), node("n0")), [2, "awaits replacement"]);
});

Deno.test("drain() says why a pod stays", async () => {
  assert.deepEqual(await drained(app(), budget({ minAvailable: 2 })), ["exhausted"]);
  assert.deepEqual(await drained(app(), budget(), budget(undefined, "second")), ["several budgets"]);
  assert.deepEqual(await drained(app(), app({ name: "bare", kind: "Pod" })), [1, "no controller"]);
});

Deno.test("drain() evicts an unready pod if its budget is met or always allows that", async () => {
  const web = app({ on: ["n1", "n0"], unready: 1 });
  assert.deepEqual(await drained(web, budget({ minAvailable: 1 })), [1]);
  assert.deepEqual(await drained(web, budget({ minAvailable: 2 })), ["exhausted"]);
  assert.deepEqual(await drained(web, budget({ minAvailable: 2, unhealthyPodEvictionPolicy: "AlwaysAllow" })), [1]);
  assert.deepEqual(
    await drained(web.slice(1).map((pod) => ({ ...pod, status: { phase: "Pending" } })), budget({ minAvailable: 2 })),
    [1],
  );
});

Deno.test("drain() frees a budget of a finished Job's pod only on the drained node", async () => {
  const finished = (host: string) =>
    app({ name: "job", kind: "Job", on: [host], labels: { app: "web" } }).map((pod) => ({
      ...pod,
      status: { phase: "Succeeded" },
    }));
  assert.deepEqual(await drained(app(), budget(), finished("n0")), [1]);
  assert.deepEqual(await drained(app(), budget(), finished("n1")), ["uncountable"]);
});

Deno.test("drain() evicts no unready pod under a budget that needs none and whose status allows nothing", async () => {
  const stale = (minAvailable: number) =>
    budget({ minAvailable }, "web", { observedGeneration: 1, disruptionsAllowed: 0 });
  const web = app({ on: ["n1", "n0"], unready: 1 });
  assert.deepEqual([await drained(web, stale(1)), await drained(web, stale(0))], [[1], ["exhausted"]]);
});
