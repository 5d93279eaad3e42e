import { deepStrictEqual as deepEqual, strictEqual as equal } from "node:assert/strict";
import { MemoryHistory, requiredMemoryChecks } from "./memory_growth.ts";

const megabyte = 1024 * 1024;

/** The numbers of the checks that report growth. Sizes are in megabytes. */
function alarms(checks: readonly (readonly [memory: number, data: number | null])[], kind = "apiserver"): number[] {
  const history = new MemoryHistory(kind);
  return checks.flatMap(([memory, data], i) => history.record(memory * megabyte, data && data * megabyte) ? i : []);
}

function times<T>(count: number, make: (i: number) => T): T[] {
  return Array.from({ length: count }, (_, i) => make(i));
}

Deno.test("MemoryHistory reports a leak of 750 MB an hour within 35 minutes, and stops when the memory is freed", () => {
  const found = alarms([...times(120, (i) => [60 + i * 750 / 120, 5] as const), [60, 5]]);
  deepEqual([found[0], found.at(-1)], [65, 119]);
});

Deno.test("MemoryHistory reports no leak for peaks, large data, or data that was deleted", () => {
  deepEqual(alarms(times(100, (i) => [i % requiredMemoryChecks === 0 ? 200 : 2_000, 5])), []);
  deepEqual(alarms(times(100, (i) => [1_500, i < 10 ? 250 : 1])), []);
  deepEqual(alarms(times(100, (i) => [1_500, i < 10 ? 250 : null])), []);
  deepEqual(alarms(times(100, () => [3_000, 250]), "all-in-one"), []);
});

Deno.test("the memory leak detector uses a higher but finite threshold when the store's data size is unknown", () => {
  deepEqual(alarms(times(100, () => [1_000, null])), []);
  equal(alarms(times(100, () => [2_000, null]))[0], requiredMemoryChecks - 1);
});
