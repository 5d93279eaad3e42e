import assert from "node:assert/strict";
import { createWorld } from "../sim/mod.ts";
import { unpromptedCheckMs, type WatchChanges, WatchedCheck } from "./watched_check.ts";

const periodMs = 500;

function setUp(watch?: WatchChanges) {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("node");
  const state = { checkedAt: [] as number[], isUnfinished: false, isWatched: false, changed() {} };
  const checks = new WatchedCheck({
    periodMs,
    watch: watch ?? ((changed) => {
      Object.assign(state, { changed, isWatched: true });
      return { close: () => state.isWatched = false };
    }),
    async check() {
      state.checkedAt.push(platform.clock.monotonic());
      await platform.timers.sleep(20);
      return state.isUnfinished;
    },
  }, platform);
  /** Lets time pass, and returns the number of checks that began meanwhile. */
  async function pass(ms: number): Promise<number> {
    const before = state.checkedAt.length;
    await world.complete(platform.timers.sleep(ms), 600_000);
    return state.checkedAt.length - before;
  }
  return { state, checks, pass };
}

Deno.test("WatchedCheck sleeps while nothing changes, polls while its work is unfinished, and stops", async () => {
  const { state, checks, pass } = setUp();
  await pass(1_000);
  assert.equal(await pass(6 * unpromptedCheckMs), 6);
  state.isUnfinished = true;
  state.changed();
  assert.ok(await pass(10 * periodMs) >= 9);
  checks.stop();
  assert.deepEqual([await pass(2 * unpromptedCheckMs), state.isWatched], [0, false]);
});

Deno.test("WatchedCheck follows every change within a period, also one during a check, and limits its rate", async () => {
  const { state, pass } = setUp();
  for (const gapMs of [5, 10, 60, 480, 499, 510, 700, 3_000]) {
    await pass(gapMs);
    state.changed();
    assert.ok(await pass(periodMs + 1) >= 1, `after ${gapMs} ms`);
  }
  let count = 0;
  for (let i = 0; i < 100; i++) {
    state.changed();
    count += await pass(periodMs / 10);
  }
  assert.ok(count >= 9 && count <= 11, `${count}`);
});

Deno.test("WatchedCheck polls once a period if it cannot watch", async () => {
  for (const watch of [() => undefined, () => Promise.reject(new Error("too many watches"))]) {
    const { pass } = setUp(watch);
    await pass(1_000);
    assert.equal(await pass(20 * periodMs), 20);
  }
});
