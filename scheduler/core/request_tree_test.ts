import assert from "node:assert/strict";
import { type Prng, prng } from "../../base/prng.ts";
import { type Fits, isBefore, type Request, RequestTree } from "./request_tree.ts";

/** Each gives the amounts of the request with that number. Sorted and opposed amounts are the hard cases of a k-d tree. */
const distributions: Readonly<Record<string, (random: Prng, i: number) => number[]>> = {
  independent: (random) => [random.int(1_000), random.int(1_000), random.int(1_000)],
  "few distinct": (random) => [250 * random.int(4), 500],
  sorted: (_random, i) => [i % 1_000, i % 1_000],
  opposed: (random) => {
    const amount = random.int(1_000);
    return [amount, 1_000 - amount];
  },
  empty: () => [],
};

for (const [name, amountsOf] of Object.entries(distributions)) {
  Deno.test(`RequestTree finds the same first request as a scan, among ${name} amounts`, () => {
    let found = 0;
    for (let seed = 1; seed <= 5; seed++) {
      const random = prng(seed);
      const tree = new RequestTree<Request>();
      const all: Request[] = [];
      for (let i = 0; i < 1_500; i++) {
        const request = {
          amounts: amountsOf(random, i),
          priority: random.int(seed),
          order: random.int(50) * 10_000 + i,
        };
        tree.add(request);
        all.splice(all.findLastIndex((other) => isBefore(other, request)) + 1, 0, request);
        // The tree first grows and then shrinks.
        for (let left = random.int(i < 1_000 ? 2 : 5); left > 0; left--) {
          for (const deleted of all.splice(random.int(all.length), 1)) tree.delete(deleted);
        }
        const room = request.amounts.map(() => random.int(1_000));
        const fits: Fits = (amounts, priority) =>
          amounts.every((amount, axis) => amount <= (room[axis] ?? 0) + 20 * priority);
        const expected = all.find(({ amounts, priority }) => fits(amounts, priority));
        assert.equal(tree.firstFitting(fits), expected ?? null, `seed ${seed}, step ${i}`);
        assert.equal(tree.first(), all[0] ?? null);
        assert.equal(tree.size, all.length);
        if (expected !== undefined) found++;
      }
    }
    assert.ok(found > 1_000, `only ${found} searches found a request`);
  });
}
