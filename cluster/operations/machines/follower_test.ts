import assert from "node:assert/strict";
import { nodes } from "../../../api/resources.ts";
import { machineAddressAnnotation } from "../../../api/volume_binding.ts";
import { ownVersions } from "../../host/supervisor/mod.ts";
import { machine, specOf } from "../../testing.ts";
import { withStore } from "../reshape/mod.ts";
import { componentOf, joinedWorker, nodeOf, operationTest, threeMachines } from "../testing.ts";
import {
  adoptRoster,
  changeSettings,
  controlPlaneAddresses,
  fetchRosterFrom,
  followRoster,
  refreshRoster,
} from "./follower.ts";
import { makeNode } from "./node.ts";
import { hasUnpublishedAddress, withAddresses } from "./readdress.ts";
import { ensureRosterPublished, readRoster } from "./roster_object.ts";

operationTest(
  "a refresh adopts the roster of any machine that responds and is listed in it",
  threeMachines,
  async (cluster) => {
    await cluster.publishMachine("b", { version: "2" });
    assert.equal(await fetchRosterFrom("unlisted:6443", cluster.api.client), null);
    cluster.unreachable.add("b").add("c");
    assert.deepEqual([await refreshRoster(cluster.context), cluster.spec.roster?.serial], [false, 1]);
    cluster.unreachable.delete("c");
    assert.deepEqual([await refreshRoster(cluster.context), cluster.spec.roster?.serial], [true, 2]);
  },
);

operationTest(
  "only a new local member gets certificates and may start without a log",
  threeMachines,
  async (cluster) => {
    let issued = 0;
    const context = { ...cluster.context, issueCertificates: async () => void issued++ };
    await adoptRoster(context, await cluster.publishMachine("b", machine("b", [1, 4])));
    assert.equal(issued, 0);
    const published = await cluster.publishMachine("a", machine("a", [0, 5]));
    assert.deepEqual([await adoptRoster(context, published), await adoptRoster(context, published), issued], [
      true,
      false,
      1,
    ]);
    assert.deepEqual(await cluster.platform.disk.list(`${cluster.directory}/members/c`), ["store-5"]);
  },
);

for (
  const [kind, fields, published] of [["one machine", {}, undefined], ["several machines", threeMachines, 7]] as const
) {
  operationTest(`a changed setting reaches a cluster on ${kind}`, fields, async (cluster) => {
    await changeSettings(cluster.context, () => ({ traceSamplingPerMillion: 7 }));
    assert.equal(cluster.spec.traceSamplingPerMillion, 7);
    assert.equal((await readRoster(cluster.api.client))?.settings.traceSamplingPerMillion, published);
  });
}

operationTest(
  "a control plane publishes its version, and reloads once for each change of the roster",
  threeMachines,
  async (cluster) => {
    cluster.setComponents(componentOf("balancer", { inherited: true }));
    void followRoster(cluster.context, cluster.signal);
    await cluster.sleep(3_500);
    assert.deepEqual(cluster.spec.roster?.machines.map(({ version }) => version), [ownVersions.sauropod, "1", "1"]);
    assert.deepEqual(cluster.actions, ["reload", "reload"]);
  },
);

operationTest(
  "a worker learns the roster, replaces its inherited balancer, and publishes its new address",
  joinedWorker,
  async (cluster) => {
    await ensureRosterPublished(cluster.api.client, specOf(threeMachines));
    await cluster.api.client.create(nodes, nodeOf("w", "w"));
    cluster.setComponents(componentOf("proxy", { inherited: true }), componentOf("balancer", { inherited: true }));
    cluster.spec = withAddresses(cluster.spec, [[null, "moved"]]);
    void followRoster(cluster.context, cluster.signal);
    await cluster.sleep(2_500);
    assert.deepEqual(controlPlaneAddresses(cluster.spec), ["a:6443", "b:6443", "c:6443"]);
    assert.deepEqual(cluster.actions, ["reload", "balancer"]);
    assert.equal(cluster.api.objects(nodes)[0]?.metadata?.annotations?.[machineAddressAnnotation], "moved");
    assert.deepEqual(cluster.spec.addressChanges, []);
  },
);

operationTest(
  "a control plane publishes its own new address to the store and the roster, and not another's",
  threeMachines,
  async (cluster) => {
    await cluster.startStore();
    cluster.spec = withAddresses(cluster.spec, [["b", "typo"], ["c", "typo2"], ["c", "c2"], ["b", "b"], [null, "a2"]]);
    assert.deepEqual(cluster.spec.addressChanges, [{ id: "c", from: "c", to: "c2" }, { id: "a", from: "a", to: "a2" }]);
    void followRoster(cluster.context, cluster.signal);
    await cluster.sleep(2_500);
    assert.deepEqual((await cluster.publishedRoster()).machines.map(({ address }) => address), ["a2", "b", "c"]);
    assert.deepEqual(controlPlaneAddresses(cluster.spec), ["a2:6443", "b:6443", "c2:6443"]);
    assert.equal(hasUnpublishedAddress(cluster.spec), false);
    const members = await withStore(cluster.context, (store) => store.membership.list());
    assert.equal(members.find(({ id }) => id === "store-0")?.peerAddress, "tcp:a2:2390");
  },
);

operationTest(
  "a worker stops, and publishes no new address, once another machine has taken over its Node",
  joinedWorker,
  async (cluster) => {
    await cluster.api.client.create(nodes, nodeOf("w", "w"));
    await makeNode(cluster.api.client, { name: "w", address: "successor" }, cluster.platform);
    cluster.spec = withAddresses(cluster.spec, [[null, "moved"]]);
    void followRoster(cluster.context, cluster.signal);
    await cluster.sleep(2_500);
    assert.equal(cluster.spec.isRemoved, true);
    assert.equal(cluster.actions[0], "reload");
    assert.equal(cluster.api.objects(nodes)[0]?.metadata?.annotations?.[machineAddressAnnotation], "successor");
  },
);
