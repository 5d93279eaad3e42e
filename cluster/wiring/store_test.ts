import assert from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import type { Platform } from "../../platform/mod.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { FaultFeed, noFaults } from "../host/faults/mod.ts";
import { type ClusterSpec, numberedInstance, timersOf } from "../model/mod.ts";
import { specOf } from "../testing.ts";
import type { InstanceContext } from "./context.ts";
import { connectToStore, startStoreInstance } from "./store.ts";

/** Returns whether an acknowledged write outlasts a kill of the only member's process. */
async function survivesKill(fields: Partial<ClusterSpec>): Promise<boolean> {
  const world = createWorld({ seed: 1 });
  const host = world.host("store");
  const spec = specOf(fields);
  const key = utf8("key");
  async function start(platform: Platform) {
    const context: InstanceContext = {
      spec,
      currentSpec: () => spec,
      instance: numberedInstance(spec, "store", 0),
      timers: timersOf("fast"),
      platform,
      faults: new FaultFeed(noFaults),
      dataDirectory: "",
      identity: () => assert.fail("one machine needs no TLS"),
      reportRole() {},
    };
    await startStoreInstance(context, { segmentBytes: 64 * 1024, isAllRemote: true });
    return connectToStore(context);
  }
  const before = await world.complete(start(host.platform));
  await world.complete(before.txn({ compare: [], success: [{ kind: "put", key, value: key }], failure: [] }));
  host.crash({ keepDisk: true });
  const after = await world.complete(start(host.restart()));
  return (await world.complete(after.range({ key }))).kvs.length === 1;
}

Deno.test("a store that loses its page cache loses an acknowledged write only with the bug skip-fsync", async () => {
  assert.equal(await survivesKill({ losesPageCache: true }), true);
  assert.equal(await survivesKill({ losesPageCache: true, bug: "skip-fsync" }), false);
});
