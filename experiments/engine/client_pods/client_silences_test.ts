import { deepStrictEqual as equal } from "node:assert/strict";
import type { RequestRow } from "../recording/rows.ts";
import { withSilences } from "./client_silences.ts";

const endingAt = (atMs: number, latencyMs = 10, error = "") => ({ dueMs: atMs - latencyMs, latencyMs, pod: "", error });
const steady = (pauseMs: number) => [1, 2, 3].map((i) => endingAt(i * pauseMs));
const lastBlockedMs = (...rows: RequestRow[]) => withSilences(rows, undefined).rows.at(-1)?.blockedMs;

Deno.test("a client hangs if it is silent for over 2 s and over five times its usual pause", () => {
  equal([2_300, 2_301].map((atMs) => lastBlockedMs(...steady(100), endingAt(atMs))), [undefined, 2_001]);
  equal([8_000, 8_001].map((atMs) => lastBlockedMs(...steady(1_000), endingAt(atMs))), [undefined, 5_001]);
});

Deno.test("a failed operation blocks its client only since the last other one ended", () => {
  equal([30, 250].map((latencyMs) => lastBlockedMs(...steady(100), endingAt(400, latencyMs, "failed"))), [30, 100]);
});

Deno.test("a hang at the end of the run is a failed operation, unless the client reports it later", () => {
  const rows = steady(100);
  const hung = { ...endingAt(3_000, 2_700, "no response"), blockedMs: 2_700 };
  equal(withSilences(rows, 2_300), { rows, finalMs: 0 });
  equal(withSilences(rows, 3_000), { rows: [...rows, hung], finalMs: 2_700 });
  equal(withSilences([...rows, endingAt(3_000)], 3_000).finalMs, 0);
  equal(withSilences([...rows, endingAt(4_000, 1_000)], 3_000).rows[3], hung);
  equal(withSilences([...rows, endingAt(4_000, 1_001)], 3_000).rows.length, 4);
});
