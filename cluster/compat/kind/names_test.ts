import assert from "node:assert/strict";
import { clusterPaths, isClusterName } from "../../directory/mod.ts";
import { withKindWorkerNames } from "../../model/mod.ts";
import { confinedTest, ScratchHome, specOf, specText } from "../../testing.ts";
import { controlPlaneRole } from "../config/mod.ts";
import { checkKindName, isHalfDeleted, nodeNamesOf, requireKindCluster, sauropodClusterName } from "./names.ts";

Deno.test("a kind cluster's name has up to 48 characters, and maps to a valid name of its own", () => {
  const names = ["a.b", "a-b", "x".repeat(47), "x".repeat(48)].map(checkKindName).map(sauropodClusterName);
  assert.equal(new Set(names.filter(isClusterName)).size, 4);
  for (const name of ["x".repeat(49), "A", "a..b", ""]) assert.throws(() => checkKindName(name), /not a valid/);
});

Deno.test("a kind cluster's nodes are counted by role, and an added worker gets the first free name", () => {
  const worker = { isHollow: false, labels: {}, taints: [] };
  const workerNames = nodeNamesOf("k", [{ ...worker, labels: { [controlPlaneRole]: "" } }, worker, {
    ...worker,
    isHollow: true,
  }, worker]);
  assert.deepEqual(workerNames, ["k-control-plane", "k-worker", "k-worker2"]);
  assert.deepEqual(withKindWorkerNames(specOf({ kindName: "k", workerNames }), [2, 5]).workerNames, [
    ...workerNames,
    "worker-4",
    "k-worker3",
  ]);
  assert.deepEqual(withKindWorkerNames(specOf(), [2]), specOf());
});

confinedTest("kind sees only the clusters that it has created", async () => {
  using _home = new ScratchHome({
    "kind-a/cluster.json": specText("kind-a"),
    "kind-b/cluster.json": specText("kind-b", { kindName: "b" }),
    [`kind-c/${clusterPaths.removedSpec}`]: specText("kind-c", { kindName: "c" }),
  });
  assert.equal((await requireKindCluster("b")).name, "kind-b");
  await assert.rejects(requireKindCluster("a"), /no nodes found/);
  assert.deepEqual([await isHalfDeleted("b"), await isHalfDeleted("c")], [false, true]);
});
