import { deepStrictEqual as equal } from "node:assert/strict";
import type { RequestRow } from "../recording/rows.ts";
import { figuresOfPod } from "./client_endings.ts";

const row = (dueMs: number, fields: Partial<RequestRow> = {}) => ({
  dueMs,
  latencyMs: 10,
  pod: "",
  error: "",
  ...fields,
});
const figuresOf = (...rows: RequestRow[]) =>
  figuresOfPod({ kind: "api", name: "a", line: 1, rate: 7, timeoutMs: 1 }, rows, {
    originMs: 100,
    quietFromMs: 800,
    endMs: 900,
  });

Deno.test("a pod's rows are cut to the run, but its lost writes are not", () => {
  const blocked = (ms: number) => ({ latencyMs: ms, blockedMs: ms });
  const { requests, lostWrites, rate } = figuresOf(
    row(899),
    row(99),
    row(100),
    row(900, { lostId: "x" }),
    row(50, blocked(50)),
    row(50, blocked(80)),
  );
  equal([requests, lostWrites, rate], [[row(0), row(0, blocked(30)), row(799)], [row(800, { lostId: "x" })], 7]);
});

Deno.test("a pod is still failing if an operation failed in the quiet time, was its last, or hung until the end", () => {
  const failed = { error: "timeout" };
  equal(figuresOf(row(789, failed), row(850)).isFailing, false);
  equal(figuresOf(row(790, failed), row(850)).isFailing, true);
  equal(figuresOf(row(200), row(300, failed)).isFailing, true);
  equal(figuresOf(row(889, { blockedMs: 10 }), row(895)).isFailing, false);
  equal(figuresOf(row(890, { blockedMs: 10 })).isFailing, true);
});
