import assert from "node:assert/strict";
import { RequestLog } from "./request_log.ts";

Deno.test("a RequestLog with a limit keeps an even sample of all its requests", () => {
  const log = new RequestLog(8);
  for (let dueMs = 0; dueMs < 100; dueMs++) log.add({ dueMs, latencyMs: 1, pod: "", error: "" });
  assert.equal(log.stride, 16);
  assert.deepEqual(log.rows.map(({ dueMs }) => dueMs), [0, 16, 32, 48, 64, 80, 96]);
});
