import assert from "node:assert/strict";
import { type Examination, examine } from "./examination.ts";
import type { RunEvidence } from "./runs/recording.ts";
import { Runner } from "./runs/runner.ts";
import { app, budget, examined, fixture, type Objects } from "./testing.ts";

/** Examines a dump in full, with runs that end early and say these facts of `web`, or with null nothing of it. */
async function examinedWith(only: string, facts: Partial<RunEvidence> | null, ...more: Objects): Promise<Examination> {
  const { input, options } = await examined([app(), app({ name: "other" }), ...more], [only]);
  const web = await fixture();
  const times = { downMs: 0, requests: [], hasStoppedPod: false, isEstimate: false };
  const { run } = Runner.prototype;
  Runner.prototype.run = async ({ loss, workloads }) => ({
    evidence: facts === null ? [] : workloads.map((workload) => ({
      ...web.evidence({ loss, workload }),
      times,
      shortMs: 0,
      ...workload.name === web.workload.name && facts,
    })),
    missed: facts === null ? workloads : [],
    notes: [],
    problem: "timeout",
  });
  try {
    return await examine(input, { ...options, fullSimulation: true, isTimed: () => false }) ?? assert.fail();
  } finally {
    Runner.prototype.run = run;
  }
}

Deno.test("a run that ends early leaves its slow workloads unjudged, or all if none is slow or stuck", async () => {
  const cases: [Partial<RunEvidence>, string[]][] = [[{}, ["deployment/other", "deployment/web"]], [{
    isUnfinished: true,
  }, ["deployment/web"]], [{ isUnfinished: true, isStuck: true }, []]];
  for (const [facts, expected] of cases) {
    const { unfinished, problems } = await examinedWith("drain", facts);
    assert.deepEqual([...new Set(unfinished.map(({ workload }) => workload.name))], expected);
    assert.deepEqual(problems, []);
  }
});

Deno.test("a refused eviction explains the early end of its own drain and of an upgrade, but of no other drain", async () => {
  const { unfinished } = await examinedWith("upgrade", {}, budget({ maxUnavailable: 0 }));
  assert.deepEqual([...new Set(unfinished.map(({ loss }) => loss.name))], ["drain of n2"]);
});

Deno.test("a run that says nothing about a workload is a problem, except in a worst placement", async () => {
  const { problems } = await examinedWith("zone", null);
  assert.deepEqual(problems, [..."abc"].map((zone) => `The loss of ${zone} did not run to its end: timeout`));
});
