import { deepStrictEqual as equal, match } from "node:assert/strict";
import type { RegisterOperation } from "./linearizability/check.ts";
import { noWindows, OperationTally, withWindow } from "./window_checks.ts";

function operation(outcome: RegisterOperation["outcome"], returnedAt: number): RegisterOperation {
  const action: RegisterOperation["action"] = outcome.kind === "read" ? { kind: "get" } : { kind: "write", value: "v" };
  return { client: 0, key: "key", action, outcome, calledAt: returnedAt - 1, returnedAt };
}

Deno.test("only an acknowledged write ends a pause, and an unknown outcome has no latency", () => {
  const tally = new OperationTally(100);
  tally.add(operation({ kind: "read", value: null }, 200), { dueAt: 190, untried: false });
  tally.add(operation({ kind: "refused" }, 300), { dueAt: 290, untried: false });
  for (const untried of [false, true]) tally.add(operation({ kind: "unknown" }, 400), { dueAt: 0, untried });
  tally.add(operation({ kind: "done" }, 500), { dueAt: 480, untried: false });
  const { operations, latencyMs, longestPauseMs } = tally.figures(600);
  equal(operations, { reads: 1, acknowledgedWrites: 1, refused: 1, unknown: 1, untried: 1 });
  equal([Math.round(latencyMs.max), longestPauseMs, tally.figures(1_000).longestPauseMs], [20, 400, 500]);
});

Deno.test("a good window does not undo a violated or an undecided one", () => {
  let nowMs = 0;
  const clock = { monotonic: () => nowMs += 5 };
  const reading = (value: string | null) => [operation({ kind: "done" }, 1), operation({ kind: "read", value }, 3)];
  const good = withWindow(noWindows, reading("v"), clock);
  equal(good, { ...noWindows, windows: 1, operations: 2, checkMs: 5 });
  const undecided = withWindow({ ...good, undecidedWindows: 1 }, reading("v"), clock);
  const last = withWindow(withWindow(undecided, reading(null), clock), reading("v"), clock);
  equal([undecided.verdict, last.verdict, last.windows, last.operations], ["undecided", "violated", 4, 8]);
  match(last.counterexample ?? "", /^key\n/);
});
