import assert from "node:assert/strict";
import type { Json } from "../../api/json_value.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { explore, type ExploreSettings } from "./explore.ts";
import { type Fault, faultText, readFault, seededPlans } from "./faults.ts";
import { coverageText, junitXml, type Report } from "./report.ts";
import type { RunSettings } from "./run.ts";
import { readScenario, stepText } from "./scenario.ts";
import { diffStates, firstRevision, maskKeyOf, stateOf } from "./state.ts";

function objectsOfRun(suffix: string, digit: string, ready: string): Json[] {
  const uid = `${digit.repeat(8)}-0000-4000-8000-000000000000`;
  const conditions = [{ type: "Ready", status: ready, lastTransitionTime: `2026-01-0${digit}T00:00:00Z` }, {
    type: "Synced",
  }];
  return [
    { kind: "Job", metadata: { name: `setup-${suffix}`, generateName: "setup-", uid, resourceVersion: digit } },
    {
      kind: "Site",
      metadata: { name: "blog", generation: Number(digit) },
      status: {
        observedGeneration: Number(digit),
        message: `job setup-${suffix} (${uid}) ran at ${firstRevision + Number(digit)}`,
        conditions: digit === "1" ? conditions : conditions.toReversed(),
      },
    },
    { kind: "Event", metadata: { name: digit } },
  ];
}

Deno.test("the operator fault tester's diff of cluster states ignores generated names, UIDs, timestamps and condition order", () => {
  const expected = stateOf(objectsOfRun("abcde", "1", "True"), []);
  assert.deepEqual(diffStates(expected, stateOf(objectsOfRun("vwxyz", "2", "True"), [])), []);
  const wrong = [...objectsOfRun("vwxyz", "2", "False"), ...objectsOfRun("fghjk", "2", "").slice(0, 1)];
  assert.deepEqual(diffStates(expected, stateOf(wrong, [])).map(({ object, field }) => `${object} ${field}`), [
    "Job setup-* (2) ",
    "Site blog status.conditions[Ready].status",
  ]);
  const ignored = [{ kind: "Job" }, { kind: "Site", field: "status.conditions" }];
  assert.deepEqual(diffStates(stateOf(objectsOfRun("abcde", "1", "True"), ignored), stateOf(wrong, ignored)), []);
});

Deno.test("the operator fault tester's diff of cluster states reports a duplicated condition, and a missing Secret key", () => {
  const count = (before: Json[], after: Json[], masked?: Set<string>) =>
    diffStates(stateOf(before, []), stateOf(after, []), masked).length;
  const site = (...types: string[]) => [{ kind: "Site", status: { conditions: types.map((type) => ({ type })) } }];
  assert.equal(count(site("Ready"), site("Ready", "Ready")), 1);
  assert.equal(count([], [{ apiVersion: "ipam.example.com/v1", kind: "IPAddress" }]), 1);
  assert.equal(count([], [{ apiVersion: "networking.k8s.io/v1", kind: "IPAddress" }]), 0);
  const secret = (data: Json) => [{ kind: "Secret", data }];
  const masked = new Set(
    diffStates(stateOf(secret({ key: "a" }), []), stateOf(secret({ key: "b" }), [])).map(maskKeyOf),
  );
  assert.equal(count(secret({ key: "a" }), secret({ key: "c" }), masked), 0);
  assert.equal(count(secret({ key: "a" }), secret({}), masked), 1);
});

Deno.test("random fault plans for testing an operator cover every fault type, repeat for a seed, and round-trip through JSON", () => {
  const steps = [{ writes: 0, notified: ["pods"] }, { writes: 3, notified: ["pods", "sites"] }];
  const plans = seededPlans(steps, 7, 10);
  assert.deepEqual(seededPlans(steps, 7, 10), plans);
  assert.notDeepEqual(seededPlans(steps, 8, 10), plans);
  assert.equal(new Set(plans.flat().filter(({ kind }) => kind !== "kill" && kind !== "down").map(faultText)).size, 10);
  for (const fault of plans.flat()) assert.deepEqual(readFault(JSON.parse(JSON.stringify(fault))), fault);
  assert.equal(readFault({ kind: "kill", step: 1 }), null);
});

Deno.test("the operator fault tester turns a plain manifest into apply and delete steps, and rejects an invalid scenario file", async () => {
  const file = await Deno.makeTempFile();
  const read = (text: string) => Deno.writeTextFile(file, text).then(() => readScenario(file));
  const object = (kind: string, name: string) => `{apiVersion: v1, kind: ${kind}, metadata: {name: ${name}}}`;
  try {
    const { setup, steps } = await read(`\ufeff${object("Namespace", "a")}\r\n---\r\n${object("Secret", "b")}\r\n`);
    assert.deepEqual([setup.length, steps.map(stepText)], [1, ["apply Secret b", "delete Secret b"]]);
    await assert.rejects(read("steps: [{aply: x.yaml}]"), /step 1 has the unknown field "aply"/);
    await assert.rejects(read("steps: [{apply: missing.yaml}]"), /missing\.yaml/);
    await assert.rejects(read("steps: [{apply: {apiVersion: v1, kind: Secret}}]"), /has no metadata.name/);
    await assert.rejects(read(""), /no steps/);
  } finally {
    await Deno.remove(file);
  }
});

Deno.test("junitXml() escapes XML special characters and replaces control codes in the tested operator's output", () => {
  const failure = { step: 1, reason: "crashes", differences: [] } as const;
  const result = {
    states: [],
    steps: [],
    watched: new Set<string>(),
    pauseMs: 0,
    crashes: 1,
    injected: 0,
    story: [],
    failure,
    output: "</failure>\x1b&",
  };
  const xml = junitXml({
    records: [],
    seed: 1,
    masked: [],
    untried: 0,
    finding: { faults: [], result, failed: 1, tried: 1 },
  }, "setup.yaml");
  assert.match(xml, /failures="1".*&lt;\/failure&gt;\?&amp;/s);
});

/** Explores a modelled operator that writes three times. `fails` decides each run from its faults and settings. */
function exploreModel(fails: (faults: readonly Fault[], settings: RunSettings) => boolean): Promise<Report> {
  const settings = { runs: 0, seed: 1, jobs: 2, replay: null, restMs: 1, settleMs: 100, waitMs: 100, onProgress() {} };
  const differences = [{ object: "Site blog", field: "", expected: "", actual: undefined }];
  return explore(
    { ...settings, signal: new AbortController().signal } as unknown as ExploreSettings,
    createDenoPlatform({ component: "test" }),
    async (own, faults) => ({
      states: [],
      watched: new Set(),
      pauseMs: 0,
      crashes: 0,
      story: [],
      output: "",
      injected: faults.length,
      steps: [{ writes: 3, notified: [] }],
      failure: fails(faults, own) ? { step: 0, reason: "differs", differences } : null,
    }),
  );
}

Deno.test("fault-testing an operator reports no bug, only a note, if the failure disappears with a longer wait", async () => {
  const report = await exploreModel((faults, { settleMs }) => faults.length > 0 && settleMs < 200);
  assert.equal(report.finding, null);
  assert.match(coverageText(report), /did not repeat with a longer wait/);
  assert.equal((await exploreModel((_, { waitMs }) => waitMs < 200)).finding, null);
});

Deno.test("fault-testing an operator continues past a failure that does not reproduce, and finds a later reproducible one", async () => {
  const isAtWrite = (faults: readonly Fault[], n: number) => faults.some((it) => faultText(it).includes(`write ${n}`));
  const { finding } = await exploreModel((faults, { settleMs }) =>
    isAtWrite(faults, 3) || (isAtWrite(faults, 1) && settleMs < 200)
  );
  assert.deepEqual([isAtWrite(finding?.faults ?? [], 3), finding?.failed, finding?.tried], [true, 6, 6]);
});
