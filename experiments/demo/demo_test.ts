import assert from "node:assert/strict";
import { englishOf } from "../../addons/dashboard/mod.ts";
import type { Fault } from "../../cluster/host/faults/mod.ts";
import { programFile } from "../../platform/program/mod.ts";
import { requireSound } from "../engine/pipeline.ts";
import { commandOf } from "./commands.ts";
import { Narrator } from "./narrator.ts";
import { adaptTourFile } from "./own_application.ts";
import { owedRollbacks } from "./tour.ts";
import { readTour } from "./tour_files.ts";

Deno.test("the demo's narration of a node failure has one line per stage, groups pod events, and ends with totals", () => {
  const narrator = new Narrator(0);
  const kill: Fault = {
    owner: "user",
    verb: "kill",
    targets: ["worker-2"],
    lines: [],
    outages: [{ scope: "node", name: "worker-2", state: "off" }],
  };
  narrator.faults(0, [kill]);
  for (const ms of [1_000, 3_200]) narrator.silences(ms, new Map([["worker-2", ms]]), 4_000);
  for (const [ms, failed] of [[1_000, 14], [4_000, 20], [5_000, 0]] as const) {
    narrator.requests(ms, "web", { ok: 5, failed });
  }
  narrator.event({ atMs: 4_100, event: "NotReady", object: "node/worker-2", cause: "" }, "");
  for (const pod of ["a", "b"]) {
    narrator.event({ atMs: 6_000, event: "evicted", object: `pod/${pod}`, cause: "" }, "web", "worker-2");
  }
  for (const node of ["worker-1", "worker-2"]) {
    narrator.event({ atMs: 6_000, event: "scheduled", object: "pod/c", cause: "" }, "web", node);
  }
  narrator.requests(7_500, "web", { ok: 5, failed: 0 });
  assert.deepEqual([narrator.conclude(8_000), narrator.conclude(10_000)], [false, true]);
  // A fault that lasts gets no second summary.
  narrator.faults(11_000, [kill]);
  narrator.conclude(20_000);
  narrator.faults(21_000, []);
  assert.deepEqual(narrator.lines.map(englishOf), [
    "worker-2 loses power",
    "worker-2 has been silent for 3 s; at 4 s it is NotReady",
    "Requests to web begin to fail",
    "worker-2 is NotReady",
    "web: 2 pods are evicted",
    "web: 2 new pods are placed",
    "Requests to web succeed again",
    "Pods moved: 1. Requests failed: 34.",
    "worker-2 is healed",
  ]);
});

Deno.test("the demo's narration reports when the store gains or loses quorum, and when a new leader is elected", () => {
  const narrator = new Narrator(0);
  for (const [running, leader] of [[3, "store-0"], [2, ""], [2, "store-1"], [1, ""], [3, "store-1"]] as const) {
    narrator.store(0, { leader, running, members: 3 });
  }
  assert.deepEqual(narrator.lines.map(({ sentence }) => sentence), ["majority", "storeLeader", "minority", "majority"]);
});

Deno.test("each step of the demo tour is a valid experiment, with English and Chinese text and equivalent shell commands", async () => {
  const steps = await readTour(programFile("examples/demo/tour"));
  await requireSound({ file: "tour" }, steps.map(({ variant }) => ({ name: "", variant, system: "live" })));
  assert.ok(steps.length === 8 && steps.every(({ title, text }) => title.en !== title.zh && text.en !== text.zh));
  const commands = (index: number) => steps[index]?.variant.steps.flatMap((step) => commandOf(step) ?? []);
  assert.deepEqual(commands(2), ["kubectl apply -f web-broken.yaml", "kubectl rollout undo deployment/web"]);
  assert.deepEqual(commands(6), ["sauropod chaos kill leader --for 10s"]);
});

Deno.test("the guided demo records a pending rollback if the user quits after its deliberately broken Deployment update", async () => {
  const { steps = [] } = (await readTour(programFile("examples/demo/tour")))[2]?.variant ?? {};
  assert.deepEqual([0, 1, 2, 3, 4].map((done) => owedRollbacks(steps, done).length), [0, 1, 1, 0, 0]);
});

Deno.test("for the user's application, the tour leaves out the steps with manifests and aims the others at its workload", async () => {
  const tourFor = (workload: string) =>
    readTour(programFile("examples/demo/tour"), (document) => adaptTourFile(document, workload));
  const steps = await tourFor("statefulset/db");
  assert.deepEqual(steps.map(({ title }) => title.en), [
    "Self-healing",
    "A rolling update",
    "A node is lost",
    "A zone is lost",
    "The store loses its leader",
    "Two stores of three, then one",
  ]);
  assert.deepEqual(steps.map(({ variant }) => variant.traffic.map(({ name }) => name).join()), [
    "",
    "",
    "",
    "",
    "api",
    "api",
  ]);
  assert.match(JSON.stringify(steps[2]?.variant.steps), /node-of\/statefulset\/db/);
  assert.doesNotMatch(JSON.stringify(steps.map(({ variant }) => variant)), /deployment\/web|app\.yaml/);
  assert.ok(steps.every(({ text }) => text.en === "" && text.zh === ""));
  assert.ok((await tourFor("deployment/shop")).every(({ text }) => text.en !== "" && text.en !== text.zh));
});

Deno.test("a tour refuses a file that would run a command", async () => {
  const withCommand = (document: unknown) => ({ ...Object(document), steps: [{ run: ["id"] }] });
  await assert.rejects(
    readTour(programFile("examples/demo/tour"), withCommand),
    /a tour runs no command.*the step run/,
  );
});
