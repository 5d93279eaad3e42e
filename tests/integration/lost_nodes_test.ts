import assert from "node:assert/strict";
import { hasCondition } from "../../api/conditions.ts";
import type { Node, Pod } from "../../api/gen/types.ts";
import { isPodActive } from "../../api/pods.ts";
import { deployments, nodes, pods } from "../../api/resources.ts";
import { formatTime } from "../../api/time.ts";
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

Deno.test("a dead node is NotReady although the only other node's heartbeats are more than half a grace period apart", async () => {
  await using world = await World.begin();
  for (const name of ["n1", "n2"]) await world.addNode(name);
  world.living.clear();
  for (let beat = 0; beat < 3; beat++) {
    await world.pass(2_500);
    world.living.add("n1");
    await world.pass(1_000);
    world.living.clear();
  }
  assert.deepEqual(await notReady(world), ["n2"]);
});

Deno.test("the heartbeats of another agent's condition do not keep a node without a kubelet Ready", async () => {
  await using world = await World.begin();
  for (const name of ["n1", "n2"]) await world.addNode(name);
  world.living.delete("n2");
  for (let second = 0; second < 6; second++) {
    const conditions = [{
      type: "KernelDeadlock",
      status: "False",
      lastHeartbeatTime: formatTime(world.server.time.now()),
    }];
    await world.client.patch(nodes, { name: "n2", subresource: "status" }, "strategic", { status: { conditions } });
    await world.pass(1_000);
  }
  assert.deepEqual(await notReady(world), ["n2"]);
});

const preparations = {
  "a finalizer holds it": { finalizers: ["example.com/drain"] },
  "every node is excluded from disruption": { labels: { "node.kubernetes.io/exclude-disruption": "" } },
};

for (const [title, metadata] of Object.entries(preparations)) {
  Deno.test(`a dead node's pods are evicted although ${title}`, async () => {
    await using world = await World.begin();
    for (const name of ["n1", "n2"]) {
      await world.addNode(name);
      await world.client.patch(nodes, { name }, "merge", { metadata });
    }
    await world.client.create(deployments, web(2));
    await world.rolledOut("web");
    if ("finalizers" in metadata) await world.client.delete(nodes, "n2");
    world.living.delete("n2");
    await world.pass(8_000);
    const evicted = (await world.list<Pod>(pods)).filter((pod) => !isPodActive(pod));
    assert.deepEqual(evicted.map(({ spec }) => spec?.nodeName), ["n2"]);
  });
}

Deno.test("a toleration runs from the pod's arrival on a tainted node, and goes on when one taint gives way to another", async () => {
  await using world = await World.begin();
  await world.addNode("n1");
  const taint = (key: string) =>
    world.client.patch(nodes, { name: "n1" }, "merge", { spec: { taints: [{ key, effect: "NoExecute" }] } });
  const isStaying = async () => (await world.list<Pod>(pods)).every(isPodActive);
  await taint("first");
  await world.pass(4_000);
  const tolerations = [{ operator: "Exists", effect: "NoExecute", tolerationSeconds: 3 }];
  const spec = { nodeName: "n1", tolerations, containers: [{ name: "c", image: "i" }] };
  await world.client.create<Pod>(pods, { metadata: { name: "p", namespace: "default" }, spec });
  await world.pass(2_000);
  await taint("second");
  await world.pass(800);
  assert.equal(await isStaying(), true);
  await world.pass(400);
  assert.equal(await isStaying(), false);
});

Deno.test("the pod garbage collector checks at fixed times, whenever a pod of an out-of-service node is deleted", async () => {
  const periodMs = 4_000;
  await using world = await World.begin({}, {}, { podGc: { periodMs, quarantineMs: 2 * periodMs } });
  const spec = { taints: [{ key: "node.kubernetes.io/out-of-service", effect: "NoSchedule" }] };
  await world.client.create<Node>(nodes, { metadata: { name: "lost" }, spec });
  const phases = new Set<number>();
  const stepMs = 500;
  for (const pauseMs of [5_000, 6_000, 7_000]) {
    const containers = [{ name: "c", image: "a" }];
    const metadata = { name: "p", namespace: "default" };
    await world.client.create<Pod>(pods, {
      metadata,
      spec: { nodeName: "lost", containers, tolerations: [{ operator: "Exists" }] },
    });
    await world.pass(pauseMs);
    await world.client.delete(pods, "p", "default");
    for (let ms = 0; ms <= periodMs && (await world.list(pods)).length > 0; ms += stepMs) await world.pass(stepMs);
    assert.deepEqual(await world.list(pods), []);
    phases.add(world.server.time.monotonic() % periodMs);
  }
  assert.equal(phases.size, 1);
});
