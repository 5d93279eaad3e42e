import assert from "node:assert/strict";
import fc from "fast-check";
import { createMetrics } from "../../../platform/metrics.ts";
import { readExposition } from "./exposition.ts";

Deno.test("the Prometheus text parser reads back any labels and values that the metrics library writes", () => {
  const text = fc.string({ unit: fc.constantFrom(...'an"\\\n{},=# ä') });
  fc.assert(
    fc.property(text, text, fc.double({ min: 1e-9, max: 1e30, noNaN: true }), (a, b, value) => {
      const metrics = createMetrics();
      metrics.counter("things", "help").add(value, { a, b });
      assert.deepEqual(readExposition(metrics.text(), 7), [{
        name: "things",
        labels: { a, b },
        value,
        atMs: 7,
        isCounter: true,
      }]);
    }),
    { seed: 1, numRuns: 300 },
  );
});

Deno.test("readExposition() skips malformed and non-finite Prometheus samples, and still parses the valid ones", () => {
  const lines = [
    "a",
    "a NaN",
    "a +Inf",
    'a{b="c 1',
    "a 1 2 3",
    "a 1 1e99",
    "<html>",
    `a{b="${"\\n".repeat(2e6)}`,
    'good {b="c",} 1e3 5\r',
  ];
  assert.deepEqual(readExposition(lines.join("\n"), 0).map(({ name, value, atMs }) => [name, value, atMs]), [[
    "good",
    1000,
    5,
  ]]);
});
