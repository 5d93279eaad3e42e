import assert from "node:assert/strict";
import { twoWritersOf } from "./two_writers.ts";

/** Returns a client that writes to each server in its time, which includes both ends. */
function client(everyMs: number, ...spans: (readonly [server: string, fromMs: number, toMs: number])[]) {
  const requests = spans.flatMap(([pod, fromMs, toMs]) =>
    Array.from({ length: (toMs - fromMs) / everyMs + 1 }, (_, i) => ({
      dueMs: fromMs + i * everyMs,
      latencyMs: 0,
      pod,
      error: "",
    }))
  );
  return { kind: "pod", requests } as const;
}

Deno.test("twoWritersOf() finds the time in which two clients wrote to different servers, also for slow clients", () => {
  for (const everyMs of [100, 5_000]) {
    const near = client(everyMs, ["a", 0, 40_000], ["b", 45_000, 60_000]);
    const far = client(everyMs, ["a", 0, 10_000], ["b", 20_000, 60_000]);
    assert.deepEqual(twoWritersOf([near, far]), [
      { startMs: 20_000, endMs: 40_000, durationMs: 20_000, servers: ["a", "b"] },
    ]);
  }
});

Deno.test("twoWritersOf() takes neither a handover nor a failover and its return for two writers", () => {
  const one = client(100, ["a", 0, 10_100], ["b", 10_200, 20_000], ["a", 21_000, 30_000]);
  const other = client(100, ["a", 0, 9_900], ["b", 10_000, 20_000], ["a", 21_000, 30_000]);
  assert.deepEqual(twoWritersOf([one, other]), []);
});

Deno.test("a second writer counts from 300 ms on, by the times at which it acknowledged writes", () => {
  const periodsOf = (times: number[], fields = {}) => {
    const requests = times.map((dueMs) => ({ dueMs, latencyMs: 0, pod: "b", error: "", ...fields }));
    return twoWritersOf([client(100, ["a", 0, 20_000]), { kind: "pod", requests }]).map((
      { startMs, endMs },
    ) => [startMs, endMs]);
  };
  assert.deepEqual(periodsOf([100, 400], { latencyMs: 50 }), [[150, 450]]);
  assert.deepEqual(periodsOf([100, 2_100]), [[100, 2_100]]);
  for (const times of [[100, 399], [100, 2_101], [100, 5_100, 10_100]]) assert.deepEqual(periodsOf(times), []);
  for (const fields of [{ error: "timeout" }, { pod: "" }]) assert.deepEqual(periodsOf([100, 400], fields), []);
});

Deno.test("a period with three writers lasts until only one is left", () => {
  assert.deepEqual(twoWritersOf([client(100, ["a", 0, 5_000], ["b", 1_000, 4_000], ["c", 2_000, 3_000])]), [{
    startMs: 1_000,
    endMs: 4_000,
    durationMs: 3_000,
    servers: ["a", "b", "c"],
  }]);
});
