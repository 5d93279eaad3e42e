import assert from "node:assert/strict";
import type { PacketFault } from "../../host/faults/mod.ts";
import { specOf } from "../../testing.ts";
import { operationTest } from "../testing.ts";
import { createPacketControl, kernelPathOf } from "./packet_faults.ts";

const pod = "10.64.1.2/32";
const service = "10.64.240.7/32";
const fault: PacketFault = { from: [pod], to: null, cut: false, lossRate: 0, delayMs: 0, jitterMs: 0 };
const pathOf = (fields: Partial<PacketFault>) => kernelPathOf({ ...fault, ...fields }, ["10.64.240.0/20"]);

Deno.test("the kernel gets no rule for the addresses of simulated pods", () => {
  const outside = ["100.63.255.255/32", "100.128.0.0/32"];
  const simulated = ["100.64.0.0/32", "100.127.255.255/32"];
  assert.deepEqual(pathOf({ from: [...simulated, ...outside, "no address"] }), [{ from: outside, to: null }]);
  assert.deepEqual(pathOf({ from: simulated }), []);
  assert.deepEqual(pathOf({ to: simulated, cut: true }), []);
});

Deno.test("the kernel drops the packets of a relayed address only for a total loss between two named sides", () => {
  for (const loss of [{ cut: true }, { lossRate: 1 }]) {
    assert.deepEqual(pathOf({ ...loss, to: [service] }), [{ from: [pod], to: [service] }]);
    assert.deepEqual(pathOf({ ...loss, from: [service] }), []);
    assert.deepEqual(pathOf({ ...loss, from: null, to: [service] }), []);
  }
  assert.deepEqual(pathOf({ lossRate: 0.99, to: [service] }), []);
});

operationTest(
  "the kernel is not opened without a pod network, or for faults of simulated pods",
  {},
  async ({ platform }) => {
    const untouched = new Proxy(platform, { get: () => assert.fail("the platform is used") });
    await createPacketControl(() => specOf(), untouched).breakPackets([fault]);
    await createPacketControl(() => specOf({ runtime: "container" }), untouched).breakPackets([{
      ...fault,
      from: ["100.64.0.1/32"],
    }]);
  },
);
