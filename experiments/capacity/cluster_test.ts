import assert from "node:assert/strict";
import { clusterOf } from "./cluster.ts";

Deno.test("generated nodes take --namespace only with --add, and a search begins with one in each zone", async () => {
  await assert.rejects(clusterOf(null, { nodes: 2, namespace: "a", fewestNodes: true }), /is for manifests/);
  assert.deepEqual((await clusterOf(null, { nodes: 2, namespace: "a", add: ["a.yaml"] })).objects.length, 2);
  assert.deepEqual(
    (await clusterOf(null, { fewestNodes: true, nodeShape: { cpu: 1_000 }, zones: 3 })).objects.length,
    3,
  );
  await assert.rejects(clusterOf(null, { fewestNodes: true }), /needs a cluster/);
});
