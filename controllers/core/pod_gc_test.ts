import assert from "node:assert/strict";
import type { Node, Pod } from "../../api/gen/types.ts";
import { outOfServiceTaint } from "./node_lifecycle.ts";
import { garbageCollectPods } from "./pod_gc.ts";

function node(name: string, ready: string, ...keys: string[]): Node {
  const taints = keys.map((key) => ({ key, effect: "NoExecute" }));
  return { metadata: { name }, spec: { taints }, status: { conditions: [{ type: "Ready", status: ready }] } };
}

const nodes = [
  node("ready", "True", outOfServiceTaint),
  node("unready", "Unknown", "other"),
  node("out-of-service", "Unknown", "other", outOfServiceTaint),
];

function deletedAmong(pods: readonly Pod[], threshold: number): (string | undefined)[] {
  return garbageCollectPods({ nodes, pods, absentNodes: new Set(["absent"]), threshold }, 0).actions
    .flatMap((action) => action.kind === "delete" ? action.objects : []).map(({ metadata }) => metadata?.name).sort();
}

Deno.test("a pod is collected if its node is absent, or if it terminates and no kubelet will remove it", () => {
  const podsWith = (metadata: Pod["metadata"]): Pod[] =>
    ["", "absent", "ready", "unready", "out-of-service"]
      .map((nodeName) => ({
        metadata: { name: nodeName || "unbound", ...metadata },
        spec: { nodeName, containers: [] },
      }));
  assert.deepEqual(deletedAmong(podsWith({}), 0), ["absent"]);
  const terminating = podsWith({ deletionTimestamp: "2026-01-01T00:00:00Z" });
  assert.deepEqual(deletedAmong(terminating, 0), ["absent", "out-of-service", "unbound"]);
});

Deno.test("finished pods beyond the threshold are collected, evicted ones first and then the oldest", () => {
  const pods = ["old", "Evicted", "new"].map((name, i): Pod => ({
    metadata: { name, creationTimestamp: `2026-01-01T00:00:0${i}Z` },
    status: { phase: "Failed", reason: name },
  }));
  assert.deepEqual([4, 3, 2, 1].map((threshold) => deletedAmong(pods, threshold)), [[], [], ["Evicted"], [
    "Evicted",
    "old",
  ]]);
});
