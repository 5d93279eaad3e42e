import assert from "node:assert/strict";
import type { RegisterAction, RegisterOutcome } from "../checkers/linearizability/check.ts";
import type { LoadRecord } from "../clients/load.ts";
import type { History } from "../recording/rows.ts";
import { failoverOf } from "./failover.ts";
import { checkHistory, historyProblems } from "./history.ts";

function record(at: number, action: RegisterAction, outcome: RegisterOutcome, version: string | null): LoadRecord {
  const operation = { client: 1, key: "k", action, outcome, calledAt: at, returnedAt: at + 1 };
  return { operation, dueAt: at, resourceVersion: version, error: null, untried: false };
}

function recorded(readAtTheEnd: string): History {
  const event = { type: "ADDED", key: "k", value: "a", resourceVersion: "5", at: 11 } as const;
  return {
    operations: [
      record(10, { kind: "create", value: "a" }, { kind: "done" }, "5"),
      record(20, { kind: "get" }, { kind: "read", value: readAtTheEnd }, null),
    ],
    shed: 0,
    watches: [{ events: [event], resumes: 0, relists: 0 }],
    probes: null,
    replayed: [event],
  };
}

Deno.test("checkHistory() reports a history as linearizable, violated, or undecided if the checker ran out of steps", () => {
  const good = checkHistory(recorded("a"));
  assert.deepEqual([good.conclusion, historyProblems(good)], ["green", []]);
  const bad = checkHistory(recorded("never written"));
  assert.equal(bad.conclusion, "red");
  assert.match(historyProblems(bad).join(), /linearizability is violated/);
  const unknown = checkHistory(recorded("a"), 0);
  assert.equal(unknown.conclusion, "undecided");
  assert.match(historyProblems(unknown).join(), /linearizability is undecided/);
});

Deno.test("failoverOf() times the first write after each fault, and names a settled fault that none followed", () => {
  const fault = (target: string, at: number) => ({ target, at, newLeader: null, notes: [], hasSettled: true });
  const { faults, unanswered } = failoverOf(recorded("a"), [fault("store-0", 5), fault("store-1", 15)]);
  assert.deepEqual(faults.map(({ firstAckMs }) => firstAckMs), [6, null]);
  assert.deepEqual(unanswered, ["store-1"]);
});

Deno.test("failoverOf() does not take an operation that the fault held up for the usual latency", () => {
  const heldUp = (at: number): LoadRecord => {
    const quick = record(at, { kind: "put", value: `${at}` }, { kind: "done" }, `${at}`);
    return { ...quick, operation: { ...quick.operation, returnedAt: 800 } };
  };
  const history = recorded("a");
  const operations = [...history.operations, heldUp(99), heldUp(110)];
  const fault = { target: "store-0", at: 100, newLeader: null, notes: [], hasSettled: true };
  assert.equal(failoverOf({ ...history, operations }, [fault]).faults[0]?.firstTroubleMs, 10);
});

Deno.test("a linearizable history is red if a write is lost, or a watch misses or repeats an event", () => {
  const history = recorded("a");
  const [event] = history.watches.flatMap(({ events }) => events);
  const watching = (count: number) => ({ watches: [{ events: Array(count).fill(event), resumes: 0, relists: 0 }] });
  for (const fields of [{ replayed: [] }, watching(0), watching(2)]) {
    assert.equal(checkHistory({ ...history, ...fields }).conclusion, "red");
  }
  const unknown = { ...record(30, { kind: "put", value: "b" }, { kind: "unknown" }, null), error: "timeout" };
  const verdict = checkHistory({ ...history, replayed: null, operations: [...history.operations, unknown, unknown] });
  assert.deepEqual([verdict.conclusion, verdict.errors, verdict.unknownOutcomes], ["green", { timeout: 2 }, 2]);
});
