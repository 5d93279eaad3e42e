import assert from "node:assert/strict";
import { VirtualPool } from "../../engine/run/virtual_pool.ts";
import type { Evidence } from "../evidence.ts";
import { allDown, app, asManifests, Fixture, fixture, lossOf, type Objects, service } from "../testing.ts";
import { Runner, type RunPlan } from "./runner.ts";
import { SavedState } from "./saved_state.ts";
import { Timing, type TimingContext } from "./timing.ts";

/** Times the cases with a runner that records its plans. Its nth run says that each workload was down for n seconds. */
async function timed(
  web: Fixture,
  cases: Evidence[],
  { problem, ...context }: Partial<TimingContext> & { problem?: string } = {},
) {
  const plans: RunPlan[] = [];
  const runner = new Runner(web.scene, { seed: 1, signal: new AbortController().signal, pool: new VirtualPool() });
  runner.run = async (plan) => {
    const downMs = plans.push(plan) * 1_000;
    const figures = { requests: 9, failed: 1, outageMs: 1, gapMs: 1, hasRecovered: true };
    const evidence = plan.workloads.map((each) => ({
      ...web.evidence({ ...allDown, workload: each, loss: plan.loss }),
      shortMs: 0,
      times: {
        downMs,
        hasStoppedPod: false,
        isEstimate: false,
        requests: each.services.map((service) => ({ service, figures, failures: [] })),
      },
    }));
    return { evidence: problem ? [] : evidence, missed: [], notes: [], problem };
  };
  const timing = new Timing({ subject: web.input, runner, state: undefined, copyResults: new Map(), ...context });
  for (const run of timing.runsFor(cases)) await run();
  return {
    steps: plans.map(({ steps }) => steps?.map((step) => Object.keys(step)[0]).join()),
    times: cases.map((each) => timing.withTimes(each).times),
    problems: [...timing.problems],
  };
}

Deno.test("Timing runs each kind of outage once, for a machine that hangs and for one that is terminated", async () => {
  const web = await fixture([app(), service()]);
  const facts = { ...allDown, ifDeleted: { after: 2, obstacle: null } };
  const cases = [web.evidence(facts), web.evidence({ ...facts, loss: lossOf("zone") })];
  const copyResults = new Map();
  const { steps, times } = await timed(web, cases, { copyResults });
  assert.deepEqual(steps, ["kill,sleep,wait", "terminate,sleep,wait"]);
  assert.partialDeepStrictEqual(times[1], {
    downMs: 1_000,
    downMsIfDeleted: 2_000,
    isEstimate: true,
    requests: [{ service: { name: "service/web" } }],
  });
  assert.deepEqual((await timed(web, cases, { copyResults })).steps, []);
});

Deno.test("Timing runs only what can show something, and a preemption as a drain", async () => {
  const steps = async (facts: Partial<Evidence>, ...objects: Objects) => {
    const web = await fixture(objects);
    return (await timed(web, [web.evidence(facts)])).steps;
  };
  assert.deepEqual(await steps({}, app()), []);
  assert.deepEqual(await steps({}, app(), service()), ["kill"]);
  assert.deepEqual(await steps({ lowest: 2 }, app(), service()), []);
  assert.deepEqual(await steps({ loss: lossOf("upgrade") }, app(), service()), []);
  assert.deepEqual(await steps({ ...allDown, after: 0 }, app()), ["kill"]);
  assert.deepEqual(await steps({ ...allDown, spared: 2 }, app()), ["drain"]);
  assert.deepEqual(await steps({ loss: lossOf("drain") }, app({ annotations: { "sauropod.dev/stop-time": "31s" } })), [
    "drain",
  ]);
});

Deno.test("Timing runs an installed workload itself, and marks the times of an equal loss as estimates", async () => {
  const web = await fixture([app(), service()], asManifests);
  const state = stateOf(web);
  const { times } = await timed(web, [web.evidence(), web.evidence(), web.evidence({ loss: lossOf("zone") })], {
    state,
  });
  assert.deepEqual(times.map((each) => [each?.isEstimate, each?.downMs]), [[false, 0], [true, 0], [false, 0]]);
});

Deno.test("Timing reports a run that says nothing", async () => {
  const web = await fixture();
  assert.match(
    (await timed(web, [web.evidence(allDown)], { problem: "it broke" })).problems.join(),
    /could not be timed: it broke/,
  );
});

Deno.test("Timing does not take the run of a lost pod for that of a workload which is down beside a standby", async () => {
  const web = await fixture([app(), service()]);
  assert.deepEqual((await timed(web, [web.evidence(), web.evidence({ ...allDown, isServed: true })])).steps, [
    "kill,sleep,wait",
  ]);
});

function stateOf({ input }: Fixture): SavedState {
  return new SavedState(input.plain, { objects: [...input.given], assumptions: [] });
}

Deno.test("Timing runs a copy on the user's own nodes", async () => {
  const web = await fixture([app(), service()]);
  assert.equal((await timed(web, [web.evidence()], { state: stateOf(web) })).times[0]?.isEstimate, true);
});

Deno.test("Timing waits for an installed workload only if all its pods return, and terminates no node in a drain", async () => {
  const web = await fixture([app()], asManifests);
  const cases: [Partial<Evidence>, string[]][] = [
    [allDown, ["kill,sleep,wait"]],
    [{ ...allDown, after: 1 }, ["kill"]],
    [{ loss: lossOf("drain") }, []],
    [{ ...allDown, loss: lossOf("drain"), ifDeleted: { after: 2, obstacle: null } }, ["drain"]],
  ];
  for (const [facts, steps] of cases) {
    assert.deepEqual((await timed(web, [web.evidence(facts)], { state: stateOf(web) })).steps, steps);
  }
});

Deno.test("installed workloads that are alike share their times, unless a Service routes by node", async () => {
  for (const [spec, shares] of [[{}, true], [{ trafficDistribution: "PreferClose" }, false]] as const) {
    const objects = ["a", "b"].flatMap((
      name,
    ) => [
      app({ name }),
      service({ selector: { app: name } }, name),
      service({ selector: { app: name }, ...spec }, `${name}2`),
    ]);
    const web = await fixture(objects, asManifests);
    const { times } = await timed(web, web.model.workloads.map((workload) => web.evidence({ workload })), {
      state: stateOf(web),
    });
    assert.deepEqual(times.map((each) => each?.isEstimate), [false, shares]);
  }
});
