import assert from "node:assert/strict";
import { processesOf, storeMembers } from "../../model/mod.ts";
import { componentOf, FakeCluster, operationTest } from "../testing.ts";
import { addMember, finishMemberChanges, replaceMember } from "./members.ts";
import type { ReconfigureContext } from "./reshaping.ts";

/** Returns a control whose reload starts the members that the spec has gained. */
async function supervise(cluster: FakeCluster): Promise<ReconfigureContext> {
  await cluster.startStore();
  let running = storeMembers(cluster.spec);
  async function reload(): Promise<void> {
    for (const number of storeMembers(cluster.spec)) {
      if (!running.includes(number)) await cluster.startMember(number, true);
    }
    running = storeMembers(cluster.spec);
    cluster.setComponents(...processesOf(cluster.spec).map(({ name }) => componentOf(name)));
  }
  return { ...cluster.context, reload };
}

const interrupt = () => Promise.reject(new Error("interrupted"));

operationTest(
  "an interrupted replacement of a member is finished with the same successor",
  { controlPlanes: 3 },
  async (cluster) => {
    const control = await supervise(cluster);
    await assert.rejects(replaceMember(control, "store-7", 0), /no member "store-7"/);
    await assert.rejects(replaceMember({ ...control, reload: interrupt }, "store-1", 0), /interrupted/);
    for (let run = 0; run < 2; run++) assert.equal(await replaceMember(control, "store-1", 10_000), "store-3");
    assert.deepEqual(await finishMemberChanges(control), ["store-0", "store-2", "store-3"]);
    assert.deepEqual(cluster.spec.storeMembers, { numbers: [0, 2, 3], next: 4 });
    await cluster.stopMembers(0, 1, 2, 3);
    await assert.rejects(replaceMember(control, "store-0", 0), /has no quorum/);
  },
);

operationTest("an interrupted addition adds one learner, whose successor is a learner too", {}, async (cluster) => {
  const control = await supervise(cluster);
  const options = { learner: true, waitMs: 10_000 };
  await assert.rejects(addMember({ ...control, reload: interrupt }, options), /interrupted/);
  assert.equal((await addMember(control, options)).name, "store-1");
  await replaceMember(control, "store-1", 10_000);
  assert.deepEqual([await finishMemberChanges(control), storeMembers(cluster.spec)], [["store-0"], [0, 2]]);
});
