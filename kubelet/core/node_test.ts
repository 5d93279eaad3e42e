import assert from "node:assert/strict";
import { emptyStatusInput, type NodeDescription, nodeStatus, nodeStatusDiffers } from "./node.ts";

const node: NodeDescription = {
  name: "node",
  address: "10.1.0.1",
  port: 1,
  labels: {},
  podCidr: "",
  capacity: { cpu: "4", "example.com/own": "2" },
  allocatable: { cpu: "3", "example.com/own": "1" },
  info: { bootID: "boot" } as NodeDescription["info"],
};

Deno.test("a node keeps only the extended resources that others added", () => {
  const added = { "example.com/added": "7" };
  const capacity = { ...added, cpu: "9", "hugepages-2Mi": "2Mi", "example.com/own": "9" };
  const status = nodeStatus(node, { capacity }, emptyStatusInput, 0);
  assert.deepEqual(status.capacity, { ...node.capacity, ...added });
  assert.deepEqual(status.allocatable, { ...node.allocatable, ...added });
});

Deno.test("pressure, shutdown and images change a node's status, but a heartbeat does not", () => {
  const before = nodeStatus(node, undefined, emptyStatusInput, 0);
  const changes = [{}, { pressures: ["DiskPressure" as const] }, { isShuttingDown: true }, {
    images: [{ names: ["i"] }],
  }];
  const statuses = changes.map((change) => nodeStatus(node, before, { ...emptyStatusInput, ...change }, 9_000));
  assert.deepEqual(statuses.map((status) => nodeStatusDiffers(before, status)), [false, true, true, true]);
});
