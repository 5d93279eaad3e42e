import assert from "node:assert/strict";
import { maxPodsLimit } from "../../../cluster/model/mod.ts";
import { deployment } from "../../../tests/kit/objects.ts";
import { simulatedNodeSize } from "../limits.ts";
import { requestOf } from "../testing.ts";
import { withNodeSizes } from "./node_sizes.ts";

const request = await requestOf();

function workload(replicas: number, limits: object = {}): object {
  return deployment("web", { containers: [{ name: "c", resources: { limits } }] }, { replicas });
}

Deno.test("withNodeSizes() has room for the DaemonSets, and for twice a node's share or the largest pod", () => {
  const daemon = { ...workload(1, { cpu: "1" }), kind: "DaemonSet" };
  const cpusFor = (replicas: number) =>
    withNodeSizes(request, [daemon, workload(replicas, { cpu: "50" })], 2).request.nodeCpus;
  assert.deepEqual([0, 1, 4].map(cpusFor), [undefined, 101_000, 201_000]);
});

Deno.test("withNodeSizes() grows each resource, unless its size is given or just suffices", () => {
  const large = [workload(200, { cpu: "1", memory: "1Gi", "a.example/gpu": "1", "ephemeral-storage": "1Mi" })];
  const sizes = { nodeCpus: 200_000, nodeMemory: 200 * 2 ** 30, nodePods: 200, nodeResources: ["a.example/gpu=200"] };
  assert.deepEqual(withNodeSizes(request, large, 2).request, { ...request, ...sizes });
  assert.deepEqual(withNodeSizes({ ...request, ...sizes }, large, 1).assumptions, []);
  const half = { cpu: `${simulatedNodeSize.cpuMillis / 2}m`, memory: `${simulatedNodeSize.memoryBytes / 2}` };
  assert.deepEqual(withNodeSizes(request, [workload(1, half), workload(109)], 2).assumptions, []);
});

Deno.test("withNodeSizes() refuses more replicas than the largest nodes hold", () => {
  assert.equal(withNodeSizes(request, [workload(2 * maxPodsLimit)], 2).request.nodePods, maxPodsLimit);
  assert.throws(() => withNodeSizes(request, [workload(2 * maxPodsLimit + 1)], 2), /deployment\/web cannot start/);
});

Deno.test("withNodeSizes() adds no resource that is not needed, and leaves a cluster without workers alone", () => {
  const addedFor = (limits: object) => withNodeSizes(request, [workload(1, limits)], 2).request.nodeResources;
  assert.equal(addedFor({ "a.example/gpu": "0", "ephemeral-storage": "512Mi" }), undefined);
  assert.deepEqual(addedFor({ "ephemeral-storage": "1Gi" }), [`ephemeral-storage=${2 ** 31}`]);
  assert.deepEqual(withNodeSizes({ ...request, workers: 0 }, [workload(200)], 2).assumptions, []);
});
