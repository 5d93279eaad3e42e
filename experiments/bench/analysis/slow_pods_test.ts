import assert from "node:assert/strict";
import type { Pause } from "../../../platform/pauses.ts";
import { attributeSlowPods, countSlowPods } from "./slow_pods.ts";

/** Attributes 100 pods that arrive every 20 ms and take 10 ms, except for the given rows. */
function causesOf(tookMs: Record<number, number>, pauses: Record<string, Pause[]>): Record<number, string> {
  const arrivedMs = Array.from({ length: 100 }, (_, row) => 20 * row);
  const boundMs = arrivedMs.map((atMs, row) => atMs + (tookMs[row] ?? 10));
  const log = { arrivedMs, boundMs, isMeasured: arrivedMs.map((_, row) => row > 0) };
  const slowPods = attributeSlowPods(log, 5_000, new Map(Object.entries(pauses)));
  return Object.fromEntries(slowPods.entries().map(([row, { cause, process }]) => [row, `${process}: ${cause}`]));
}

Deno.test("a slow pod is attributed to the pause that covers most of it, ahead of a wait for a core", () => {
  const pauses: Record<string, Pause[]> = {
    api: [["core", 5_260, 60], ["minorGc", 5_230, 20], ["core", 5_650, 40]],
    store: [["disk", 5_250, 30], ["snapshot", 6_100, 200], ["compaction", 6_420, 12], ["compaction", 6_440, 12]],
  };
  assert.deepEqual(causesOf({ 10: 60, 30: 60, 50: 60, 70: 60 }, pauses), {
    10: "store: waiting for the disk",
    30: "api: waiting for a core",
    50: "store: snapshotting",
    70: "store: compacting",
  });
});

Deno.test("a sync that was long because the store waited for a core is not blamed on the disk", () => {
  const store: Pause[] = [["disk", 5_250, 45], ["core", 5_250, 40]];
  assert.deepEqual(causesOf({ 10: 60 }, { store }), { 10: "store: waiting for a core" });
});

Deno.test("V8's background threads count as collecting near a full collection, and otherwise as compiling", () => {
  const api: Pause[] = [["engineThreads", 5_240, 40], ["majorGc", 5_300, 5], ["engineThreads", 6_640, 40]];
  assert.deepEqual(causesOf({ 10: 50, 80: 50 }, { api }), { 10: "api: collecting", 80: "api: compiling" });
});

Deno.test("a short or overlapping pause does not explain a long wait, such as one in a user's scheduler", () => {
  const api = Array<Pause>(20).fill(["majorGc", 5_400, 100]);
  assert.deepEqual(causesOf({ 10: 500 }, { api }), { 10: "null: no pause" });
});

Deno.test("syncs that always fill much of the time do not explain a long wait", () => {
  const store = Array.from({ length: 200 }, (_, i): Pause => ["disk", 5_005 + 10 * i, 5]);
  assert.deepEqual(causesOf({ 10: 600 }, { store }), { 10: "null: no pause" });
});

Deno.test("a scheduler's long task outranks shorter compiling and another process's snapshot", () => {
  const scheduler: Pause[] = [["running", 5_245, 40], ["engineThreads", 5_245, 16]];
  const store: Pause[] = [["snapshot", 5_400, 300]];
  assert.deepEqual(causesOf({ 10: 50 }, { scheduler, store }), { 10: "scheduler: working" });
});

Deno.test("a plug-in that is slow for most of the run is still the cause of its slow pods", () => {
  const scheduler = Array.from({ length: 10 }, (_, i): Pause => ["running", 5_180 + 200 * i, 170]);
  assert.deepEqual(causesOf({ 10: 190 }, { scheduler }), { 10: "scheduler: working" });
});

Deno.test("pods in the shrinking backlog of a pause share its cause, and those in a growing one do not", () => {
  const api: Pause[] = [["majorGc", 5_225, 25]];
  assert.deepEqual(causesOf({ 10: 70, 11: 55, 12: 40, 13: 90 }, { api }), {
    10: "api: collecting",
    11: "api: collecting",
    12: "api: collecting",
    13: "null: no pause",
  });
});

Deno.test("unmeasured pods, unbound pods and those within three times the median are not slow", () => {
  assert.deepEqual(causesOf({ 0: 500, 10: NaN, 20: 30 }, {}), {});
});

Deno.test("countSlowPods() adds up single pods and earlier counts, with the most frequent first", () => {
  const gc = { cause: "collecting", process: "api" } as const;
  const jit = { cause: "compiling", process: "api" } as const;
  assert.deepEqual(countSlowPods([gc, jit, gc, { ...jit, pods: 4 }]), [{ ...jit, pods: 5 }, { ...gc, pods: 2 }]);
});

Deno.test("a slow extender is blamed for its pod and for those behind it, unless the scheduler paused during the call", () => {
  const scheduler: Pause[] = [["extender", 5_270, 70], ["extender", 5_680, 70], ["majorGc", 5_670, 50]];
  assert.deepEqual(causesOf({ 10: 80, 11: 62, 30: 80 }, { scheduler }), {
    10: "scheduler: waiting for an extender",
    11: "scheduler: waiting for an extender",
    30: "scheduler: collecting",
  });
});
