import { deepStrictEqual as deepEqual, ok, strictEqual as equal } from "node:assert/strict";
import fc from "fast-check";
import { apportion, fillByCapacity, scaleWithoutMoving, sum } from "./divide.ts";

const seeded = { seed: 1, numRuns: 300 };
const weights = fc.array(fc.integer({ min: 1, max: 50 }), { minLength: 1, maxLength: 6 });

Deno.test("apportion() divides replicas by weight as in the textbook examples of the Webster (Sainte-Laguë) method", () => {
  deepEqual(apportion(8, [100_000, 80_000, 30_000, 20_000]), [3, 3, 1, 1]);
  deepEqual(apportion(7, [53_000, 24_000, 23_000]), [3, 2, 2]);
  deepEqual(apportion(3, [0, 0]), [2, 1]);
  deepEqual(apportion(2 ** 31 - 1, [1, 0]), [2 ** 31 - 1, 0]);
});

Deno.test("apportion() returns shares that sum to the total, and no share shrinks when the total grows", () => {
  fc.assert(
    fc.property(fc.nat(400), weights, (total, some) => {
      const shares = apportion(total, some);
      equal(sum(shares), total);
      ok(apportion(total + 1, some).every((share, i) => share >= (shares[i] ?? 0)));
      ok(total > sum(some) || shares.every((share, i) => share <= (some[i] ?? 0)));
    }),
    seeded,
  );
});

Deno.test("scaleWithoutMoving() reaches the new replica total without scaling one cluster up and another down", () => {
  fc.assert(
    fc.property(fc.nat(100), weights, (total, current) => {
      const next = scaleWithoutMoving(current, apportion(total, current.map(() => 1)));
      equal(sum(next), total);
      ok(next.every((share, i) => share >= 0 && (share - (current[i] ?? 0)) * (total - sum(current)) >= 0));
    }),
    seeded,
  );
});

Deno.test("fillByCapacity() places extra replicas by free cluster capacity, keeps existing ones, and returns null if full", () => {
  deepEqual(fillByCapacity(8, [2, 0, 0], [0, 8, 4], false), [2, 4, 2]);
  deepEqual(fillByCapacity(8, [2, 0, 0], [0, 8, 4], true), [2, 6, 0]);
  deepEqual(fillByCapacity(3, [4, 2, 0], [0, 0, 9], false), [2, 1, 0]);
  equal(fillByCapacity(15, [2, 0, 0], [0, 8, 4], false), null);
});
