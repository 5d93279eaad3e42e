import assert from "node:assert/strict";
import { type ClusterSpec, ownMachine, portsOf } from "../../model/mod.ts";
import { specOf } from "../../testing.ts";
import { followRoster } from "../machines/follower.ts";
import { readMachinesOverview } from "../machines/mod.ts";
import { componentOf, operationTest, threeMachines } from "../testing.ts";
import { convertToMultiMachine, replaceRosterMember } from "./several_machines.ts";

operationTest("a cluster that cannot take other control planes is refused with the reason, and stays as it is", {
  listen: "a",
}, async (cluster) => {
  const convert = (fields: Partial<ClusterSpec>) =>
    convertToMultiMachine({ ...cluster.context, spec: { ...cluster.spec, ...fields } }, "a");
  await cluster.startStore();
  await assert.rejects(convert({ store: { endpoints: [], tls: false, clientCertificate: false } }), /external etcd/);
  await assert.rejects(convert({ allInOne: true }), /all-in-one/);
  await assert.rejects(convert({ controlPlanes: 7 }), /limit is 7/);
  await assert.rejects(convert({ controlPlanes: 5 }), /store-1 is no voter/);
  await assert.rejects(convert({ storeMembers: { numbers: [4], next: 5 } }), /store-0 is no voter/);
  cluster.setComponents(componentOf("apiserver-0"), componentOf("scheduler-0", { ready: false }));
  await assert.rejects(convert({}), /scheduler-0 is not ready/);
  cluster.status = { ...cluster.status, rosterFormat: 0 };
  await assert.rejects(convert({}), /older version/);
  assert.deepEqual([cluster.spec, cluster.actions], [specOf({ listen: "a" }), []]);
});

operationTest("a conversion for several machines restarts clients before servers and leaders last, and only once", {
  listen: "a",
  controlPlanes: 3,
}, async (cluster) => {
  await cluster.startStore();
  cluster.setComponents(
    componentOf("apiserver-0"),
    componentOf("scheduler-0"),
    componentOf("scheduler-1", { role: "leader" }),
    componentOf("scheduler-2"),
    componentOf("kubelet-1"),
  );
  await convertToMultiMachine(cluster.context, "first");
  await convertToMultiMachine(cluster.context, "first");
  assert.deepEqual(cluster.actions, ["scheduler-0", "scheduler-2", "scheduler-1", "apiserver-0", "reload"]);
  const { machines, nextMember } = await cluster.publishedRoster();
  assert.deepEqual(machines.map(portsOf), [[1, 2390, 2391, 2392, 2393, 2394, 2395]]);
  assert.deepEqual([nextMember, cluster.spec.timers, ownMachine(cluster.spec)?.name], [3, "network", "first"]);
});

operationTest(
  "a repeated replacement of a member adds one successor, and ends when the former has left",
  threeMachines,
  async (cluster) => {
    await cluster.startStore();
    await assert.rejects(replaceRosterMember(cluster.context, "store-1"), /no store member "store-1"/);
    await assert.rejects(replaceRosterMember({ ...cluster.context, waitMs: 0 }, "store-0"), /not been removed/);
    await cluster.startMember(9, true);
    cluster.startMembershipController();
    void followRoster(cluster.context, cluster.signal);
    assert.equal(await replaceRosterMember(cluster.context, "store-0"), "store-9");
    assert.deepEqual([ownMachine(cluster.spec)?.members, cluster.spec.roster?.nextMember], [
      [{ number: 9, port: 2392 }],
      10,
    ]);
    assert.deepEqual((await readMachinesOverview(cluster.context)).voters, new Set(["store-1", "store-2", "store-9"]));
  },
);
