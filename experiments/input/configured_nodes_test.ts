import assert from "node:assert/strict";
import { nodesOf } from "./configured_nodes.ts";
import { requestOf } from "./testing.ts";

Deno.test("nodesOf() numbers each type of node from 1, and subtracts what a node reserves", async () => {
  const options = { cpuMillis: 2_000, memoryBytes: 900, reservedCpuMillis: 500, reservedMemoryBytes: 100 };
  const nodes = nodesOf(
    await requestOf({ hollowNodes: 1, nodes: [{ isHollow: false, labels: {}, taints: [], options }] }),
  );
  assert.deepEqual(nodes.map(({ metadata }) => metadata?.name), ["worker-1", "worker-2", "hollow-1"]);
  assert.deepEqual(nodes[0]?.status?.allocatable, { cpu: "1500m", memory: "800", pods: "110" });
});
