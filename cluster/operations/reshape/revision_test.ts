import assert from "node:assert/strict";
import { hostPlatform } from "../../system/mod.ts";
import { ScratchHome } from "../../testing.ts";
import { reserveRevision } from "./revision.ts";

const at = (ms: number) => ({ ...hostPlatform, clock: { ...hostPlatform.clock, now: () => 1_800_000_000_000 + ms } });

Deno.test("reserveRevision() returns a store revision above any that an earlier restore used, even in another data directory", async () => {
  const inNewHome = async (saved: number, ms: number) => {
    using _home = new ScratchHome({});
    return await reserveRevision(saved, at(ms));
  };
  const first = await inNewHome(50, 0);
  const ofLaterBackup = await inNewHome(first + 100_000, 1_000);
  assert.ok(ofLaterBackup > first + 100_000);
  assert.ok(await inNewHome(50, 2_000) > ofLaterBackup + 100_000);
});

Deno.test("reserveRevision() keeps increasing when the clock is stopped, set back or far in the future", async () => {
  using _home = new ScratchHome({});
  let last = await reserveRevision(50, at(0));
  for (const ms of [0, -86_400_000, -1_800_000_000_000, 1e13]) {
    const next = await reserveRevision(50, at(ms));
    assert.ok(next >= last + 1_000_000_000 && Number.isSafeInteger(next), `${next} after ${last}`);
    last = next;
  }
});
