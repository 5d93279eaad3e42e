import assert from "node:assert/strict";
import type { Node } from "../api/gen/types.ts";
import type { RestClient } from "../client/mod.ts";
import type { Clock } from "../platform/mod.ts";
import type { Decision } from "./core/action.ts";
import type { Informers } from "./informers.ts";
import type { ReconcileContext } from "./runner.ts";
import { taintEvictionController } from "./taint_eviction.ts";

const podEvictionMs = 2_000;

function nodeWith(ready: string, isTainted: boolean): Node {
  return {
    metadata: { name: "node" },
    spec: { taints: isTainted ? [{ key: "node.kubernetes.io/unreachable", effect: "NoExecute" }] : [] },
    status: { conditions: [{ type: "Ready", status: ready }] },
  };
}

/** Returns whether a pod is evicted at its deadline if the cache has one state of its Node and the API another. */
async function isEvicted(cached: Node, live: Node): Promise<boolean> {
  const pod = { metadata: { name: "pod", namespace: "default", uid: "1" }, spec: { nodeName: "node" } };
  let now = 0;
  let actions = 0;
  // The casts are safe, because `sync` uses only these members.
  const controller = taintEvictionController(
    { nodes: { get: () => cached }, pods: { get: () => pod } } as unknown as Informers,
    { get: async () => live } as unknown as RestClient,
    { podEvictionMs, periodMs: 250 },
    { monotonic: () => now } as Clock,
  );
  const execute = async (decision: Decision) => void (actions += decision.actions.length);
  for (now of [0, podEvictionMs]) await controller.sync("default/pod", { now, execute } as unknown as ReconcileContext);
  return actions > 0;
}

Deno.test("a pod is evicted from a lost node only if the API still has the taint that the cache has", async () => {
  for (const ready of ["True", "Unknown"]) {
    assert.equal(await isEvicted(nodeWith(ready, true), nodeWith(ready, true)), true, ready);
    assert.equal(await isEvicted(nodeWith(ready, true), nodeWith(ready, false)), false, ready);
  }
});
