import assert from "node:assert/strict";
import { batchesOf, numberVariable, seedsOfArguments, seedsOfList, seedsOfVariable, wholeNumberOf } from "./seeds.ts";

Deno.test("wholeNumberOf() reads each spelling of a whole number, and names what gave another text", () => {
  assert.deepEqual(["0", "12", " 7 ", "1e3"].map((text) => wholeNumberOf("--seeds", text)), [0, 12, 7, 1_000]);
  for (const text of ["", " ", "many", "1.5", "-1", "1_000", "Infinity", "1e99"]) {
    assert.throws(() => wholeNumberOf("--seeds", text), /--seeds must be a whole number of at least 0/, text);
  }
});

Deno.test("a variable replaces the default unless it is empty, and a mistyped one is an error", () => {
  const name = "KIT_TEST_SEEDS";
  using stack = new DisposableStack();
  stack.defer(() => Deno.env.delete(name));
  assert.deepEqual(seedsOfVariable(name, 2), [1, 2]);
  Deno.env.set(name, "");
  assert.equal(numberVariable(name, 2), 2);
  Deno.env.set(name, "0");
  assert.deepEqual(seedsOfVariable(name, 2), []);
  Deno.env.set(name, "3");
  assert.deepEqual(seedsOfVariable(name, 2, 12), [12, 13, 14]);
  Deno.env.set(name, "3O");
  assert.throws(() => seedsOfVariable(name, 2), /KIT_TEST_SEEDS must be a whole number .* "3O"/);
});

Deno.test("seedsOfArguments() gives the default range, one seed, or a range with both of its ends", () => {
  const seedsOf = (...words: string[]) => seedsOfArguments(words, { lastByDefault: 3 });
  assert.deepEqual([seedsOf(), seedsOf("9"), seedsOf("9", "9"), seedsOf("9", "11")], [[1, 2, 3], [9], [9], [
    9,
    10,
    11,
  ]]);
  assert.throws(() => seedsOf("0"), /FROM .* at least 1/);
  assert.throws(() => seedsOf("9", "8"), /TO .* at least 9/);
  assert.throws(() => seedsOf("1", "2", "3"), /"3"/);
  assert.deepEqual(seedsOfArguments(["0", "1"], { lastByDefault: 3, lowest: 0 }), [0, 1]);
});

Deno.test("seedsOfList() joins seeds and ranges, and refuses a part that has none", () => {
  assert.deepEqual(seedsOfList("0-2,30,7-7"), [0, 1, 2, 30, 7]);
  for (const text of ["", "1,", "3-1", "1-", "1-2-3", "a"]) assert.throws(() => seedsOfList(text), RangeError, text);
});

Deno.test("batchesOf() keeps every seed, and makes no empty batch", () => {
  assert.deepEqual(batchesOf([4, 5, 6, 7, 8], 2), [[4, 5], [6, 7], [8]]);
  assert.deepEqual(batchesOf([4, 5], 2), [[4, 5]]);
  assert.deepEqual(batchesOf([], 2), []);
});
