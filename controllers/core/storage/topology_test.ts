import assert from "node:assert/strict";
import { distinctTopologies, nodeAffinityFor, topologiesByNode } from "./topology.ts";

Deno.test("a node has a topology only if it has the driver and a label for each of the driver's keys", () => {
  const node = { metadata: { labels: { zone: "a", rack: "", os: "linux" } } };
  const topologies = (name: string, topologyKeys: string[]) => {
    const csiNode = { metadata: { name: "n" }, spec: { drivers: [{ name, nodeID: "n", topologyKeys }] } };
    return Object.fromEntries(topologiesByNode("d", [csiNode], () => node));
  };
  assert.deepEqual(topologies("d", ["zone", "rack"]), { n: { zone: "a", rack: "" } });
  assert.deepEqual(topologies("d", ["zone", "region"]), {});
  assert.deepEqual(topologies("d", []), {});
  assert.deepEqual(topologies("other", ["zone"]), {});
});

Deno.test("each distinct, non-empty topology becomes one node affinity term, in sorted order", () => {
  const places = distinctTopologies([{ zone: "b" }, {}, { zone: "a" }, { zone: "b" }]);
  const nodeSelectorTerms = ["a", "b"].map((zone) => ({
    matchExpressions: [{ key: "zone", operator: "In", values: [zone] }],
  }));
  assert.deepEqual(nodeAffinityFor(places), { nodeAffinity: { required: { nodeSelectorTerms } } });
  assert.deepEqual(nodeAffinityFor([{}]), {});
});
