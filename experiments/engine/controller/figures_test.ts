import { deepStrictEqual as equal } from "node:assert/strict";
import { timersOf } from "../../../cluster/model/mod.ts";
import { controllerRecordingOf, type LeaseHandover } from "./figures.ts";

/** Each character is a second of one replica: `w` is a write, `x` an exit and `s` a start. The run begins at the second one. */
function recordingOf(scripts: readonly string[], handovers: LeaseHandover[] = []) {
  const replicas = scripts.map((script, number) => {
    const signs = [...script].map((sign, second) => ({ sign, atMs: 1_000 * second + number }));
    return {
      name: `controller-${number}`,
      writtenAtMs: signs.filter(({ sign }) => sign === "w").map(({ atMs }) => atMs),
      changes: signs.filter(({ sign }) => "xs".includes(sign))
        .map(({ sign, atMs }) => ({ atMs, ...sign === "x" && { exit: { code: 1, isByFault: false } } })),
    };
  });
  const run = { fromMs: 1_000, toMs: 20_000 };
  return controllerRecordingOf({ replicas, handovers }, { run, faults: [], timers: timersOf("fast") });
}

Deno.test("a handover has one writer, and a leader that wakes up makes two until it exits", () => {
  equal(recordingOf(["swww", "s...www"]).figures, { replicas: 2, restarts: 0, exits: [], twoWriters: [] });
  equal(recordingOf(["sww.....wwwxs", "s....wwwwwwwwww"]).figures, {
    replicas: 2,
    restarts: 1,
    exits: [{ replica: "controller-0", atMs: 10_000, code: 1, isByFault: false }],
    twoWriters: [{ startMs: 7_000, endMs: 9_000, durationMs: 2_000, replicas: ["controller-0", "controller-1"] }],
  });
  equal(recordingOf(["sww.....w", "s....wwwwww"]).figures.twoWriters.length, 1);
});

Deno.test("an outage ends with the first write of a successor, or of the restarted leader", () => {
  const before = { holderIdentity: "a", leaseDurationSeconds: 3 };
  const endingsOf = (...args: Parameters<typeof recordingOf>) =>
    recordingOf(...args).endings.map(({ atMs, reason }) => [atMs, reason]);
  equal(endingsOf(["sww", "s....ww"], [{ atMs: 4_900, object: "lease/a", before, waitedMs: 3_000 }]), [
    [4_001, "the Lease went to controller-1, once its leaseDurationSeconds 3 had passed"],
  ]);
  equal(endingsOf(["swwxs.ww"]), [[5_000, "controller-0 began to write"]]);
  equal(endingsOf(["sww....ww"]), []);
  equal(endingsOf(["s.....ww", "swwwwwww"]), []);
});
