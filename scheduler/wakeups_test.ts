/** `tests/sim/scheduling` looks for missed wake-ups in generated clusters. These cases are too rare or too large for it. */
import assert from "node:assert/strict";
import * as resources from "../api/resources.ts";
import type { RestClient } from "../client/mod.ts";
import { maxConcurrentBinds } from "./limits.ts";
import { setUp } from "./test_cluster.ts";

Deno.test("a preemptor is tried again for a victim that ends while the others are being evicted", async () => {
  const { time, api, start, stop, addNode, addPod, where } = setUp();
  await addNode("n");
  await addPod("port", { spec: { nodeName: "n", containers: withPort("1") } });
  await addPod("cpu", { requests: { cpu: "3" }, spec: { nodeName: "n" } });
  const client: RestClient = {
    ...api.client,
    async delete(info, name, namespace) {
      await api.client.delete(info, name, namespace, { gracePeriodSeconds: name === "port" ? 0 : 30 });
      await time.sleep(5);
    },
  };
  const scheduler = start("a", {}, { client });
  await addPod("urgent", { spec: { priority: 100, containers: withPort("4") } });
  await time.advance(3_000);
  await api.client.delete(resources.pods, "cpu", "default", { gracePeriodSeconds: 0 });
  await time.advance(3_000);
  assert.equal(await where("urgent"), "n");
  await stop(scheduler);
});

Deno.test("the loop sleeps while all its binds hang, and goes on when they end", async () => {
  const { time, api, start, stop, addNode, addPod, where } = setUp();
  const answered = Promise.withResolvers<void>();
  const client: RestClient = {
    ...api.client,
    bind: (...args) => answered.promise.then(() => api.client.bind(...args)),
  };
  let immediate = 0;
  function schedule(delayMs: number, run: () => void) {
    if (delayMs <= 0) immediate++;
    return time.schedule(Math.max(1, delayMs), run);
  }
  await addNode("n", { allocatable: { pods: "1000" } });
  await addPod("too-large", { requests: { cpu: "100" } });
  const scheduler = start("a", {}, { client, timers: { schedule, sleep: time.sleep } });
  await time.advance(1_000);
  for (let i = 0; i <= maxConcurrentBinds; i++) await addPod(`p${i}`);
  await time.advance(28_000);
  immediate = 0;
  await time.advance(4_000);
  assert.ok(immediate < 10, `${immediate} timers without a delay`);
  answered.resolve();
  await time.advance(100);
  assert.equal(await where(`p${maxConcurrentBinds}`), "n");
  await stop(scheduler);
});

function withPort(cpu: string) {
  return [{ name: "c", ports: [{ containerPort: 80, hostPort: 80 }], resources: { requests: { cpu } } }];
}

Deno.test("a pod that only a nomination kept off a node is tried again when a more important pod displaces that", async () => {
  const { time, api, start, stop, addNode, addPod, where } = setUp();
  await addNode("n");
  await addPod("victim", { requests: { cpu: "3" }, spec: { nodeName: "n" } });
  const scheduler = start();
  await addPod("middle", { spec: { priority: 10, containers: withPort("3") } });
  await time.advance(2_000);
  await addPod("small", { spec: { containers: withPort("0") } });
  await time.advance(1_000);
  assert.equal(await where("small"), "");
  await addPod("high", { requests: { cpu: "3" }, spec: { priority: 20 } });
  await time.advance(1_000);
  await api.client.delete(resources.pods, "victim", "default", { gracePeriodSeconds: 0 });
  await time.advance(10_000);
  assert.deepEqual([await where("high"), await where("small")], ["n", "n"]);
  await stop(scheduler);
});

Deno.test("a pod that waits for its victim may preempt again once that is gone, also if only a host port rejects it", async () => {
  const { time, api, start, stop, addNode, addPod, getPod } = setUp();
  await addNode("n");
  await addPod("victim", { requests: { cpu: "3" }, spec: { nodeName: "n" } });
  const scheduler = start();
  await addPod("middle", { spec: { priority: 10, containers: withPort("3") } });
  await time.advance(2_000);
  await addPod("high", { spec: { priority: 20, containers: withPort("0") } });
  await time.advance(1_000);
  await addPod("small", { spec: { nodeName: "m", priority: 0, containers: withPort("0") } });
  await time.advance(1_000);
  await addNode("m");
  await time.advance(15_000);
  await api.client.delete(resources.pods, "victim", "default", { gracePeriodSeconds: 0 });
  await time.advance(10_000);
  assert.ok((await getPod("small")).metadata?.deletionTimestamp, "the pod on the other node is preempted");
  await stop(scheduler);
});

const nodeChanges = [
  { change: "cordoned", patch: { spec: { unschedulable: true } }, nominated: "m" },
  { change: "tainted", patch: { spec: { taints: [{ key: "t", effect: "NoSchedule" }] } }, nominated: "m" },
  { change: "relabelled", patch: { metadata: { labels: { pool: null } } }, nominated: "n" },
];

// The expected nodes are those of Kubernetes 1.34, where a controller taints a cordoned node.
for (const { change, patch, nominated } of nodeChanges) {
  Deno.test(`a pod that waits for its victim on n is nominated to ${nominated} after n is ${change}`, async () => {
    const { time, api, start, stop, addNode, addPod, getPod } = setUp();
    const labels = { pool: "a" };
    for (const [priority, name] of ["n", "m"].entries()) {
      await addNode(name, { labels });
      await addPod(`on-${name}`, { requests: { cpu: "3" }, spec: { nodeName: name, priority } });
    }
    const scheduler = start();
    await addPod("high", { requests: { cpu: "3" }, spec: { priority: 10, nodeSelector: labels } });
    await time.advance(15_000);
    assert.equal((await getPod("high")).status?.nominatedNodeName, "n");
    await api.client.patch(resources.nodes, { name: "n" }, "merge", patch);
    await time.advance(15_000);
    assert.equal((await getPod("high")).status?.nominatedNodeName, nominated);
    await stop(scheduler);
  });
}
