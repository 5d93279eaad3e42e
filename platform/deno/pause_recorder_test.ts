import assert from "node:assert/strict";
import type { Pause } from "../pauses.ts";
import { createDenoPlatform, recordPauses } from "./mod.ts";

Deno.test("recordPauses() reports a garbage collection when the clock is next read, no longer than it can have been", async () => {
  const pauses: Pause[] = [];
  const startedAtMs = performance.timeOrigin + performance.now();
  using platform = await recordPauses(createDenoPlatform({ component: "test" }), (pause) => pauses.push(pause));
  const collection = () => pauses.find(([kind]) => kind.endsWith("Gc"));
  const kept: object[] = [];
  while (collection() === undefined && kept.length < 5_000_000) {
    kept.push(...Array.from({ length: 10_000 }, (_, i) => ({ i })));
    platform.clock.monotonic();
  }
  const [, endedAtMs = NaN, tookMs = NaN] = collection() ?? [];
  assert.ok(endedAtMs - tookMs >= startedAtMs && endedAtMs <= performance.timeOrigin + performance.now());
});

Deno.test("recordPauses() passes on a component's own pauses, except for very short ones", async () => {
  const pauses: Pause[] = [];
  using platform = await recordPauses(createDenoPlatform({ component: "test" }), (pause) => pauses.push(pause));
  platform.reportPause?.("disk", 0.4);
  platform.reportPause?.("disk", 30);
  assert.deepEqual(pauses.map(([kind, , tookMs]) => [kind, tookMs]), [["disk", 30]]);
});
