import assert from "node:assert/strict";
import { utf8 } from "../base/bytes.ts";
import { createLocalStore } from "../store/mod.ts";
import { StoreError } from "../store/types.ts";
import { StoreAccess } from "./store_access.ts";
import { testRandom, VirtualTime } from "./testing.ts";

const key = utf8("/registry/configmaps/default/a");
/** Null: a deletion. */
type Value = string | null;

/** Returns the outcome of a write whose first attempt gets no response, while others write before the second. */
async function outcomeOf(
  before: Value,
  ours: Value,
  first: "arrived" | "lost",
  others: readonly Value[],
): Promise<string> {
  const time = new VirtualTime();
  const deps = { clock: time, timers: time, random: testRandom(1) };
  const store = createLocalStore(deps);
  const txn = store.txn.bind(store);
  const write = (value: Value) =>
    txn({
      compare: [],
      success: [value === null ? { kind: "delete", key } : { kind: "put", key, value: utf8(value) }],
      failure: [],
    });
  const expected = before === null ? 0 : (await write(before)).revision;
  store.txn = async (request) => {
    store.txn = txn;
    if (first === "arrived") await txn(request);
    for (const value of others) await write(value);
    throw new StoreError("Unavailable", "the leader is gone");
  };
  const outcome = new StoreAccess(store, deps).write({ key, expected, value: ours === null ? null : utf8(ours) })
    .then(({ kind }) => kind, ({ reason }) => reason);
  await time.advance(1_000);
  return await outcome;
}

Deno.test("a committed store write whose response was lost is not repeated, even if it was overwritten since", async () => {
  assert.equal(await outcomeOf("old", "ours", "arrived", []), "written");
  assert.equal(await outcomeOf("old", "ours", "arrived", ["x", "y"]), "written");
  assert.equal(await outcomeOf(null, "ours", "arrived", ["x", "y"]), "written");
  assert.equal(await outcomeOf("old", null, "arrived", ["anew"]), "written");
  assert.equal(await outcomeOf("old", "ours", "arrived", [null, "anew"]), "Timeout");
});

Deno.test("a write that never reached the store is retried, or conflicts with a concurrent write", async () => {
  assert.equal(await outcomeOf("old", "ours", "lost", []), "written");
  assert.equal(await outcomeOf("old", "ours", "lost", ["x", "y"]), "conflict");
  assert.equal(await outcomeOf(null, "ours", "lost", ["x", "y"]), "conflict");
  assert.equal(await outcomeOf("old", null, "lost", ["x"]), "conflict");
});
