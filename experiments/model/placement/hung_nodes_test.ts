import assert from "node:assert/strict";
import { must } from "../../../base/assert.ts";
import { apart, node } from "../../../tests/kit/objects.ts";
import { zoneLabel } from "../../objects/shapes.ts";
import { app, type AppShape, fixture } from "../../survey/testing.ts";
import { dependsOnDeletion, hangNodes, unreachableKey } from "./hung_nodes.ts";

Deno.test("hangNodes() moves only the pods that can be replaced while they are terminating", async () => {
  const fate = async (shape: AppShape) => {
    const { simulation } = (await fixture([node("n0"), node("n1"), app({ on: ["n0"], ...shape })])).model;
    const pod = must(simulation.pods[0], "it has one");
    hangNodes(simulation, new Set(["n0"]), (pods) => [...pods]);
    await simulation.settle();
    assert.equal(simulation.isReady(pod), pod.node === "n1");
    return [pod.node, dependsOnDeletion(pod)];
  };
  const tolerating = (tolerationSeconds: number) => ({
    pod: { tolerations: [{ key: unreachableKey, operator: "Exists", effect: "NoExecute", tolerationSeconds }] },
  });
  assert.deepEqual(await fate(tolerating(360)), ["n1", false]);
  assert.deepEqual(await fate(tolerating(361)), ["n0", true]);
  assert.deepEqual(await fate({ kind: "StatefulSet" }), ["n0", true]);
  assert.deepEqual(await fate({ kind: "DaemonSet" }), ["n0", false]);
  assert.deepEqual(await fate({ pod: apart("web", zoneLabel) }), [null, true]);
});
