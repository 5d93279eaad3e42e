import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { createLocalStore } from "../local.ts";
import { watchUntil } from "./contest.ts";

Deno.test("watchUntil() ends at the first wanted event, also in the middle of one delivery", async () => {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("h");
  const store = createLocalStore(platform);
  const seen: string[] = [];
  const request = { key: utf8("a"), rangeEnd: utf8("z"), startRevision: 1 };
  const watching = watchUntil({ store, timers: platform.timers }, request, new AbortController().signal, ({ kv }) => {
    seen.push(fromUtf8(kv.key));
    return seen.includes("b");
  });
  const success = ["a", "b", "c"].map((key) => ({ kind: "put", key: utf8(key), value: utf8("") } as const));
  await world.complete(Promise.all([watching, store.txn({ compare: [], success, failure: [] })]));
  await store.close();
  assert.deepEqual(seen, ["a", "b"]);
});
