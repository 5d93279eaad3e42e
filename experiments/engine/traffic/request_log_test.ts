import assert from "node:assert/strict";
import { RequestLog } from "./request_log.ts";

Deno.test("a RequestLog with a limit keeps an even sample of all its requests", () => {
  const log = new RequestLog(8);
  for (let dueMs = 0; dueMs < 100; dueMs++) log.add({ dueMs, latencyMs: 1, pod: "", error: "" });
  assert.equal(log.stride, 16);
  assert.deepEqual(log.rows.map(({ dueMs }) => dueMs), [0, 16, 32, 48, 64, 80, 96]);
});

Deno.test("troubleSince() returns the failure that ended last, or says that no response has come", () => {
  const log = new RequestLog();
  const { troubleSince } = log.asSource("a", { stop: async () => {}, finish: async () => ({ requests: [] }) });
  for (const [latencyMs, error] of [[20, "first"], [20, "second"], [10, "earlier"], [50, ""], [30, ""]] as const) {
    log.add({ dueMs: 100, latencyMs, pod: "", error });
  }
  assert.deepEqual([120, 121, 150, 151].map(troubleSince), ["second", null, null, "no response"]);
});

Deno.test("a RequestLog is halved as soon as it reaches its limit", () => {
  const log = new RequestLog(4);
  for (const dueMs of [0, 1, 2, 3]) log.add({ dueMs, latencyMs: 1, pod: "", error: "" });
  assert.deepEqual(log.rows.map(({ dueMs }) => dueMs), [0, 2]);
});
