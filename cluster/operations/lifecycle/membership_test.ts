import assert from "node:assert/strict";
import { requireSpec, writeSpec } from "../../directory/mod.ts";
import { changeRoster } from "../machines/mod.ts";
import { makeNode } from "../machines/node.ts";
import { joinedWorker, operationTest, threeMachines } from "../testing.ts";
import { confirmMembership, refreshMembershipBeforeStart } from "./membership.ts";

operationTest(
  "a ready machine is refused if any machine that responds has a roster without it",
  threeMachines,
  async (cluster) => {
    await writeSpec(cluster.directory, cluster.spec, cluster.platform.disk);
    await confirmMembership(cluster.spec, cluster.platform);
    await changeRoster(cluster.api.client, ({ roster }) => ({
      roster: { ...roster, machines: roster.machines.filter(({ id }) => id !== "a") },
    }));
    cluster.unreachable.add("b");
    const files = cluster.home.files();
    const stored = await requireSpec("a", cluster.platform.disk);
    await assert.rejects(confirmMembership(cluster.spec, cluster.platform), /no longer belongs to cluster "a"/);
    assert.deepEqual(cluster.home.files(), files);
    assert.deepEqual(await requireSpec("a", cluster.platform.disk), stored);
  },
);

operationTest(
  "a ready machine that has stored its removal is refused although no machine responds",
  threeMachines,
  async (cluster) => {
    cluster.unreachable.add("b").add("c");
    await writeSpec(cluster.directory, { ...cluster.spec, isRemoved: true }, cluster.platform.disk);
    await assert.rejects(confirmMembership(cluster.spec, cluster.platform), /no longer belongs to cluster "a"/);
  },
);

operationTest(
  "a worker may start until a later machine takes over its Node, even one with its address and an earlier clock",
  joinedWorker,
  async ({ api, directory, platform, spec }) => {
    const join = (now: number) =>
      makeNode(api.client, { name: "w", address: "w" }, { ...platform, clock: { ...platform.clock, now: () => now } });
    const own = { ...spec, joined: { ...joinedWorker.joined, joinedAtMs: await join(2_000) } };
    await writeSpec(directory, own, platform.disk);
    async function isRemovedAtStart() {
      assert.ok(await refreshMembershipBeforeStart(own, assert.fail, platform));
      return (await requireSpec(own.name, platform.disk)).isRemoved;
    }
    assert.equal(await isRemovedAtStart(), undefined);
    await confirmMembership(own, platform);
    await join(1_000);
    await assert.rejects(confirmMembership(own, platform), /removed or replaced/);
    assert.equal(await isRemovedAtStart(), true);
  },
);
