import { deepStrictEqual as equal } from "node:assert/strict";
import { bystanderCaveats, bystanderProblems } from "./harm.ts";
import { recordingOf, setup } from "./testing.ts";

Deno.test("harm is only a caveat if all of it began without a quorum, or within the timers that follow", () => {
  const timersMs = { ...setup.timersMs, leaseDuration: 1, nodeMonitorGrace: 20, podEviction: 300 };
  const withoutQuorum = [{ fromMs: 0, toMs: 0 }, { fromMs: 1_000, toMs: 2_000 }];
  const controlPlane = { processes: [], endings: [], withoutQuorum, withBadApiServer: [], silentMembers: [] };
  function findingsOf(...harmedAtMs: number[]): number[] {
    const bystanders = { nodesNotReady: 0, podsUnready: harmedAtMs.length, podsEvicted: 0 };
    const recording = { ...recordingOf(0), setup: { ...setup, timersMs }, controlPlane, bystanders, harmedAtMs };
    return [bystanderProblems(recording).length, bystanderCaveats(recording).length];
  }
  equal([findingsOf(), findingsOf(1_000, 2_321), findingsOf(999), findingsOf(1_000, 2_322)], [[0, 0], [0, 1], [1, 0], [
    1,
    0,
  ]]);
});
