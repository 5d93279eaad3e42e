import assert from "node:assert/strict";
import fc from "fast-check";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import type { LocalStore } from "../../../store/mod.ts";
import { openJournaledStore } from "./journal.ts";

const { platform } = createWorld({ seed: 1 }).host("here");
const key = utf8("k");

function put(store: LocalStore, value: number) {
  return store.txn({ compare: [], success: [{ kind: "put", key, value: utf8(`${value}`), lease: 0n }], failure: [] });
}

async function lastValue(store: LocalStore): Promise<number> {
  return Number(fromUtf8((await store.range({ key })).kvs[0]?.value ?? utf8("0")));
}

Deno.test("the envtest server's write log recovers every acknowledged write, across snapshots and after a truncated record", async () => {
  const life = fc.record({ writes: fc.nat(30), tornBytes: fc.nat(12) });
  await fc.assert(
    fc.asyncProperty(fc.array(life, { minLength: 2, maxLength: 5 }), fc.nat(500), async (lives, slackBytes) => {
      const directory = await Deno.makeTempDir();
      let acknowledged = 0;
      try {
        for (const { writes, tornBytes } of lives) {
          using store = await openJournaledStore(directory, platform, slackBytes);
          assert.deepEqual([await lastValue(store), (await store.status()).revision], [acknowledged, acknowledged + 1]);
          for (let i = 0; i < writes; i++) await put(store, ++acknowledged);
          const torn = Uint8Array.of(0, 0, 0, 9, ...new Uint8Array(8)).subarray(0, tornBytes);
          if (writes > 0) await Deno.writeFile(`${directory}/sauropod.journal`, torn, { append: true });
        }
      } finally {
        await Deno.remove(directory, { recursive: true });
      }
    }),
    { seed: 1, numRuns: 40 },
  );
});
