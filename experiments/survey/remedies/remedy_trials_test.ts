import assert from "node:assert/strict";
import { node, zonedNodes } from "../../../tests/kit/objects.ts";
import { nameOf } from "../../objects/objects.ts";
import { hostLabel } from "../../objects/shapes.ts";
import { casesOf, sightingsOf } from "../findings.ts";
import type { Named } from "../input/application.ts";
import { app, type AppShape, budget, examined, type Objects, probed, service, threeNodes } from "../testing.ts";
import { patchOf } from "./remedies.ts";
import { type RemedyTrial, tryRemedies } from "./remedy_trials.ts";

/** Tries the remedy of each case of a cause. @param patchFor gives a patch in place of the cause's own */
async function tried(objects: Objects, cause: string, patchFor?: (blamed: Named) => object | undefined) {
  const { examination, options } = await examined(objects);
  const sightings = sightingsOf(examination, options.selection);
  const cases = casesOf(sightings).filter(({ weakness }) => weakness.cause === cause).map(({ weakness, ...rest }) => {
    const patch = patchFor?.(weakness.blamed);
    return { ...rest, weakness: { ...weakness, ...patch && { remedy: { advice: "", patches: [patch] } } } };
  });
  const { trials } = await tryRemedies(cases, { examination, sightings }, { ...options, onProgress() {} });
  return {
    offered: Object.fromEntries(
      cases.map((each) => [each.weakness.blamed.object.metadata?.name, trials.get(each)?.removesFinding]),
    ),
    reasons: [...trials.values()].map(({ whyUnsafe }) => whyUnsafe).join(),
    patches: cases.flatMap(({ weakness }) => weakness.remedy.patches),
  };
}

Deno.test("tryRemedies() offers a patch that removes the damage, and none that only changes its cause", async () => {
  assert.deepEqual((await tried([app({ on: ["n0"] })], "single replica")).offered, { web: true });
  const pinned = app({ on: ["n0"], pod: { nodeSelector: { [hostLabel]: "n0" } } });
  assert.deepEqual(
    (await tried([pinned], "single replica", (each) => patchOf(each, { spec: { replicas: 2 } }))).offered,
    { web: false },
  );
});

Deno.test("tryRemedies() rejects a patch whose pod finds no room, and keeps the others of its round", async () => {
  const objects = [
    node("n0", { cpu: 32 }),
    zonedNodes(3).slice(1),
    app({ on: ["n0"] }),
    app({ name: "big", on: ["n0"], cpu: 20 }),
  ];
  assert.deepEqual((await tried(objects, "single replica")).offered, { web: true, big: false });
});

Deno.test("tryRemedies() rejects a patch that takes the room which another workload needs after a loss", async () => {
  const beside = async (cpu: number) =>
    (await tried(
      [zonedNodes(4), app({ on: ["n0"], cpu: 3 }), app({ name: "other", on: ["n1", "n2"], cpu })],
      "single replica",
    )).offered;
  assert.deepEqual(await beside(1), { web: true });
  assert.deepEqual(await beside(6), { web: false });
});

Deno.test("tryRemedies() rejects a budget that stops the damage by blocking the drain", async () => {
  const objects = [app(), budget({ maxUnavailable: 2 })];
  assert.deepEqual((await tried(objects, "budget allows too much")).offered, { web: true });
  assert.deepEqual(
    (await tried(objects, "budget allows too much", (each) => patchOf(each, { spec: { maxUnavailable: 0 } }))).offered,
    { web: false },
  );
});

Deno.test("a new budget does not replace one that has its name", async () => {
  const taken = budget({ maxUnavailable: 1, selector: { matchLabels: { app: "other" } } });
  const { offered, patches } = await tried([app(), app({ name: "other" }), taken], "no budget");
  assert.deepEqual([offered, patches.map((each) => nameOf(each))], [{ web: true }, ["poddisruptionbudget/web-pods"]]);
});

Deno.test("a spread names no zones if the nodes have none", async () => {
  const nodes = threeNodes.map((name) => ({ ...node(name), metadata: { name, labels: { [hostLabel]: name } } }));
  const { offered, patches } = await tried([nodes, app({ on: ["n0", "n0"] })], "replicas on one node");
  assert.deepEqual(offered, { web: true });
  assert.doesNotMatch(JSON.stringify(patches), /zone/);
});

Deno.test("tryRemedies() withholds a patch whose own rollout would not finish, or would do harm", async () => {
  const on = ["n0", "n0"];
  const [plain = {}, ...pods] = app({ on });
  const live = { live: "true" };
  const quota = { apiVersion: "v1", kind: "ResourceQuota", metadata: { name: "q" }, spec: { hard: { pods: "2" } } };
  const unfinished = { ...plain, status: { replicas: 3, updatedReplicas: 1 } };
  const cases: [Objects, RegExp][] = [
    [[app({ on }), quota], /finds no free node or quota/],
    [[app({ on, spec: { strategy: { type: "Recreate" } } })], /stops all/],
    [[app({ on, spec: { paused: true } })], /paused/],
    [[unfinished, pods], /has not finished/],
    [[app({ on }), budget({ minAvailable: 1, selector: { matchLabels: { "pod-template-hash": "abc" } } })], /label by/],
    [
      [app({ on, kind: "StatefulSet", spec: { updateStrategy: { rollingUpdate: { maxUnavailable: 2 } } } })],
      /stops all/,
    ],
    [[app({ on, spec: { strategy: { rollingUpdate: { maxUnavailable: "100%" } } } })], /stops all/],
    [[app({ on: [...on, "n0"], unready: 1 })], /not ready/],
    [[app({ on }), service({ selector: { "pod-template-hash": "abc" } })], /label by which/],
    [[plain, pods.slice(0, 1), app({ on, labels: live }).slice(2), service({ selector: live })], /label by which/],
    [[plain, app({ on, labels: live }).slice(1), service({ selector: live })], /label by which service\/web/],
  ];
  for (const [objects, reason] of cases) {
    const { offered, reasons } = await tried(objects, "replicas on one node");
    assert.deepEqual(offered, { web: false });
    assert.match(reasons, reason);
  }
  assert.deepEqual((await tried([plain, pods], "replicas on one node")).offered, { web: true });
});

Deno.test("tryRemedies() finds the one harmful patch of a round, and offers the other", async () => {
  const objects = [
    zonedNodes(4),
    app({ on: ["n0"], cpu: 3 }),
    app({ name: "tiny", on: ["n0"], cpu: 0 }),
    app({ name: "other", on: ["n1", "n2"], cpu: 6 }),
  ];
  assert.deepEqual((await tried(objects, "single replica")).offered, { web: false, tiny: true });
});

Deno.test("tryRemedies() rejects a patch that changes nothing, or that leaves the workload no pod", async () => {
  for (const replicas of [0, 1]) {
    const { offered } = await tried(
      [app({ on: ["n0"] })],
      "single replica",
      (each) => patchOf(each, { spec: { replicas } }),
    );
    assert.deepEqual(offered, { web: false });
  }
});

/** Tries the remedies of a narrow survey, and returns their trials with the first step of each run that they ask for. */
async function trialsOf(objects: Objects, only: string): Promise<{ trials: RemedyTrial[]; runs: string[] }> {
  const { examination, options } = await examined(objects, [only]);
  const runs: string[] = [];
  options.pool.run = async ({ steps }) => {
    runs.push(steps[0]?.kind ?? "");
    return null;
  };
  const sightings = sightingsOf(examination, options.selection);
  const { trials } = await tryRemedies(casesOf(sightings), { examination, sightings }, { ...options, onProgress() {} });
  return { trials: [...trials.values()], runs };
}

const twoNodes = [node("n0"), node("n1")];

const timedLosses: [string, AppShape, runs: string[]][] = [["with", probed, ["fault"]], ["without", {}, [
  "fault",
  "drain",
]]];
for (const [word, shape, expected] of timedLosses) {
  Deno.test(`the trial for a lost pod ${word} a probe times these steps: ${expected.join(", ")}`, async () => {
    const { trials, runs } = await trialsOf([twoNodes, app({ ...shape, on: ["n0"] }), service()], "loss of n0");
    assert.deepEqual(runs, expected);
    assert.deepEqual(trials.map(({ removesFinding, nextErrors }) => [removesFinding, nextErrors]), [[true, []]]);
    assert.match(trials[0]?.impact?.loss ?? "", /^loss of/);
  });
}

Deno.test("a patch is not blamed for damage that a narrow survey had left out", async () => {
  const { trials } = await trialsOf([twoNodes, app({ on: ["n0"] }), app({ name: "other", on: ["n1"] })], "loss of n0");
  assert.deepEqual(trials.map(({ removesFinding }) => removesFinding), [true]);
});

Deno.test("a finding without a patch gets no trial", async () => {
  assert.deepEqual(await trialsOf([twoNodes, app({ kind: "StatefulSet", on: ["n0"] })], "loss of n0"), {
    trials: [],
    runs: [],
  });
});

Deno.test("a patch for a finding of the installation needs no loss to be offered", async () => {
  const { trials } = await trialsOf(
    [twoNodes, app(), service({ internalTrafficPolicy: "Local" }), node("n2")],
    "installation",
  );
  assert.deepEqual(trials.map(({ removesFinding }) => removesFinding), [true]);
});

Deno.test("the effect of a patch leaves out the loss of the control plane, which no patch changes", async () => {
  const labels = { ...node("n0").metadata?.labels, "node-role.kubernetes.io/control-plane": "" };
  const { trials } = await trialsOf([
    { ...node("n0"), metadata: { name: "n0", labels } },
    node("n1"),
    app({ on: ["n1"] }),
  ], "loss of n1");
  assert.equal(trials[0]?.impact?.loss, "loss of n1");
});

Deno.test("a patch is rejected if only some of its new pods find room", async () => {
  for (const [replicas, web] of [[2, true], [4, false]] as const) {
    const { offered } = await tried(
      [app({ on: ["n0"], cpu: 5 })],
      "single replica",
      (each) => patchOf(each, { spec: { replicas } }),
    );
    assert.deepEqual(offered, { web });
  }
});

Deno.test("a patch that cannot be applied is rejected, and does not take the others of its round with it", async () => {
  const objects = [app({ on: ["n0"] }), app({ name: "huge", on: ["n1"] })];
  const { offered } = await tried(
    objects,
    "single replica",
    (each) => each.name.endsWith("huge") ? patchOf(each, { spec: { replicas: 10_000_000 } }) : undefined,
  );
  assert.deepEqual(offered, { web: true, huge: false });
});
