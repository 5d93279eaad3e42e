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

Deno.test("a write whose store response was lost succeeds only if it is a create whose unique value is found", async () => {
  assert.equal(await outcomeOf(null, "ours", "arrived", []), "written");
  assert.equal(await outcomeOf(null, "ours", "arrived", ["x", "y"]), "written");
  assert.equal(await outcomeOf("old", "ours", "arrived", []), "Timeout");
  assert.equal(await outcomeOf("old", "ours", "arrived", ["x", "y"]), "Timeout");
  assert.equal(await outcomeOf("old", "ours", "arrived", [null, "anew"]), "Timeout");
  assert.equal(await outcomeOf("old", null, "arrived", ["anew"]), "Timeout");
});

Deno.test("an update or deletion that never reached the store is retried, or conflicts with a different write", async () => {
  assert.equal(await outcomeOf("old", "ours", "lost", []), "written");
  assert.equal(await outcomeOf("old", null, "lost", []), "written");
  assert.equal(await outcomeOf("old", "ours", "lost", ["x", "y"]), "conflict");
  assert.equal(await outcomeOf("old", null, "lost", ["x"]), "conflict");
});

Deno.test("a write that got no response does not take another client's equal write for its own", async () => {
  assert.equal(await outcomeOf("old", "same", "lost", ["same"]), "Timeout");
  assert.equal(await outcomeOf("old", null, "lost", [null]), "Timeout");
});

Deno.test("a create that got no response is not sent again, which could bring back an object that was deleted", async () => {
  assert.equal(await outcomeOf(null, "ours", "arrived", [null]), "Timeout");
  assert.equal(await outcomeOf(null, "ours", "arrived", [null, "anew"]), "Timeout");
  assert.equal(await outcomeOf(null, "ours", "lost", []), "Timeout");
});
