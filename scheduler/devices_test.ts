import assert from "node:assert/strict";
import type { Device, DeviceClaim, ExactDeviceRequest } from "../api/gen/types.ts";
import { deviceClasses, deviceTaintRules, resourceClaims, resourceSlices } from "../api/resources.ts";
import { defaultFeatures, featuresOf } from "../api/versions/mod.ts";
import { prng } from "../base/prng.ts";
import type { Claim } from "./core/devices/inventory.ts";
import { setUp } from "./test_cluster.ts";

// The matching of devices to claims is compared with kube-scheduler in tests/long/kube_scheduler_test.ts.

const driver = "gpu.example.com";

function asking(more: Partial<ExactDeviceRequest> = {}): DeviceClaim {
  return { requests: [{ name: "r", exactly: { deviceClassName: "gpu", ...more } }] };
}

async function withDevices(byNode: Record<string, Device[]>, features = defaultFeatures) {
  const it = setUp();
  const { client } = it.api;
  await client.create(deviceClasses, {
    metadata: { name: "gpu" },
    spec: { selectors: [{ cel: { expression: `device.driver == "${driver}"` } }] },
  });
  for (const [name, devices] of Object.entries(byNode)) {
    await it.addNode(name);
    await client.create(resourceSlices, {
      metadata: { name },
      spec: { driver, nodeName: name, pool: { name, generation: 1, resourceSliceCount: 1 }, devices },
    });
  }
  const scheduler = it.start("a", { features });
  const claim = (name: string) => client.get<Claim>(resourceClaims, name, "default");
  return {
    ...it,
    claim,
    async ask(name: string, devices = asking(), users = [name]) {
      for (const user of users) {
        await it.addPod(user, { spec: { resourceClaims: [{ name: "c", resourceClaimName: name }] } });
      }
      await client.create(resourceClaims, { metadata: { name, namespace: "default" }, spec: { devices } });
    },
    async settle() {
      await it.time.advance(100);
      while (scheduler.queue().some(({ gate }) => gate?.includes("CEL"))) {
        await new Promise((done) => setTimeout(done, 5));
      }
      await it.time.advance(500);
    },
    devicesOf: async (name: string) =>
      (await claim(name)).status?.allocation?.devices?.results?.map(({ device }) => device).join(),
    [Symbol.asyncDispose]: () => it.stop(scheduler),
  };
}

Deno.test("concurrently scheduled pods never get the same device, can share a ResourceClaim, and reuse freed devices", async () => {
  await using it = await withDevices({ n1: [{ name: "d1" }], n2: [{ name: "d2" }] });
  await it.ask("a", asking(), ["a1", "a2"]);
  await it.ask("b");
  await it.ask("c");
  await it.settle();
  const [a, b, c] = await Promise.all(["a", "b", "c"].map(it.devicesOf));
  assert.deepEqual([[a, b].sort(), c], [["d1", "d2"], undefined]);
  assert.deepEqual([await it.where("a1"), await it.where("a2")], [`n${a?.[1]}`, `n${a?.[1]}`]);
  const { metadata, status } = await it.claim("a");
  assert.deepEqual([metadata?.finalizers, status?.reservedFor?.length], [
    ["resource.kubernetes.io/delete-protection"],
    2,
  ]);
  assert.match(`${it.eventsOf("c")[0]?.message}`, /2 cannot allocate all claims/);
  await it.api.client.update(resourceClaims, { ...await it.claim("b"), status: {} }, "status");
  await it.settle();
  assert.equal(await it.devicesOf("c"), b);
});

Deno.test("a pod is bound when its device's binding conditions are met, and its claim is reallocated when the device fails", async () => {
  await using it = await withDevices({
    n1: [{ name: "d", bindingConditions: ["Attached"], bindingFailureConditions: ["Broken"] }],
  });
  async function say(type: string): Promise<void> {
    const claim = await it.claim("a");
    const devices = [{ driver, pool: "n1", device: "d", conditions: [{ type, status: "True" }] }];
    await it.api.client.update(resourceClaims, { ...claim, status: { ...claim.status, devices } }, "status");
    await it.settle();
  }
  await it.ask("a");
  await it.settle();
  assert.deepEqual([await it.devicesOf("a"), await it.where("a")], ["d", ""]);
  await say("Broken");
  assert.equal(await it.devicesOf("a"), undefined);
  await it.time.advance(10_000);
  await say("Attached");
  assert.equal(await it.where("a"), "n1");
});

Deno.test("a ResourceClaim with an invalid selector or an unbounded search gets an error, and blocks no other pod", async () => {
  const devices = Array.from({ length: 60 }, (_, i) => ({ name: `d${i}`, attributes: { bus: { int: i % 15 } } }));
  await using it = await withDevices({ n1: devices });
  await it.ask("wrong", asking({ selectors: [{ cel: { expression: `device.attributes["other"].size > 1` } }] }));
  await it.ask("hard", { ...asking({ count: 16 }), constraints: [{ distinctAttribute: `${driver}/bus` }] });
  await it.ask("easy");
  await it.settle();
  assert.match(`${it.eventsOf("wrong")[0]?.message}`, /claim wrong, request r: CEL runtime error: no such key: size/);
  assert.match(`${it.eventsOf("hard")[0]?.message}`, /timed out trying to allocate devices/);
  assert.equal(await it.where("easy"), "n1");
});

Deno.test("stored ResourceSlices with missing fields do not keep a claim from other devices", async () => {
  await using it = await withDevices({ n1: [{ name: "good", capacity: { m: { value: "9" } } }] });
  const devices = [{ name: "x", capacity: { m: {} } }, {
    name: "y",
    capacity: { m: { value: "1", requestPolicy: { validRange: {} } } },
  }];
  for (const [name, reach] of Object.entries({ a: { nodeSelector: {} }, b: { allNodes: true } })) {
    await it.api.client.create(resourceSlices, {
      metadata: { name },
      spec: { driver, pool: { name, resourceSliceCount: 1 }, devices, ...reach },
    });
  }
  await it.ask("a", asking({ capacity: { requests: { m: "2" } } }));
  await it.settle();
  assert.equal(await it.devicesOf("a"), "good");
});

Deno.test("a DeviceTaintRule keeps claims from the devices that it selects, until it is deleted", async () => {
  await using it = await withDevices(
    { n1: [{ name: "d1" }, { name: "d2" }] },
    featuresOf({ kubernetesVersion: "1.37" }),
  );
  const spec = { deviceSelector: { driver, device: "d1" }, taint: { key: "hot", effect: "NoSchedule" } };
  await it.api.client.create(deviceTaintRules, { metadata: { name: "rule" }, spec });
  await it.settle();
  await it.ask("a");
  await it.ask("b");
  await it.settle();
  const allocated = async () => (await Promise.all(["a", "b"].map(it.devicesOf))).sort();
  assert.deepEqual(await allocated(), ["d2", undefined]);
  await it.api.client.delete(deviceTaintRules, "rule");
  await it.settle();
  assert.deepEqual(await allocated(), ["d1", "d2"]);
});

Deno.test("a device that two slices of a pool both publish is not allocated twice", async () => {
  await using it = await withDevices({ n1: [] });
  const pool = { name: "p", generation: 1, resourceSliceCount: 2 };
  for (const name of ["a", "b"]) {
    const spec = { driver, nodeName: "n1", pool, devices: [{ name: "d" }] };
    await it.api.client.create(resourceSlices, { metadata: { name }, spec });
  }
  await it.ask("both", asking({ count: 2 }));
  await it.settle();
  assert.deepEqual([await it.devicesOf("both"), await it.where("both")], [undefined, ""]);
});

Deno.test("of generated pools, claims get each device once, and just from those that are complete and valid", async () => {
  for (let seed = 1; seed <= 20; seed++) {
    const random = prng(seed);
    await using it = await withDevices({ n1: [] });
    const usable: string[] = [];
    for (const name of ["p", "q"]) {
      const current = Array.from({ length: 1 + random.int(2) }, () => `${name}${random.int(3)}`);
      const resourceSliceCount = current.length + (random.int(4) === 0 ? 1 : 0);
      const slices = [...current.map((device) => ({ device, generation: 2 })), { device: `${name}0`, generation: 1 }];
      for (const [i, { device, generation }] of slices.entries()) {
        const pool = { name, generation, resourceSliceCount };
        const spec = { driver, nodeName: "n1", pool, devices: [{ name: device }] };
        await it.api.client.create(resourceSlices, { metadata: { name: `${name}-${i}` }, spec });
      }
      if (new Set(current).size === resourceSliceCount) usable.push(...current);
    }
    const claims = ["a", "b", "c", "d"];
    for (const name of claims) await it.ask(name);
    await it.settle();
    const allocated = (await Promise.all(claims.map(it.devicesOf))).flatMap((each) => each ?? []);
    assert.deepEqual(allocated.sort(), usable.sort(), `seed ${seed}`);
  }
});

Deno.test("a claim's mode, tolerations, alternatives and constraints decide which devices it gets", async () => {
  const onBus = (name: string, bus: number): Device => ({ name, attributes: { bus: { int: bus } } });
  const tainted = (name: string, effect: string, ...keys: string[]): Device => ({
    name,
    taints: keys.map((key) => ({ key, effect })),
  });
  const pairWith = (constraint: object) => ({ ...asking({ count: 2 }), constraints: [constraint] });
  const alternatives = [3, 2, 1].map((count) => ({ name: `n${count}`, deviceClassName: "gpu", count }));
  const tolerations = ["x", "z"].map((key) => ({ key, operator: "Exists" }));
  const many = (length: number) => Array.from({ length }, (_, i): Device => ({ name: `d${i}` }));
  const all = asking({ allocationMode: "All" });
  const cases: [Device[], DeviceClaim, string | undefined][] = [
    [[onBus("a", 1), onBus("b", 2), onBus("c", 2)], pairWith({ matchAttribute: `${driver}/bus` }), "b,c"],
    [
      [onBus("a", 1), onBus("b", 1), { name: "c" }, onBus("d", 2)],
      pairWith({ distinctAttribute: `${driver}/bus` }),
      "a,d",
    ],
    [[onBus("a", 1), onBus("b", 2)], pairWith({ matchAttribute: `${driver}/bus`, requests: ["r"] }), undefined],
    [many(2), { requests: [{ name: "r", firstAvailable: alternatives }] }, "d0,d1"],
    [[tainted("a", "NoExecute", "x", "y"), tainted("b", "NoSchedule", "x")], asking({ tolerations }), "b"],
    [[tainted("a", "NoSchedule", "x"), tainted("b", "None", "x")], asking(), "b"],
    [[{ name: "a" }, tainted("b", "NoSchedule", "x")], all, undefined],
    [[], all, undefined],
    [many(32), all, many(32).map(({ name }) => name).join()],
    [many(33), all, undefined],
  ];
  for (const [devices, claim, expected] of cases) {
    await using it = await withDevices({ n1: devices });
    await it.ask("a", claim);
    await it.settle();
    assert.equal(await it.devicesOf("a"), expected, JSON.stringify([devices, claim]));
  }
});

Deno.test("administrative access gets devices that are in use, but each only once in a claim", async () => {
  await using it = await withDevices({ n1: [{ name: "d1" }, { name: "d2" }] });
  await it.ask("user", asking({ count: 2 }));
  await it.settle();
  const exactly = { deviceClassName: "gpu", adminAccess: true };
  await it.ask("admin", { requests: [{ name: "one", exactly }, { name: "two", exactly }] });
  await it.settle();
  assert.deepEqual([await it.devicesOf("user"), await it.devicesOf("admin")], ["d1,d2", "d1,d2"]);
});
