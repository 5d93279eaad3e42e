import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { englishOf } from "../../addons/dashboard/mod.ts";
import type { Fault } from "../../cluster/host/faults/mod.ts";
import { programFile } from "../../platform/program/mod.ts";
import { experimentFormat } from "../engine/experiment_file/fields.ts";
import { readExperiment } from "../engine/experiment_file/read.ts";
import { requireSound } from "../engine/pipeline.ts";
import { commandOf, fileFlags } from "./commands.ts";
import { noRequests } from "./incident.ts";
import { Narrator } from "./narrator.ts";
import { adaptTourFile } from "./own_application.ts";
import { owedRollbacks } from "./tour.ts";
import { readTour } from "./tour_files.ts";

Deno.test("the demo's narration has one line per stage, groups pod events, and says whose requests failed", () => {
  const narrator = new Narrator();
  const kill: Fault = {
    owner: "user",
    verb: "kill",
    targets: ["worker-2"],
    lines: [],
    outages: [{ scope: "node", name: "worker-2", state: "off" }],
  };
  narrator.faults(0, [kill], () => []);
  for (const ms of [1_000, 3_200]) narrator.silences(ms, new Map([["worker-2", ms]]), 4_000, 50_000);
  for (const [ms, failed] of [[3_500, 14], [4_000, 20], [7_500, 0]] as const) {
    const times = failed > 0 ? { failedFromMs: ms - 2_000, failedUntilMs: ms } : {};
    narrator.requests(ms, "Kubernetes API", { ...noRequests, ...times, ok: 5, failed });
    narrator.requests(ms, "web", { ...noRequests, ok: 10 });
  }
  for (const owner of ["web", "web", "db"]) narrator.pod(8_000, "evicted", owner, "taints");
  assert.deepEqual([narrator.isQuiet(10_000), narrator.isQuiet(12_000)], [false, true]);
  narrator.conclude(12_000, { plotted: new Set(["web"]), uncounted: [], workloads: [], upstream: undefined });
  narrator.faults(21_000, [], () => ["worker-2"]);
  assert.deepEqual(narrator.lines.map(englishOf), [
    "worker-2 loses power",
    "worker-2 has been silent for 3 s; the limit is 4 s here, and 50 s in Kubernetes",
    "Requests to Kubernetes API begin to fail",
    "Requests to Kubernetes API succeed again: the last to fail was sent 4 s ago",
    "web, db: 3 pods are evicted (taint eviction controller)",
    "Kubernetes API: 34 of 49 requests failed, within 3 s.",
    "web: all 30 requests succeeded.",
    "One fault of worker-2 has ended, but another still affects worker-2",
  ]);
});

Deno.test("a summary says that failures have not ended, and the next one counts their time from the start", () => {
  const narrator = new Narrator();
  const fail = (ms: number) => narrator.requests(ms, "db", { ok: 0, failed: 10, failedFromMs: ms, failedUntilMs: ms });
  const conclude = (ms: number) =>
    narrator.conclude(ms, { plotted: new Set(), uncounted: [], workloads: [], upstream: undefined }).map(englishOf);
  for (const ms of [0, 100_000]) fail(ms);
  assert.deepEqual(conclude(101_000), [
    "db: 20 of 20 requests have failed, and the failures have not ended after 100 s.",
  ]);
  fail(110_000);
  assert.deepEqual(conclude(120_000), ["db: 10 more requests failed, and the failures ended after 110 s in all."]);
});

Deno.test("a summary adds up separate outages, and leaves out the time between them", () => {
  const narrator = new Narrator();
  for (const fromMs of [0, 140_000]) {
    narrator.requests(fromMs + 20_000, "web", {
      ok: 0,
      failed: 10,
      failedFromMs: fromMs,
      failedUntilMs: fromMs + 20_000,
    });
    narrator.requests(fromMs + 25_000, "web", { ...noRequests, ok: 10 });
  }
  const summary = narrator.conclude(170_000, { plotted: new Set(), uncounted: [], workloads: [], upstream: undefined });
  assert.deepEqual(summary.map(englishOf), ["web: 20 of 40 requests failed, in 2 outages of 40 s together."]);
});

Deno.test("each step of the demo tour is a valid experiment, with English and Chinese text and equivalent shell commands", async () => {
  const steps = await readTour(programFile("examples/demo/tour"));
  for (const file of globSync(programFile("examples/demo/tour/*.yaml"))) {
    const { variants } = await readExperiment(await Deno.readTextFile(file), file);
    await requireSound({ file }, variants.map((variant) => ({ name: "", variant, system: "live" })));
  }
  assert.ok(steps.length === 8 && steps.every(({ title, text }) => title.en !== title.zh && text.en !== text.zh));
  const commands = (index: number) => steps[index]?.steps.flatMap((step) => commandOf(step) ?? []);
  assert.deepEqual(commands(2), [
    `kubectl apply ${fileFlags([{ object: {}, file: programFile("examples/demo/web-broken.yaml") }])}`,
    "kubectl rollout undo deployment/web",
  ]);
  assert.deepEqual(commands(6), ["sauropod chaos kill leader --for 10s"]);
});

Deno.test("a termination is not shown as chaos kill, which keeps the Node and can be healed", async () => {
  const text = JSON.stringify({ ...experimentFormat, steps: [{ terminate: "worker-1" }, { kill: "worker-2" }] });
  const { variants } = await readExperiment(text, "a.yaml");
  assert.deepEqual(variants[0]?.steps.map(commandOf), [null, "sauropod chaos kill worker-2"]);
});

Deno.test("the guided demo records a pending rollback if the user quits after its deliberately broken Deployment update", async () => {
  const { steps = [] } = (await readTour(programFile("examples/demo/tour")))[2] ?? {};
  assert.deepEqual([0, 1, 2, 3, 4].map((done) => owedRollbacks(steps, done).length), [0, 1, 1, 0, 0]);
});

Deno.test("for the user's application, the tour leaves out the steps with manifests and aims the others at its workload", async () => {
  const tourFor = (workload: string) =>
    readTour(programFile("examples/demo/tour"), (document) => adaptTourFile(document, workload, 9_000));
  const steps = await tourFor("statefulset/db");
  assert.deepEqual(steps.map(({ title }) => title.en), [
    "Self-healing",
    "A rolling update",
    "A node is lost",
    "A zone is lost",
    "The store loses its leader",
    "Two stores of three, then one",
  ]);
  assert.deepEqual(steps.map(({ traffic }) => traffic.map(({ name }) => name).join()), [
    "",
    "",
    "",
    "",
    "api",
    "api",
  ]);
  assert.match(JSON.stringify(steps[2]?.steps), /node-of\/statefulset\/db/);
  assert.doesNotMatch(JSON.stringify(steps.map((each) => [each.objects, each.steps])), /deployment\/web|app\.yaml/);
  // The pod of a StatefulSet is not replaced while its node is lost, so the step cannot wait for that.
  assert.partialDeepStrictEqual(steps[2]?.steps.at(-1), { kind: "sleep", ms: 9_000 });
});

Deno.test("a tour refuses a file that would run a command", async () => {
  const withCommand = (document: unknown) => ({ ...Object(document), steps: [{ run: ["id"] }] });
  await assert.rejects(
    readTour(programFile("examples/demo/tour"), withCommand),
    /a tour runs no command.*the step run/,
  );
});
