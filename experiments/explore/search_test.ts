/** The search of docs/explore.md, on a modelled operator whose runs take no time. */
import assert from "node:assert/strict";
import type { Json } from "../../api/json_value.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { explore, type ExploreSettings } from "./explore.ts";
import { crashPlans, type Fault, faultText, readFault, seededPlans } from "./faults.ts";
import { coverageText, differenceText, findingText, junitXml, type Report } from "./report.ts";
import { diffStates, stateOf } from "./state.ts";

const steps = [{ writes: 0, notified: ["sites"] }, { writes: 2, notified: ["sites"] }];
const killAtFirst = { kind: "kill", step: 1, write: 1 } as const;

function site(status: Json = {}, name = "blog"): Json {
  return { kind: "Site", metadata: { name }, status };
}

/** @param objectsAfter returns what the operator leaves in its nth run, with the faults given as text */
function exploreModel(
  objectsAfter: (faults: readonly string[], run: number) => Json[],
  given: Partial<ExploreSettings> = {},
  { injects = true, activity = steps } = {},
): Promise<Report> {
  const settings = { runs: 0, seed: 1, jobs: 1, replay: null, restMs: 1, settleMs: 100, waitMs: 100, onProgress() {} };
  let run = 0;
  return explore(
    { ...settings, signal: new AbortController().signal, ...given } as ExploreSettings,
    createDenoPlatform({ component: "test" }),
    async (_, faults, baseline) => {
      const state = stateOf(objectsAfter(faults.map(faultText), ++run), []);
      const differences = baseline === null ? [] : diffStates(baseline.states[1] ?? new Map(), state, baseline.masked);
      return {
        states: [new Map(), state],
        watched: new Set(),
        pauseMs: 0,
        crashes: 0,
        story: ["The operator starts"],
        output: "",
        injected: injects ? faults.length : 0,
        steps: activity,
        failure: differences.length > 0 ? { step: 1, reason: "differs", differences } : null,
      };
    },
  );
}

function runsByPhase({ records }: Report): Record<string, number> {
  return Object.fromEntries([...Map.groupBy(records, ({ phase }) => phase)].map(([phase, own]) => [phase, own.length]));
}

Deno.test("a sound operator runs twice without faults, once for each write and step, and then --runs times", async () => {
  const report = await exploreModel(() => [site()], { runs: 6 });
  assert.deepEqual(runsByPhase(report), { quiet: 2, crash: 3, seeded: 6 });
  assert.deepEqual([report.finding, report.untried, report.masked], [null, 0, []]);
  assert.match(coverageText(report), /^(\d+) of \1 planned faults fired$/);
  assert.match(junitXml(report, "a.yaml"), /tests="11".*name="1: no faults".*name="5: down in step 1"/s);
  // Each of the two writes can conflict or lose its response, and the watch can lag or break.
  assert.equal(
    coverageText(await exploreModel(() => [site()], {}, { injects: false })),
    "0 of 3 planned faults fired; 6 possible ones were never tried (raise --runs)",
  );
});

Deno.test("a failure is reduced to the faults that it needs, and repeated five times", async () => {
  const lag = "lag of sites in step 1";
  const seed = [1, 2, 3, 4, 5].find((each) =>
    seededPlans(steps, each, 6).find((plan) => plan.map(faultText).includes(lag))?.length !== 1
  );
  assert.ok(seed);
  const report = await exploreModel((faults) => faults.includes(lag) ? [] : [site()], { runs: 6, seed });
  assert.ok(report.finding);
  assert.equal(runsByPhase(report)["rerun"], 5);
  assert.equal(
    findingText(report.finding),
    `The operator starts

After step 1, the objects differ from those of a run without faults:
  Site blog is missing

Faults: ${lag}. With them 6 of 6 runs failed.`,
  );
  assert.doesNotMatch(junitXml(report, "a.yaml"), /explore\.(shrink|rerun)/);
});

Deno.test("a field that varies in six more runs without faults is a race, and a field that does not is a failure", async () => {
  // The third run is the first with a fault, and the fifth is among the six.
  const racing = await exploreModel((faults, run) => [site({ owner: faults.length > 0 || run === 5 ? "b" : "a" })]);
  assert.deepEqual([racing.finding, racing.masked.length, runsByPhase(racing)["quiet"]], [null, 1, 8]);
  const { finding } = await exploreModel((faults, run) => [
    site({ owner: run === 5 ? "b" : `${faults.length}`, phase: faults.length > 0 ? "Stuck" : "Ready" }),
  ]);
  assert.match(
    differenceText(finding?.result.failure?.differences ?? []),
    /^ {2}Site blog: status.phase is .*Ready"?$/,
  );
});

Deno.test("an operator that writes nothing, or makes other objects in each run, cannot be explored", async () => {
  const idle = [{ writes: 0, notified: [] }];
  await assert.rejects(exploreModel(() => [], {}, { activity: idle }), /wrote nothing/);
  await assert.rejects(exploreModel((_, run) => [site({}, `blog-${run}`)]), /made different objects/);
  // An object that also appears without faults, once a run waits for it, is not the fault's doing.
  await assert.rejects(exploreModel((_, run) => run > 2 ? [site(), site({}, "late")] : [site()]), /different objects/);
  const { finding } = await exploreModel((faults) => faults.length > 0 ? [site(), site({}, "leak")] : [site()]);
  assert.equal(differenceText(finding?.result.failure?.differences ?? []), "  Site leak should not exist");
});

Deno.test("--replay runs only the saved faults, and is an error if none of them takes place", async () => {
  const replay = [killAtFirst];
  const again = await exploreModel((faults, run) => faults.length > 0 && run % 2 === 0 ? [] : [site()], { replay });
  assert.deepEqual(runsByPhase(again), { quiet: 2, rerun: 5 });
  assert.deepEqual([again.finding?.failed, again.finding?.tried, again.untried], [2, 5, 0]);
  assert.equal((await exploreModel(() => [site()], { replay })).finding, null);
  await assert.rejects(exploreModel(() => [site()], { replay }, { injects: false }), /None of the saved faults/);
});

Deno.test("a seeded run has one to four faults in the order of their steps, and none repeats before all were tried", () => {
  const three = [...steps, { writes: 1, notified: [] }];
  const isCrash = ({ kind }: Fault) => kind === "kill" || kind === "down";
  const plans = seededPlans(three, 1, 200);
  assert.deepEqual(new Set(plans.map(({ length }) => length)), new Set([1, 2, 3, 4]));
  for (const plan of plans) assert.deepEqual(plan.map(({ step }) => step), plan.map(({ step }) => step).sort());
  const withCrash = plans.filter((plan) => plan.some(isCrash)).length;
  assert.ok(withCrash > 30 && withCrash < 70, `${withCrash} of 200`);
  const counts = [...Map.groupBy(plans.flat().filter((each) => !isCrash(each)), faultText)].map(([, all]) =>
    all.length
  );
  assert.ok(counts.length === 8 && Math.max(...counts) - Math.min(...counts) <= 1, `${counts}`);
  assert.deepEqual(crashPlans(steps).flat(), [killAtFirst, { ...killAtFirst, write: 2 }, { kind: "down", step: 1 }]);
});

Deno.test("readFault() takes the first step and write, and nothing before them or of another form", () => {
  assert.deepEqual(readFault({ ...killAtFirst, step: 0 }), { ...killAtFirst, step: 0 });
  for (const wrong of [{ step: -1 }, { step: 0.5 }, { step: "1" }, { write: 0 }, { write: 1.5 }, { kind: "lag" }]) {
    assert.equal(readFault({ ...killAtFirst, ...wrong }), null, JSON.stringify(wrong));
  }
  assert.equal(readFault({ ...killAtFirst, kind: "other" }), null);
});

Deno.test("differenceText() shows 30 differences and 200 characters of a value", () => {
  const differences = (count: number, length: number) =>
    Array.from({ length: count }, () => ({ object: "A", field: "f", expected: undefined, actual: "x".repeat(length) }));
  assert.match(differenceText(differences(30, 200)), /^( {2}A: f is x{200}, expected absent(\n|$)){30}$/);
  assert.match(
    differenceText(differences(32, 201)),
    /^( {2}A: f is x{200}\.{3}, expected absent\n){30} {2}and 2 more$/,
  );
});
