import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { writeSpec } from "../../directory/mod.ts";
import { hostPlatform } from "../../system/mod.ts";
import { FakeProcesses, stubProperties } from "../../testing.ts";
import { FakeCluster, joinedWorker, operationTest, threeMachines } from "../testing.ts";
import { withStore } from "./members.ts";
import { readNewestStoreLog, recoverStore } from "./recover.ts";

async function put(cluster: FakeCluster, key: string): Promise<void> {
  await withStore(
    cluster.context,
    (store) => store.txn({ compare: [], success: [{ kind: "put", key: utf8(key), value: utf8("") }], failure: [] }),
  );
}

/** Leaves a stopped store with two keys, of which store-0 has missed the second. */
async function prepare(cluster: FakeCluster): Promise<void> {
  await writeSpec(cluster.directory, cluster.spec, cluster.platform.disk);
  await cluster.startStore();
  await put(cluster, "first");
  await cluster.sleep(500);
  await cluster.stopMembers(0);
  await cluster.sleep(3_000);
  await put(cluster, "second");
  await cluster.stopMembers(1, 2);
}

function loseData({ platform, directory }: FakeCluster, member: string): Promise<void> {
  return platform.disk.rename(`${directory}/data/${member}`, `${directory}/lost-${member}`);
}

operationTest("a store is recovered only once it has lost its majority", { controlPlanes: 3 }, async (cluster) => {
  using _processes = new FakeProcesses();
  using _host = stubProperties(hostPlatform, { disk: cluster.platform.disk });
  const recover = (from?: string) => recoverStore("a", from, cluster.platform);
  await prepare(cluster);
  assert.equal(await recover(), null);
  await assert.rejects(recover("store-7"), /no member "store-7"/);
  await loseData(cluster, "store-1");
  await assert.rejects(recover(), { hint: /member replace store-1/ });
  await assert.rejects(recover("store-1"), /no data to recover from/);
  assert.equal((await readNewestStoreLog(cluster.spec, cluster.platform)).identity.memberId, "store-2");
  await loseData(cluster, "store-0");
  await assert.rejects(readNewestStoreLog(cluster.spec, cluster.platform), { hint: /recover/ });
  assert.partialDeepStrictEqual(await recover(), { survivor: "store-2", keys: 2 });
});

operationTest(
  "one of several machines recovers from its own data, once, and only after the others have stopped",
  threeMachines,
  async (cluster) => {
    using _processes = new FakeProcesses();
    using _host = stubProperties(hostPlatform, { disk: cluster.platform.disk });
    const recover = () => recoverStore("a", undefined, cluster.platform);
    await prepare(cluster);
    await assert.rejects(recover(), /still runs/);
    cluster.unreachable.add("b").add("c");
    assert.partialDeepStrictEqual(await recover(), { survivor: "store-0", keys: 1 });
    assert.equal(await recover(), null);
  },
);

operationTest("a worker has no store to recover", joinedWorker, async ({ directory, spec, platform }) => {
  await writeSpec(directory, spec, platform.disk);
  await assert.rejects(recoverStore("a", undefined, platform), /on the machine that it has joined/);
});
