import assert from "node:assert/strict";
import { prng } from "../../base/prng.ts";
import { between, chance, chooser, pick, sample, shuffled, type Source } from "./random.ts";

/** Returns a source that draws these fractions, and fails at one more draw. */
function scripted(...fractions: number[]): Source & { readonly left: readonly number[] } {
  const next = () => fractions.shift() ?? assert.fail("one draw too many");
  return { next, int: (bound) => Math.floor(next() * bound), left: fractions };
}

const letters = ["a", "b", "c", "d"];

Deno.test("each choice makes its draws in a fixed number and order, so that a seed keeps its input", () => {
  const random = scripted(0.5, 0.99, 0.3, 0.3, 0, 0.99, 0.25, 0.4, 0.7, 0.1, 0.9, 0.4);
  assert.equal(pick(random, letters), "c");
  assert.equal(chooser(random)(...letters), "d");
  assert.deepEqual([chance(random, 0.3), chance(random, 0.31)], [false, true]);
  assert.deepEqual([between(random, 3, 5), between(random, 3, 5)], [3, 5]);
  assert.deepEqual(sample(random, letters, 2), ["b", "c"]);
  assert.deepEqual(shuffled(random, letters), ["b", "d", "a", "c"]);
  assert.deepEqual(random.left, []);
});

Deno.test("pick() returns a choice that is undefined, and refuses an empty list", () => {
  assert.equal(pick(scripted(0), [undefined, 1]), undefined);
  assert.throws(() => pick(scripted(0), []), RangeError);
});

Deno.test("sample() returns each choice once if it is asked for more", () => {
  assert.deepEqual(sample(prng(1), letters, 9).sort(), letters);
});

Deno.test("chooser() of a seed draws as that seed's generator does", () => {
  const random = prng(7);
  const choose = chooser(7);
  for (let i = 0; i < 20; i++) assert.equal(choose(...letters), pick(random, letters));
});
