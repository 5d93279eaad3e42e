import assert from "node:assert/strict";
import { defaultCluster } from "../engine/file/read.ts";
import type { PodRow } from "../engine/recording/rows.ts";
import { lossSignatures } from "./equivalence.ts";
import type { Loss } from "./losses.ts";

function pod(node: string, isTerminating = false): PodRow {
  const labels = { app: "web" };
  return { namespace: "default", name: node, labels, node, zone: "", isReady: true, isTerminating, unschedulable: "" };
}

Deno.test("two losses are equivalent only if they take pods in the same state, and the same leaders", async () => {
  const plain = await defaultCluster();
  const signatureOf = lossSignatures({
    cluster: { ...plain, request: { ...plain.request, zones: 3 } },
    pods: [pod("worker-1"), pod("worker-2"), pod("worker-3", true)],
    leaders: ["store-0", "scheduler-0", "controller-manager-0"],
  });
  const areEquivalent = (kind: Loss["kind"], ...places: string[]) =>
    new Set(places.map((place) => signatureOf({ name: "", kind, place, isInRollout: true }))).size === 1;
  assert.ok(areEquivalent("node", "worker-1", "worker-2"));
  assert.ok(!areEquivalent("node", "worker-2", "worker-3"));
  assert.ok(areEquivalent("control-plane", "control-plane-1", "control-plane-2"));
  assert.ok(!areEquivalent("control-plane", "control-plane-0", "control-plane-1"));
  assert.ok(!areEquivalent("zone", "zone-a", "zone-b"));
});
