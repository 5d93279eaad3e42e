import assert from "node:assert/strict";
import fc from "fast-check";
import * as limits from "./limits.ts";
import { highestRateOf, nextRate, type RateTrial } from "./rate_search.ts";

interface Queue {
  /** The p99 exceeds the limit from this rate on. */
  readonly knee: number;
  /** The scheduler falls behind from this rate on, and then binds `overloadedShare` of it. */
  readonly capacity: number;
  readonly overloadedShare: number;
}

function search({ knee, capacity, overloadedShare }: Queue, podsAt = (rate: number) => 10 * rate): RateTrial[] {
  const trials: RateTrial[] = [];
  for (let rate: number | null = 100; rate !== null; rate = nextRate(trials, 100, podsAt)) {
    assert.ok(trials.length < limits.rateSearch.maxSteps && trials.every((each) => each.rate !== rate));
    const keptUp = rate <= capacity;
    const podsPerSecond = keptUp ? rate : overloadedShare * capacity;
    trials.push({ rate, keptUp, podsPerSecond, p50Ms: 10, p99Ms: rate <= knee ? 50 : 500, hasFailed: false });
  }
  return trials;
}

Deno.test("the search ends within its resolution of the highest rate, however an overload lowers the throughput", () => {
  const share = (min: number, max: number) => fc.double({ min, max, noNaN: true });
  fc.assert(
    fc.property(share(3, 5_000), share(0.3, 1), share(0.3, 1.2), (capacity, kneeShare, overloadedShare) => {
      const knee = Math.max(1, capacity * kneeShare);
      const found = highestRateOf(search({ knee, capacity, overloadedShare }), 100) ?? NaN;
      assert.ok(found <= knee && found * (1 + limits.rateSearch.resolution) >= knee, `${found} for ${knee}`);
    }),
    { seed: 1, numRuns: 2_000 },
  );
});

Deno.test("the search gives up on a limit that no rate meets, and tries no rate whose run would be too short", () => {
  assert.deepEqual(search({ knee: 0, capacity: 1_000, overloadedShare: 1 }).map(({ rate }) => rate), [100, 50, 25]);
  const fast = search({ knee: 1e6, capacity: 1e6, overloadedShare: 1 }, () => 300);
  assert.deepEqual(fast.map(({ rate }) => rate), [100, 200, 300]);
});
