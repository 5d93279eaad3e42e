import { ok, strictEqual as equal } from "node:assert/strict";
import { FsyncLatencyTracker } from "./sync_times.ts";

function after(...samplesMs: readonly number[]): FsyncLatencyTracker {
  const times = new FsyncLatencyTracker();
  for (const tookMs of samplesMs) times.add(tookMs);
  return times;
}

Deno.test("a disk is rated fast despite isolated slow fsyncs, and slow after a stall or many slow ones", () => {
  ok(after(...Array.from({ length: 200 }, (_, i) => i % 20 === 0 ? 8 : 0.4)).isQuick);
  equal(after(40).isQuick, false);
  equal(after(...Array(10).fill(5)).isQuick, false);
});

Deno.test("a disk is rated fast again about 60 fsyncs after even the longest stall", () => {
  equal(after(60_000, ...Array(40).fill(0.4)).isQuick, false);
  ok(after(60_000, ...Array(64).fill(0.4)).isQuick);
});
