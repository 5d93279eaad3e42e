import assert from "node:assert/strict";
import { nodes } from "../../../api/resources.ts";
import { writeText } from "../../../platform/files.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { leavingAnnotation } from "../../model/mod.ts";
import { machine } from "../../testing.ts";
import { FakeCluster, joinedWorker, nodeOf, onMachines, operationTest, threeMachines } from "../testing.ts";
import { readMachinesOverview } from "./overview.ts";
import { deregisterMachine, removeMachine, withdrawJoin } from "./removal.ts";

async function statesOf(cluster: FakeCluster): Promise<string> {
  return (await cluster.publishedRoster()).machines.map(({ name, state }) => `${name} ${state}`).join(", ");
}

operationTest(
  "an unknown machine and the only ready one cannot be removed",
  onMachines(machine("a", [0]), machine("b", [1], { state: "joining" })),
  async ({ context }) => {
    await assert.rejects(removeMachine(context, "x", 0), { code: 2, hint: /^it has a, b; / });
    await assert.rejects(removeMachine(context, "a", 0), /only control-plane machine/);
    assert.equal(await deregisterMachine(context), null);
  },
);

operationTest(
  "while a machine is down, only that one can be removed, and it loses its member and its own Node",
  threeMachines,
  async (cluster) => {
    const { context, api } = cluster;
    for (const node of [nodeOf("worker-1"), nodeOf("b", "b"), nodeOf("c", "c"), nodeOf("successor", "c")]) {
      await api.client.create(nodes, node);
    }
    await cluster.startStore();
    await cluster.stopMachine("c");
    await assert.rejects(removeMachine(context, "b", 0), /no response from c/);
    await assert.rejects(deregisterMachine(context), { message: /^Cannot remove a/, hint: /^nothing was deleted/ });
    await assert.rejects(removeMachine(context, "c", 0), /has begun/);
    assert.equal(await statesOf(cluster), "a ready, b ready, c leaving");
    cluster.startMembershipController();
    await removeMachine(context, "c", 20_000);
    assert.deepEqual(cluster.spec.roster?.machines.map(({ name }) => name), ["a", "b"]);
    assert.deepEqual((await readMachinesOverview(context)).voters, new Set(["store-0", "store-1"]));
    assert.deepEqual(cluster.namesOf(nodes), ["worker-1", "b", "successor"]);
  },
);

operationTest(
  "without a quorum no machine is removed, and down says what is left to do",
  threeMachines,
  async (cluster) => {
    await assert.rejects(removeMachine(cluster.context, "b", 0), /has no quorum/);
    assert.match(await deregisterMachine(cluster.context) ?? "", /remove a --name CLUSTER, or recover/);
    Deno.removeSync(`${cluster.directory}/pki/admin.key`);
    assert.match(await deregisterMachine(cluster.context) ?? "", /remove a --name CLUSTER$/);
    assert.equal(await statesOf(cluster), "a ready, b ready, c ready");
  },
);

operationTest(
  "an interrupted down or leave is not finished without a quorum, since this machine may have the only voter",
  threeMachines,
  async ({ context, directory, platform: { disk } }) => {
    await disk.mkdir(`${directory}/${clusterPaths.unfinished}`);
    for (const verb of ["leave", "down"]) {
      const path = `${directory}/${clusterPaths.unfinished}/${verb}.json`;
      await writeText(disk, path, JSON.stringify({ verb, repetition: verb }));
      await assert.rejects(deregisterMachine(context), {
        hint: /^nothing was deleted; .*start.*stop --name .*, then down --name \S+$/,
      });
      assert.ok(await disk.stat(path), "the refusal has ended the record");
      await disk.remove(path);
    }
  },
);

operationTest(
  "a leave that has run out of time leaves the record that guards the data from down",
  threeMachines,
  async (cluster) => {
    await cluster.startStore();
    await cluster.platform.timers.sleep(5_000); // Every member has heard from the leader by then.
    await assert.rejects(removeMachine(cluster.context, "a", 0), /has begun/);
    assert.ok(await cluster.platform.disk.stat(`${cluster.directory}/${clusterPaths.unfinished}/down.json`));
  },
);

operationTest(
  "a machine that is still joining withdraws through a ready one",
  onMachines(machine("b", [1], { state: "joining" }), machine("a", [0])),
  async (cluster) => {
    cluster.unreachable.add("a");
    assert.match(await deregisterMachine(cluster.context) ?? "", /remove b --name CLUSTER$/);
    cluster.unreachable.clear();
    assert.equal(await deregisterMachine(cluster.context), null);
    assert.equal(await statesOf(cluster), "b leaving, a ready");
  },
);

operationTest(
  "a worker marks its Node as leaving, unless that is gone or belongs to another machine",
  joinedWorker,
  async ({ api, context }) => {
    assert.equal(await deregisterMachine(context), null);
    for (const [address, mark] of [["other", undefined], ["w", "true"]]) {
      await api.client.create(nodes, nodeOf("w", address));
      assert.equal(await deregisterMachine(context), null);
      assert.equal(api.objects(nodes)[0]?.metadata?.annotations?.[leavingAnnotation], mark);
      await api.client.delete(nodes, "w");
    }
  },
);

operationTest("an interrupted join contacts the cluster only if it has all its credentials", {}, async (cluster) => {
  cluster.unreachable.add("a");
  const files = ["ca.crt", "w.crt", "w.key"];
  for (const empty of [...files, null]) {
    for (const file of files) await cluster.write(`pki/${file}`, file === empty ? "" : "PEM");
    const advice = await withdrawJoin(joinedWorker.joined, cluster.context);
    if (empty === null) assert.match(advice ?? "", /kubectl delete node w$/);
    else assert.equal(advice, null);
  }
});
