import assert from "node:assert/strict";
import { cnameRecord, pointerRecord } from "./records.ts";
import { ReplyCache } from "./replies.ts";

const query = Uint8Array.of(1, 2, 7);
const reply = { bytes: Uint8Array.of(1, 2, 9), note: null };
const own = { isReusable: true, answers: [] };

Deno.test("ReplyCache returns a cached DNS reply with the new query ID, and misses once the cluster's data has changed", () => {
  const replies = new ReplyCache<null>();
  replies.put(query, 0, own, reply);
  assert.deepEqual(replies.get(Uint8Array.of(3, 4, 7), 0)?.bytes, Uint8Array.of(3, 4, 9));
  assert.equal(replies.get(Uint8Array.of(1, 2, 8), 0), undefined);
  assert.equal(replies.get(query, 1), undefined);
  replies.put(query, 0, own, reply);
  assert.equal(replies.get(query, 1), undefined, "made before the change");
});

Deno.test("ReplyCache does not cache forwarded replies, or those whose record order matters", () => {
  const alias = cnameRecord(["a"], ["b"], 5);
  const pointer = pointerRecord(["a"], ["b"], 5);
  for (const other of [{ isReusable: false }, { answers: [alias] }, { answers: [pointer, pointer] }]) {
    const replies = new ReplyCache<null>();
    replies.put(query, 0, { ...own, ...other }, reply);
    assert.equal(replies.get(query, 0), undefined);
  }
});
