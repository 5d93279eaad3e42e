/** Arithmetic says whether a quota or the nodes keep a workload from its autoscaler's maximum. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { app, autoscaler } from "../../../../experiments/survey/testing.ts";
import { objectOf, zonedNodes } from "../../../kit/objects.ts";
import { numberVariable } from "../../../kit/seeds.ts";
import { surveyOf } from "../../../sim/survey/manifests.ts";

const scalings = fc.record({
  cpu: fc.constantFrom(2, 4, 5),
  quota: fc.integer({ min: 3, max: 10 }),
  maximum: fc.integer({ min: 3, max: 12 }),
  isRunning: fc.boolean(),
});

Deno.test("a quota below an autoscaler's maximum is an error, however soon the nodes are full", async () => {
  const property = fc.asyncProperty(scalings, async ({ cpu, quota, maximum, isRunning }) => {
    const hard = { pods: `${quota}` };
    const status = { hard, used: { pods: isRunning ? "2" : "0" } };
    const cluster = [...zonedNodes(3), objectOf("v1", "ResourceQuota", "pods", { spec: { hard }, status })];
    const own = [autoscaler(maximum), ...app({ cpu })];
    const { findings } = await surveyOf(isRunning ? [] : own.filter(({ kind }) => kind !== "Pod"), {
      dump: isRunning ? [...cluster, ...own] : cluster,
      only: ["scale"],
    });
    // Each of the three nodes has 8 CPUs.
    const room = 3 * Math.floor(8 / cpu);
    assert.deepEqual(
      findings.map(({ severity, cause }) => `${severity}: ${cause}`),
      maximum > quota ? ["error: quota blocks"] : maximum > room ? ["warning: cannot scale"] : [],
    );
  });
  await fc.assert(property, { seed: 1, numRuns: numberVariable("SURVEY_CASES", 24), endOnFailure: true });
});
