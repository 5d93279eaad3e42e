import assert from "node:assert/strict";
import type { Pod, Toleration } from "../../api/gen/types.ts";
import { reconcileTaintEviction, type TaintEvictionView } from "./taint_eviction.ts";

const now = Date.UTC(2026, 0, 1, 12);
const unreachable = "node.kubernetes.io/unreachable";

function pod(...tolerations: Toleration[]): Pod {
  return {
    metadata: { name: "p", namespace: "d", generation: 2 },
    spec: { containers: [], nodeName: "n", tolerations },
  };
}

function tolerating(tolerationSeconds?: number): Toleration {
  return { operator: "Exists", effect: "NoExecute", ...tolerationSeconds !== undefined && { tolerationSeconds } };
}

function decide(pod: Pod, keys: readonly string[], more: Partial<TaintEvictionView> = {}) {
  const node = { spec: { taints: keys.map((key) => ({ key, effect: "NoExecute" })) } };
  return reconcileTaintEviction({ pod, node, remainingMs: undefined, podEvictionMs: 2_000, ...more }, now);
}

const kindsOf = ({ actions }: ReturnType<typeof decide>) => actions.map(({ kind }) => kind);

Deno.test("reconcileTaintEviction() waits for the first matching toleration, and for podEvictionMs on a lost node without one", () => {
  const stay = (...tolerations: Toleration[]) => decide(pod(...tolerations), [unreachable]).requeueAfterMs;
  assert.equal(stay(), 2_000);
  assert.equal(stay(tolerating(300), tolerating(1)), 300_000);
  assert.equal(stay(tolerating(1), tolerating()), 1_000);
  assert.deepEqual(decide(pod(tolerating(), tolerating(1)), [unreachable]), { actions: [], remainingMs: undefined });
});

Deno.test("reconcileTaintEviction() marks and deletes a pod at once for a taint that it does not tolerate, whatever its deadline", () => {
  const decision = decide(pod(), ["maintenance"], { remainingMs: 9_000 });
  assert.deepEqual(kindsOf(decision), ["patch", "delete"]);
  const conditions = [{
    type: "DisruptionTarget",
    status: "True",
    reason: "DeletionByTaintManager",
    observedGeneration: 2,
    message: "Taint manager: deleting due to NoExecute taint",
    lastTransitionTime: "2026-01-01T12:00:00Z",
  }];
  assert.partialDeepStrictEqual(decision.actions[0], { subresource: "status", patch: { status: { conditions } } });
});

Deno.test("reconcileTaintEviction() keeps a deadline when the taints change or the node goes, and cancels it without taints", () => {
  const patient = pod(tolerating(300));
  assert.equal(decide(patient, ["other"], { remainingMs: 700 }).requeueAfterMs, 700);
  assert.deepEqual(kindsOf(decide(patient, [], { remainingMs: 0, node: undefined })), ["patch", "delete"]);
  const cancelled = decide(patient, [], { remainingMs: 700 });
  assert.deepEqual(kindsOf(cancelled), ["announce"]);
  assert.equal(cancelled.remainingMs, undefined);
});

Deno.test("reconcileTaintEviction() evicts finished pods, and marks terminating ones once", () => {
  assert.deepEqual(kindsOf(decide({ ...pod(), status: { phase: "Succeeded" } }, ["x"])), ["patch", "delete"]);
  const terminating = { ...pod(), metadata: { deletionTimestamp: "2026-01-01T12:00:00Z" } };
  assert.deepEqual(kindsOf(decide(terminating, ["x"])), ["patch", "delete"]);
  const conditions = [{ type: "DisruptionTarget", status: "True", reason: "DeletionByTaintManager" }];
  assert.deepEqual(kindsOf(decide({ ...terminating, status: { conditions } }, ["x"])), []);
});
