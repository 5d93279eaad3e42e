import assert from "node:assert/strict";
import type { Node, Taint } from "../../api/gen/types.ts";
import { node } from "../../tests/kit/objects.ts";
import { generatedNodes, isControlPlane, numberedName, poolOf, takeNodes, zoneOf } from "./nodes.ts";

function marked(labels: Record<string, string>, ...taints: Omit<Taint, "effect">[]): Node {
  const spec = { taints: taints.map((each) => ({ ...each, effect: "NoSchedule" })) };
  return { ...node("n", { spec }), metadata: { name: "n", labels } };
}

Deno.test("isControlPlane() accepts either role, as a label or as a taint", () => {
  for (const role of ["control-plane", "master", "worker"]) {
    const key = `node-role.kubernetes.io/${role}`;
    const found = [marked({ [key]: "" }), marked({}, { key: "gpu" }, { key })].map(isControlPlane);
    assert.deepEqual(found, [role !== "worker", role !== "worker"]);
  }
});

Deno.test("poolOf() prefers a provider's label, then a user's, and then describes the node", () => {
  const cases: [Node, string][] = [
    [marked({ agentpool: "user", "karpenter.sh/nodepool": "provider" }), "provider"],
    [marked({ pool: "second", agentpool: "first" }), "first"],
    [marked({ pool: "", team: "a" }), "8cpu-32gi"],
    [marked({ "node-role.kubernetes.io/db": "", "node.kubernetes.io/instance-type": "m5" }), "db-m5"],
    [marked({}, { key: "for", value: "ci" }, { key: "nvidia.com/gpu" }), "ci-gpu-8cpu-32gi"],
    [marked({}, { key: "node.kubernetes.io/unreachable" }), "8cpu-32gi"],
  ];
  for (const [each, pool] of cases) assert.equal(poolOf(each), pool);
});

Deno.test("generatedNodes() numbers its nodes from 1, and deals them to the zones in turn", () => {
  assert.deepEqual(generatedNodes(3, {}, 2).map((each) => `${each.metadata?.name} ${zoneOf(each)}`), [
    "node-00001 zone-a",
    "node-00002 zone-b",
    "node-00003 zone-a",
  ]);
  assert.equal(zoneOf(generatedNodes(1)[0] ?? {}), "");
  assert.equal(numberedName("a".repeat(80), 1).length, 63);
});

Deno.test("takeNodes() gives every zone a node before it follows the zones' sizes", () => {
  const listed = [..."aaaaaabbc"].map((zone, i) => node(`n${i}`, { zone }));
  const zonesOf = (count: number) => takeNodes(listed, count).map(({ node }) => zoneOf(node)).join("");
  assert.deepEqual([1, 3, 5, 9].map(zonesOf), ["a", "abc", "aaabc", "aaaaaabbc"]);
});

Deno.test("takeNodes() takes a small pool in some zone, and numbers the copies by their position", () => {
  const listed = [..."ab"].flatMap((zone) => ["cpu", "gpu"].map((pool) => node(`${zone}-${pool}`, { zone, pool })));
  const added = takeNodes(listed, 6).map(({ node, model }) => `${node.metadata?.name} ${model}`).slice(3);
  assert.deepEqual(added, ["b-gpu b-gpu", "a-cpu-00005 a-cpu", "b-gpu-00006 b-gpu"]);
});
