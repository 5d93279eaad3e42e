import assert from "node:assert/strict";
import type { Node } from "../../../api/gen/types.ts";
import { diskLabel, machineAddressAnnotation, otherMachineLabel } from "../../../api/volume_binding.ts";
import { planMachines } from "./neighbours.ts";
import { imageServerOrigins, volumeServerOrigin } from "./node_origins.ts";

/** @param day of its creation @param address absent: a node of the first machine */
function node(name: string, number: number, day: number, address?: string, labels?: Record<string, string>): Node {
  const isJoined = address !== undefined;
  return {
    metadata: {
      name,
      creationTimestamp: `2026-01-0${day}T00:00:00Z`,
      annotations: isJoined ? { [machineAddressAnnotation]: address } : {},
      labels: labels ?? (isJoined ? { [diskLabel]: name, [otherMachineLabel]: "true" } : { [diskLabel]: "" }),
    },
    spec: { podCIDR: `10.64.${number}.0/24` },
    status: { conditions: [{ type: "Ready", status: "True" }] },
  };
}

const origin = (number: number) => `https://10.64.${number}.1:10250`;
const first = node("worker-1", 1, 1);
const b = node("b", 237, 2, "192.0.2.2");
const worker = node("w", 236, 3, "192.0.2.9");
const honest = [first, b, worker];

Deno.test("no volume request goes to a Node that claims another machine's pod CIDR, or poses as a node of the first machine", () => {
  const liars = [
    node("as-first-by-labels", 235, 4, "192.0.2.9", { [diskLabel]: "" }),
    node("as-first-with-a-workers-range", 236, 4),
    node("with-the-range-of-b", 237, 4, "192.0.2.9"),
    { ...node("outside", 234, 4, "192.0.2.9"), spec: { podCIDR: "192.0.2.0/24" } },
  ];
  const all = [...liars, ...honest];
  for (const liar of liars) {
    assert.throws(() => volumeServerOrigin(liar, all, "10.64"), /do not fit/, liar.metadata?.name);
  }
  assert.deepEqual(honest.map((each) => volumeServerOrigin(each, all, "10.64")), [1, 237, 236].map(origin));
});

Deno.test("a worker is never trusted as a control-plane source of images, whatever address or pod CIDR its Node claims", () => {
  const sources = { machine: "c", podPrefix: "10.64", controlPlanes: [{ name: "b", address: "192.0.2.2" }] };
  const all = [...honest, node("at-the-address-of-b", 235, 4, "192.0.2.2"), node("as-first", 236, 4)];
  assert.deepEqual(imageServerOrigins(all, "controlPlanes", sources), [1, 237].map(origin));
  assert.deepEqual(imageServerOrigins(all, "workers", sources), [236, 235].map(origin));
  assert.deepEqual(imageServerOrigins(honest, "controlPlanes", { ...sources, machine: "" }), [origin(237)]);
});

Deno.test("planMachines() routes a pod CIDR that two Nodes claim to the older Node", () => {
  const all = [...honest, node("x", 237, 4, "192.0.2.9"), node("y", 1, 4, "192.0.2.9")];
  const { neighbours } = planMachines(all, { podPrefix: "10.64", homeAddress: "192.0.2.1", joinedAs: null });
  assert.deepEqual(neighbours.map(({ node }) => node), ["b", "w"]);
});
