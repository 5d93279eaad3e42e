import assert from "node:assert/strict";
import type { ClusterRoleBinding } from "../../../api/gen/types.ts";
import { clusterRoleBindings, clusterRoles, namespaces, secrets, serviceAccounts } from "../../../api/resources.ts";
import { conflict } from "../../../api/status.ts";
import { createFakeApi } from "../../../client/testing.ts";
import { type Cluster, clusters, credentialsNamespace } from "../../../federation/mod.ts";
import { requireHub } from "../../directory/mod.ts";
import { writeIdentities } from "../../host/pki/mod.ts";
import { FakeCluster, operationTest } from "../testing.ts";
import { createAccount } from "./account.ts";
import { unregisterMember } from "./departure.ts";
import { managedMembersOf } from "./hub_state.ts";
import { federationKubeconfig } from "./kubeconfig.ts";
import { readCredentials } from "./members.ts";
import { registerMember, requireFreeNames, waitForMembers } from "./membership.ts";

const hub = { federation: { role: "hub", members: ["member1"] } } as const;
const ready = { conditions: [{ type: "Other", status: "False" }, { type: "Ready", status: "True" }], nodeSummary: {} };

/** Starts a hub that finds every member Ready, and the clusters "east" and "west", whose tokens are their Secrets' names. */
async function federate(cluster: FakeCluster) {
  const { api, spec, platform } = cluster;
  const east = createFakeApi(platform);
  const west = createFakeApi(platform);
  cluster.otherApis.set("east", east).set("west", west).set("empty", createFakeApi(platform));
  for (const [i, { client }] of [api, east, west].entries()) {
    // A fake API counts its UIDs, and that of kube-system identifies a cluster.
    for (const name of [...["x", "y"].slice(0, i), "kube-system", credentialsNamespace]) {
      await client.create(namespaces, { metadata: { name } });
    }
    const { create } = client;
    client.create = (info, object) =>
      create(info, {
        ...info === secrets && { data: { token: btoa(object.metadata?.name ?? "") } },
        ...info === clusters && { status: ready },
        ...object,
      });
  }
  await cluster.startSupervisor();
  const join = (name: string, host: string, zones?: string[]) =>
    registerMember(spec, { name, zones, access: { endpoints: [`https://${host}:6443`] } }, 1_000, platform);
  return { east, join, leave: (name: string) => unregisterMember(spec, name, 1_000, platform) };
}

operationTest(
  "joining a federation again replaces the member's token and zones, and revokes the former account",
  hub,
  async (cluster) => {
    const { east, join } = await federate(cluster);
    const tokens = new Set<string | undefined>();
    for (const zone of ["one", "two"]) {
      await join("edge", "east", [zone]);
      const member = await cluster.api.client.get<Cluster>(clusters, "edge");
      const { token } = await readCredentials(cluster.api.client, member);
      tokens.add(token);
      assert.deepEqual(member.spec.zones, [zone]);
      assert.deepEqual(east.objects(serviceAccounts).map(({ metadata }) => metadata?.name), [token]);
      assert.deepEqual(east.objects<ClusterRoleBinding>(clusterRoleBindings)[0]?.subjects?.map(({ name }) => name), [
        token,
      ]);
      assert.equal(cluster.api.objects(secrets)[0]?.metadata?.ownerReferences?.[0]?.uid, member.metadata?.uid);
    }
    assert.equal(tokens.size, 2);
    const { token } = await createAccount(east.client, { name: "karmada-edge-c", renews: false }, cluster.platform);
    assert.equal(token, [...tokens][1]);
  },
);

operationTest("a federation refuses its hub, a cluster that it has, and a name that is taken", hub, async (cluster) => {
  const { spec, platform } = cluster;
  await assert.rejects(requireFreeNames(spec, [], platform), /does not run/);
  const { join } = await federate(cluster);
  await join("edge", "east");
  cluster.unreachable.add("down");
  const refusals = [
    ["new", "empty", /not a Kubernetes API/],
    ["new", "down", /does not answer/],
    ["new", "hub", /the hub itself/],
    ["new", "east", /member "edge" already/],
    ["edge", "west", /Another cluster/],
    ["member1", "west", /Another cluster/],
  ] as const;
  for (const [name, host, message] of refusals) await assert.rejects(join(name, host), message);
  await requireFreeNames(spec, ["member2"], platform);
  await assert.rejects(requireFreeNames(spec, ["member2", "edge"], platform), /is called "edge"/);
  assert.deepEqual(cluster.namesOf(clusters), ["edge"]);
});

operationTest("a join that the hub refuses leaves neither credentials nor an account", hub, async (cluster) => {
  const { east, join } = await federate(cluster);
  cluster.api.intercept = (verb, info) => verb === "create" && info === clusters ? conflict(info, "edge") : null;
  await assert.rejects(join("edge", "east"), /The hub "a" refused/);
  assert.deepEqual([cluster.namesOf(secrets), east.objects(clusterRoles)], [[], []]);
});

operationTest("the wait for members says why one is not Ready", hub, async (cluster) => {
  await (await federate(cluster)).join("edge", "east");
  const steps = [
    [{ nodeSummary: null }, /not listed its nodes/],
    [{ conditions: [{ type: "Ready", status: "False", message: "offline" }] }, /offline$/],
    [null, /not probed/],
  ] as const;
  for (const [status, message] of steps) {
    await cluster.api.client.patch(clusters, { name: "edge" }, "merge", { status });
    await assert.rejects(waitForMembers(cluster.spec, ["edge"], 0, cluster.platform), message);
  }
});

operationTest(
  "a member leaves without the hub's account, or with a warning if it is unreachable",
  hub,
  async (cluster) => {
    const { east, join, leave } = await federate(cluster);
    for (const name of ["west", "east"]) await join(name, name);
    await assert.rejects(leave("north"), { hint: "its members are east, west" });
    assert.equal(await leave("member1"), null);
    assert.deepEqual(managedMembersOf(await requireHub("a")), []);
    assert.equal(await leave("east"), null);
    cluster.unreachable.add("west");
    assert.match(await leave("west") ?? "", /delete clusterrole karmada-west-c$/);
    assert.deepEqual([cluster.namesOf(clusters), east.objects(clusterRoles)], [[], []]);
  },
);

operationTest("a member that another finalizer holds has not left, and cannot join again", hub, async (cluster) => {
  const { join, leave } = await federate(cluster);
  await join("edge", "east");
  await cluster.api.client.patch(clusters, { name: "edge" }, "merge", { metadata: { finalizers: ["other"] } });
  await assert.rejects(leave("edge"), /had not left after 1 s/);
  await assert.rejects(join("edge", "east"), /is leaving/);
  assert.deepEqual(cluster.api.objects(clusters)[0]?.metadata?.finalizers, ["other"]);
});

operationTest(
  "a federation's kubeconfig has the hub and the members that have credentials, or one member",
  hub,
  async (cluster) => {
    const { join } = await federate(cluster);
    for (const name of ["east", "west"]) await join(name, name);
    await cluster.api.client.delete(secrets, "west", credentialsNamespace);
    await writeIdentities(cluster.spec);
    const notes: string[] = [];
    const serversOf = async (member?: string) =>
      (await federationKubeconfig(cluster.spec, { member, onNote: (line) => notes.push(line) }, cluster.platform))
        .match(/https:\S+/g);
    assert.deepEqual(await serversOf("east"), ["https://east:6443"]);
    assert.deepEqual(await serversOf(), ["https://127.0.0.1:1", "https://east:6443"]);
    assert.match(notes.join(), /^west is left out/);
  },
);
