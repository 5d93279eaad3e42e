import assert from "node:assert/strict";
import { hasCondition } from "../../api/conditions.ts";
import type { Node, Pod } from "../../api/gen/types.ts";
import { isPodActive } from "../../api/pods.ts";
import { deployments, nodes, pods } from "../../api/resources.ts";
import { web, World } from "./controllers_world.ts";

Deno.test("pods are not evicted when most nodes of a zone fail, except from a node with the out-of-service taint", async () => {
  await using world = await World.begin();
  for (const name of ["n1", "n2", "n3", "n4", "n5"]) await world.addNode(name);
  await world.client.create(deployments, web(5));
  await world.rolledOut("web");
  const placed = async () =>
    (await world.list<Pod>(pods)).flatMap((pod) => isPodActive(pod) ? pod.spec?.nodeName ?? [] : "terminating").sort();
  const before = await placed();
  assert.ok(before.includes("n1"));
  for (const name of ["n1", "n2", "n3"]) world.living.delete(name);
  await world.pass(9_000);
  assert.deepEqual(await placed(), before);
  const taints = [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" }];
  await world.client.patch(nodes, { name: "n1" }, "merge", { spec: { taints } });
  await world.pass(3_000);
  assert.deepEqual(await placed(), before.filter((name) => name !== "n1"));
});

Deno.test("pods on a node without heartbeats are not evicted while its kubelet process runs, up to upstream's grace period", async () => {
  await using world = await World.begin();
  for (const name of ["n1", "n2", "n3", "n4", "n5"]) await world.addNode(name);
  await world.client.create(deployments, web(5));
  await world.rolledOut("web");
  const occupied = async () =>
    (await world.list<Pod>(pods)).filter(isPodActive).map((pod) => pod.spec?.nodeName).filter((name) =>
      name === "n1" || name === "n2"
    ).sort();
  for (const name of ["n1", "n2"]) {
    world.living.delete(name);
    world.running.add(name);
  }
  await world.pass(20_000);
  assert.deepEqual(await occupied(), ["n1", "n2"]);
  world.running.delete("n1");
  await world.pass(7_000);
  assert.deepEqual(await occupied(), ["n2"]);
  await world.pass(31_000);
  assert.deepEqual(await occupied(), []);
});

async function notReady(world: World): Promise<string[]> {
  const all = await world.list<Node>(nodes);
  return all.flatMap((node) => hasCondition(node, "Ready") ? [] : node.metadata?.name ?? "");
}

Deno.test("a node is not marked NotReady when only the controller's watch misses its heartbeats", async () => {
  await using world = await World.begin();
  for (const name of ["n1", "n2", "n3"]) await world.addNode(name);
  await world.pass(1_000);
  world.withheld.add('"name":"n1"');
  await world.pass(10_000);
  assert.deepEqual(await notReady(world), []);
  world.living.delete("n1");
  await world.pass(10_000);
  assert.deepEqual(await notReady(world), ["n1"]);
});

Deno.test("after an API outage, nodes get a full grace period to send a heartbeat", async () => {
  await using world = await World.begin();
  const names = ["n1", "n2", "n3"];
  for (const name of names) await world.addNode(name);
  const manager = world.managers.get("cm-1") ?? assert.fail();
  world.living.clear();
  manager.cut = true;
  await world.pass(12_000);
  manager.cut = false;
  await world.until(() => manager.role === "leader", "it leads again");
  await world.pass(2_000);
  assert.deepEqual(await notReady(world), []);
});
