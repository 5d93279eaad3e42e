import assert from "node:assert/strict";
import type { Node, Taint } from "../api/gen/types.ts";
import type { RestClient } from "../client/mod.ts";
import type { Clock } from "../platform/mod.ts";
import type { Decision } from "./core/action.ts";
import type { Informers } from "./informers.ts";
import type { ReconcileContext } from "./runner.ts";
import { taintEvictionController } from "./taint_eviction.ts";

const podEvictionMs = 2_000;
const periodMs = 250;
const unreachable = "node.kubernetes.io/unreachable";
/** The pod tolerates this taint forever. */
const dedicated = "example.com/dedicated";

/** The node monitor dates its taints, and `kubectl taint` does not. */
const lost: Taint = { key: unreachable, effect: "NoExecute", timeAdded: "2027-01-01T00:00:00Z" };
const usersTaint = (key: string): Taint => ({ key, effect: "NoExecute" });

function nodeWith(ready: string, ...taints: Taint[]): Node {
  return {
    metadata: { name: "node" },
    spec: { taints },
    status: { conditions: [{ type: "Ready", status: ready }] },
  };
}

/**
 * Returns whether a pod is evicted if the cache has one state of its Node and the API another.
 * @param lives the API's state at the pod's deadline, and in each period of the node monitor after that
 */
async function isEvicted(cached: Node, ...lives: Node[]): Promise<boolean> {
  const spec = { nodeName: "node", tolerations: [{ key: dedicated, operator: "Exists" }] };
  const pod = { metadata: { name: "pod", namespace: "default", uid: "1" }, spec };
  let now = 0;
  let actions = 0;
  // The casts are safe, because `sync` uses only these members.
  const controller = taintEvictionController(
    { nodes: { get: () => cached }, pods: { get: () => pod } } as unknown as Informers,
    { get: async () => lives[(now - podEvictionMs) / periodMs] } as unknown as RestClient,
    { podEvictionMs, periodMs },
    { monotonic: () => now } as Clock,
  );
  const execute = async (decision: Decision) => void (actions += decision.actions.length);
  for (now of [0, ...lives.map((_, i) => podEvictionMs + i * periodMs)]) {
    await controller.sync("default/pod", { now, execute } as unknown as ReconcileContext);
  }
  return actions > 0;
}

Deno.test("a pod is evicted from a lost node only if the API still has the taint that the cache has", async () => {
  for (const others of [[], [usersTaint(dedicated)]]) {
    for (const ready of ["False", "Unknown"]) {
      const cached = nodeWith(ready, lost, ...others);
      assert.equal(await isEvicted(cached, cached), true, ready);
      assert.equal(await isEvicted(cached, nodeWith(ready, ...others)), false, ready);
    }
  }
});

Deno.test("a pod is not evicted from a node that is Ready again, however recently the cache has seen that", async () => {
  for (const cached of ["True", "Unknown"]) {
    assert.equal(await isEvicted(nodeWith(cached, lost), nodeWith("True", lost)), false, cached);
  }
});

Deno.test("a pod is evicted for a user's taint that the cache has, as in Kubernetes", async () => {
  for (const key of ["example.com/broken", unreachable]) {
    assert.equal(await isEvicted(nodeWith("True", usersTaint(key)), nodeWith("True")), true, key);
  }
});

Deno.test("a pod that was spared is evicted within a period if its node is lost again", async () => {
  const returned = nodeWith("True", lost);
  const lostAgain = nodeWith("Unknown", lost);
  assert.equal(await isEvicted(returned, returned, returned), false);
  assert.equal(await isEvicted(returned, returned, lostAgain), true);
});
