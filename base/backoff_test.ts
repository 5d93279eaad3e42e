import assert from "node:assert/strict";
import { backoffMs, withJitter } from "./backoff.ts";

Deno.test("backoffMs doubles from the initial delay and stays at the maximum", () => {
  const delays = [0, 1, 2, 3, 5000].map((retry) => backoffMs({ initialMs: 100, maxMs: 500 }, retry));
  assert.deepEqual(delays, [100, 200, 400, 500, 500]);
  assert.equal(backoffMs({ initialMs: 0, maxMs: 500 }, 5000), 0);
});

Deno.test("withJitter spreads a delay around its value", () => {
  assert.deepEqual([0, 0.5, 0.75].map((random) => withJitter(100, random)), [50, 100, 125]);
});
