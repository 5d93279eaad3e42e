import { deepStrictEqual as equal } from "node:assert/strict";
import type { LoadRecord } from "../clients/load.ts";
import type { FaultRecord, History } from "../recording/rows.ts";
import { failoverOf } from "./failover.ts";

function write(dueAt: number, returnedAt: number): LoadRecord {
  const operation = {
    client: 0,
    key: "k",
    action: { kind: "put", value: "v" },
    outcome: { kind: "done" },
    calledAt: dueAt,
    returnedAt,
  } as const;
  return { operation, dueAt, resourceVersion: `${dueAt}`, error: null, untried: false };
}

/** @param seen when the watch saw each write, by the write's due time */
function watch(seen: Record<number, number>): History["watches"][number] {
  const events = Object.entries(seen).map(([resourceVersion, at]) => ({
    type: "MODIFIED" as const,
    key: "k",
    value: "v",
    resourceVersion,
    at,
  }));
  return { events, resumes: 0, relists: 0 };
}

const fault: FaultRecord = { target: "a", at: 2_000, newLeader: { at: 2_250, name: "b" }, notes: [], hasSettled: true };
const operations = [write(0, 900), write(1_900, 1_930), write(1_990, 2_010), write(2_000, 2_300), write(3_000, 3_005)];
const history: History = { operations, watches: [], shed: 0, replayed: null, probes: null };
const timelineOf = (fields: Partial<History>) => failoverOf({ ...history, ...fields }, [fault]).faults[0];

Deno.test("a failover ends with a write that began after the fault, and when the last watch has seen one", () => {
  const notes = ["campaigns", "leads", "follows"].map((what) => ({ member: "b", atMs: 1, what }));
  const watches = [watch({ 1990: 2_020, 2000: 2_400 }), watch({ 2000: 2_310 })];
  equal(failoverOf({ ...history, operations: operations.slice(0, 4), watches }, [{ ...fault, notes }]).faults, [{
    target: "a",
    newLeader: "b",
    lastAckMs: 10,
    notes: notes.slice(0, 2),
    firstTroubleMs: 0,
    newLeaderMs: 250,
    firstAckMs: 300,
    watchesResumedMs: 400,
    unavailableMs: 290,
    firstProbeMs: null,
  }]);
  equal(timelineOf({ watches: [...watches, watch({ 1990: 2_020 })] })?.watchesResumedMs, null);
});

Deno.test("trouble begins with an error, or a latency over 50 ms and over three times the usual one", () => {
  const later = [write(2_001, 2_051), write(2_002, 2_092), write(2_003, 2_094)];
  equal(timelineOf({ operations: later })?.firstTroubleMs, 2);
  equal(
    timelineOf({ operations: [write(499, 1_400), write(500, 530), write(1_000, 2_000), ...later] })?.firstTroubleMs,
    3,
  );
  equal(timelineOf({ operations: [{ ...write(2_005, 2_006), error: "refused" }] })?.firstTroubleMs, 5);
});

Deno.test("a probe belongs to the fault before it, and a settled fault without a successful one is unanswered", () => {
  const probes = [{ dueAt: 2_000, doneAt: null }, { dueAt: 3_000, doneAt: 3_040 }];
  const unsettled = { ...fault, target: "c", at: 9_000, hasSettled: false };
  const records = [fault, { ...fault, target: "b", at: 3_000 }, unsettled];
  const { faults, unanswered, latencyMs } = failoverOf({ ...history, probes }, records);
  equal(faults.map(({ firstProbeMs }) => firstProbeMs), [null, 40, null]);
  equal(unanswered, ["a"]);
  equal(latencyMs.during.probes.max, 40);
});

Deno.test("latencies count as during a fault for one second from its start", () => {
  const { latencyMs } = failoverOf(history, [fault]);
  equal(Object.values(latencyMs).map(({ writes, reads }) => [writes.max, reads.count]), [[900, 0], [300, 0], [5, 0]]);
});

Deno.test("a write that is due at the next fault belongs to that one", () => {
  const { faults } = failoverOf({ ...history, operations: [write(3_000, 3_005)] }, [fault, { ...fault, at: 3_000 }]);
  equal(faults.map(({ firstAckMs }) => firstAckMs), [null, 5]);
});

Deno.test("the unavailable time is the first longest wait from the fault to the next, and no later one", () => {
  const operations = [write(1_000, 1_010), write(1_700, 2_000), write(2_100, 2_400), write(2_600, 3_600)];
  const [first] = failoverOf({ ...history, operations }, [fault, { ...fault, at: 2_450 }]).faults;
  equal([first?.unavailableMs, first?.lastAckMs], [300, -990]);
});
