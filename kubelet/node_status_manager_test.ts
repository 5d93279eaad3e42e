import assert from "node:assert/strict";
import { findCondition } from "../api/conditions.ts";
import type { Node } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { leases, nodes } from "../api/resources.ts";
import { type RestClient, TransportError } from "../client/mod.ts";
import { createFakeApi, settle, silentLog, testRandom, VirtualTime } from "../client/testing.ts";
import type { NodeDescription } from "./core/node.ts";
import { NodeStatusManager } from "./node_status_manager.ts";

type NodeObject = Node & KubeObject;

const description = { name: "n", address: "10.0.0.1", port: 1, labels: {}, capacity: {}, allocatable: {}, podCidr: "" };

/** Starts a manager that has no watch, and whose responses to patches take 100 ms. */
async function setUp() {
  const time = new VirtualTime();
  const api = createFakeApi(time);
  const patches: Parameters<RestClient["patch"]>[] = [];
  /** The changes of DiskPressure that the manager has said it wrote. */
  const written: string[] = [];
  const hedging = { isCopyAnsweredFirst: false };
  const otherWriter = { isAlwaysFirst: false };
  const client: RestClient = {
    ...api.client,
    async patch<T extends KubeObject>(...args: Parameters<RestClient["patch"]>) {
      patches.push(args);
      if (otherWriter.isAlwaysFirst) {
        const status = { capacity: { "example.com/count": `${patches.length}` } };
        await api.client.patch(nodes, { name: "n", subresource: "status" }, "merge", { status });
      }
      if (hedging.isCopyAnsweredFirst) await api.client.patch<T>(...args);
      const patched = await api.client.patch<T>(...args);
      await time.timers.sleep(100);
      return patched;
    },
  };
  const node = { ...description, info: { bootID: "boot" } as NodeDescription["info"] };
  const deps = {
    client,
    clock: time.clock,
    timers: time.timers,
    random: testRandom(1),
    log: silentLog,
    onWritten(before: Readonly<Node> | null, after: Readonly<Node>) {
      if (before === null) return;
      written.push([before, after].map((each) => findCondition(each, "DiskPressure")?.status).join(" to "));
    },
  };
  const manager = new NodeStatusManager(node, { heartbeatMs: 1_000, leaseDurationMs: 3_200 }, deps);
  manager.start();
  await settle();
  await time.advance(5_000);
  const conditions = [{ type: "Ready", status: "Unknown" }];
  return {
    time,
    api,
    manager,
    patches,
    written,
    hedging,
    otherWriter,
    markUnknown: () =>
      api.client.patch<NodeObject>(nodes, { name: "n", subresource: "status" }, "merge", { status: { conditions } }),
    statusOf: (type: string) => findCondition(api.objects<NodeObject>(nodes)[0] ?? {}, type)?.status,
    [Symbol.dispose]: () => manager.stop(),
  };
}

Deno.test("a kubelet reads its Node with each of the two heartbeats after an outage, and at no other time", async () => {
  using world = await setUp();
  const { time, api } = world;
  api.intercept = (_verb, info) => info === leases ? new TransportError("notSent", "no apiserver answers") : null;
  await time.advance(10_000);
  await world.markUnknown();
  api.intercept = () => null;
  await time.advance(450);
  assert.equal(world.statusOf("Ready"), "True");
  await world.markUnknown();
  await time.advance(1_100);
  assert.equal(world.statusOf("Ready"), "True");
  await time.advance(60_000);
  assert.equal(api.calls.filter((call) => call.startsWith("get nodes")).length, 2);
});

Deno.test("a kubelet reports a pressure that begins while it writes its Node's status", async () => {
  using world = await setUp();
  world.manager.changed({ pressures: ["DiskPressure"] });
  await settle();
  world.manager.changed({ pressures: ["DiskPressure", "MemoryPressure"] });
  await world.time.advance(300);
  assert.equal(world.statusOf("MemoryPressure"), "True");
});

Deno.test("a kubelet corrects a condition whose watch event overtakes the response to its own write", async () => {
  using world = await setUp();
  world.manager.changed({ pressures: ["DiskPressure"] });
  await settle();
  world.manager.nodeChanged(await world.markUnknown());
  await world.time.advance(300);
  assert.equal(world.statusOf("Ready"), "True");
});

Deno.test("a delayed copy of a status patch cannot undo a later status", async () => {
  using world = await setUp();
  world.manager.changed({ pressures: ["DiskPressure"] });
  await world.time.advance(300);
  const [delayed] = world.patches;
  assert.ok(delayed !== undefined);
  world.manager.changed({ pressures: [], isShuttingDown: true });
  await world.time.advance(300);
  await world.api.client.patch(...delayed).catch(() => {});
  assert.deepEqual([world.statusOf("Ready"), world.statusOf("DiskPressure")], ["False", "False"]);
});

Deno.test("a kubelet whose watch has missed a change of its Node writes the status without a back-off", async () => {
  using world = await setUp();
  await world.markUnknown();
  world.manager.changed({ pressures: ["DiskPressure"] });
  await settle();
  assert.deepEqual([world.statusOf("Ready"), world.statusOf("DiskPressure")], ["True", "True"]);
});

Deno.test("a kubelet writes its status although another client changes the Node before each of its patches", async () => {
  using world = await setUp();
  world.otherWriter.isAlwaysFirst = true;
  world.manager.changed({ pressures: ["DiskPressure"], images: [{ names: ["new"] }] });
  await settle();
  const { capacity, images } = world.api.objects<NodeObject>(nodes)[0]?.status ?? {};
  assert.deepEqual([world.statusOf("DiskPressure"), images], ["True", [{ names: ["new"] }]]);
  assert.equal(capacity?.["example.com/count"], `${world.patches.length}`);
});

Deno.test("a status patch counts as written once if its copy conflicts with the original", async () => {
  using world = await setUp();
  world.hedging.isCopyAnsweredFirst = true;
  world.manager.changed({ pressures: ["DiskPressure"] });
  await world.time.advance(5_000);
  assert.deepEqual([world.written, world.patches.length], [["False to True"], 1]);
});
