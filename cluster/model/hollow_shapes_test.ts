import assert from "node:assert/strict";
import { commonHollowShape, effectiveHollowShapes, hollowShapesOf, withHollowNodes } from "./hollow_shapes.ts";
import { optionsOfWorker } from "./worker_options.ts";

const gpus = { cpuMillis: 96_000, resources: { "nvidia.com/gpu": "8" }, zone: "east" };

Deno.test("simulated nodes take their resources from the --node-* flags, overridden by their node group's settings", () => {
  const common = optionsOfWorker({ nodeCpus: 4_000, nodePods: 20, nodeResources: ["a.io/b=2"], evictionHard: "x" }, 0);
  const hollowShapes = hollowShapesOf(common, [gpus, gpus, {}]);
  assert.deepEqual(hollowShapes?.groups.map(({ count }) => count), [2, 1]);
  const large = { ...gpus, maxPods: 20 };
  const plain = { cpuMillis: 4_000, maxPods: 20, resources: { "a.io/b": "2" } };
  assert.deepEqual(effectiveHollowShapes({ hollowNodes: 4, hollowShapes }), [large, large, plain, plain]);
  assert.equal(hollowShapesOf({ evictionHard: "x" }, [{}, {}]), undefined);
});

Deno.test("withHollowNodes() applies resource sizes only to newly added simulated nodes, and drops those of removed ones", () => {
  const grown = withHollowNodes({ hollowNodes: 1 }, 3, gpus);
  assert.deepEqual(effectiveHollowShapes(grown), [{}, gpus, gpus]);
  const regrown = (least: number) => withHollowNodes({ ...grown, ...withHollowNodes(grown, least) }, 3);
  assert.deepEqual(effectiveHollowShapes(regrown(2)), [{}, gpus, {}]);
  assert.deepEqual(effectiveHollowShapes(regrown(1)), [{}, {}, {}]);
});

Deno.test("simulated nodes in a cluster.json from an earlier release (7c1ec835) do not inherit the workers' CPU size", () => {
  const stored = { hollowNodes: 2, nodeCpus: 500 };
  assert.deepEqual(effectiveHollowShapes(stored), [{}, {}]);
});

Deno.test("--node-cpus and --node-memory size simulated nodes only in a cluster without workers", () => {
  const flags = { nodeCpus: 1_000, nodeMemory: 2 ** 30, nodePods: 20 };
  assert.deepEqual(commonHollowShape(flags, true), { maxPods: 20 });
  assert.deepEqual(commonHollowShape(flags, false), { cpuMillis: 1_000, memoryBytes: 2 ** 30, maxPods: 20 });
});
