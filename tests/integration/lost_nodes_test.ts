import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import { isPodActive } from "../../api/pods.ts";
import { deployments, nodes, pods } from "../../api/resources.ts";
import { web, World } from "./controllers_world.ts";

Deno.test("a zone that loses most of its nodes keeps their pods, but for a node that is declared out of service", async () => {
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

Deno.test("a silent node whose kubelet runs keeps its pods, for upstream's grace period or until the kubelet stops", async () => {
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
