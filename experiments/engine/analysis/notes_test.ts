import { deepStrictEqual as equal, match } from "node:assert/strict";
import type { Setup, TimelineEvent } from "../recording/rows.ts";
import { modelNote, notesOf } from "./notes.ts";
import { resultOf, type RunResult } from "./run_result.ts";
import { recordingOf, setup } from "./testing.ts";

function run(fields: Partial<Setup>, event: Partial<TimelineEvent> = {}, variant = "a"): RunResult {
  const timeline: TimelineEvent[] = [{ atMs: 0, event: "last heartbeat", object: "", cause: "", ...event }];
  return resultOf({ run: 1, variant, seed: 1 }, { ...recordingOf(0), setup: { ...setup, ...fields }, timeline });
}

const grace = (nodeMonitorGrace: number) => ({ timersMs: { ...setup.timersMs, nodeMonitorGrace } });
const textOf = (...runs: RunResult[]) => notesOf(runs).join("\n");

Deno.test("a note compares the timers that a run has met with Kubernetes's, by variant if they differ", () => {
  match(textOf(run(grace(10_000))), /^With .* 40s more before a lost node is NotReady \(.* 50s, not 10s\)\.$/);
  match(textOf(run(grace(10_000)), run(grace(60_000), {}, "b")), /^a: .* 40s more .*\nb: .* 10s less /);
  match(textOf(run(grace(50_000))), /^The timers \(fast\)/);
  equal(textOf(run({ ...grace(50_000), timerProfile: "upstream" })), "");
});

Deno.test("only an election in the control plane would take longer with Kubernetes's timers", () => {
  const elected = (object: string) => textOf(run({}, { event: "leader elected", object }));
  match(elected("lease/kube-system/kube-scheduler"), /expect up to 15s more before a new scheduler[^;]*$/);
  match(elected("store-1"), /expect up to \w+ more before the store/);
  match(elected("lease/operator"), /^The timers/);
});

Deno.test("a hung leader would be replaced sooner with Kubernetes's timers if the run's are longer", () => {
  const timersMs = { ...setup.timersMs, leaseDuration: 35_000 };
  const elected = run({ timersMs }, { event: "leader elected", object: "lease/kube-system/kube-scheduler" });
  match(textOf(elected), /expect 20s less after a hang, and up to 15s more after a kill, before a new scheduler/);
});

Deno.test("a shared cluster is noted from two runs on", () => {
  const shared = run({ isShared: true });
  const own = run({});
  const texts = [textOf(shared), textOf(shared, own), textOf(own, own)];
  equal(texts.map((text) => text.includes("shared a cluster")), [false, true, false]);
});

Deno.test("one run that depends on a shortened timer, or has modelled requests, is enough for a note", () => {
  const quiet = run(grace(10_000), { event: "fault" });
  match(textOf(quiet, run(grace(10_000))), /40s more/);
  const traffic = quiet.traffic.flatMap((each) => [each, { ...each, isModelled: true }]);
  equal([[quiet], [quiet, { ...quiet, traffic }]].map((runs) => notesOf(runs).includes(modelNote)), [false, true]);
});
