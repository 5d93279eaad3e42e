import assert from "node:assert/strict";
import type { Pod, PodDisruptionBudget, PodDisruptionBudgetSpec } from "../../api/gen/types.ts";
import { reconcileBudget } from "./disruption.ts";

const now = Date.parse("2026-01-01T00:10:00Z");
const owner = { apiVersion: "apps/v1", kind: "ReplicaSet", name: "rs", uid: "rs", controller: true };

function pod(name: string, ready = true): Pod {
  return {
    metadata: { name, ownerReferences: [owner] },
    status: { conditions: [{ type: "Ready", status: ready ? "True" : "False" }] },
  };
}

function run(
  spec: PodDisruptionBudgetSpec,
  pods: Pod[],
  status?: PodDisruptionBudget["status"],
  replicas = pods.length,
) {
  const budget: PodDisruptionBudget = {
    metadata: { name: "b", generation: 2 },
    spec,
    ...(status === undefined ? {} : { status }),
  };
  const decision = reconcileBudget({ budget, pods, scales: new Map([["rs", { by: "rs", replicas }]]) }, now);
  const [action] = decision.actions;
  const next = action?.kind === "updateStatus" ? (action.object as PodDisruptionBudget).status : undefined;
  return { next, requeueAfterMs: decision.requeueAfterMs };
}

function numbers(status: PodDisruptionBudget["status"]): (number | undefined)[] {
  return [status?.disruptionsAllowed, status?.currentHealthy, status?.desiredHealthy, status?.expectedPods];
}

Deno.test("reconcileBudget() computes disruptionsAllowed from minAvailable or maxUnavailable, as numbers or percentages", () => {
  const three = [pod("a"), pod("b"), pod("c", false)];
  assert.deepEqual(numbers(run({ minAvailable: 1 }, three).next), [1, 2, 1, 3]);
  assert.deepEqual(numbers(run({ minAvailable: "50%" }, three, undefined, 4).next), [0, 2, 2, 4]);
  assert.deepEqual(numbers(run({ maxUnavailable: 2 }, three).next), [1, 2, 1, 3]);
  assert.deepEqual(numbers(run({ maxUnavailable: "34%" }, three).next), [1, 2, 1, 3]);
  assert.deepEqual(numbers(run({ minAvailable: 0 }, []).next), [0, 0, 0, 0]);
  assert.deepEqual(numbers(run({}, three).next), [0, 2, 0, 0], "a budget that says nothing lets nothing go");
  const { next } = run({ minAvailable: 3 }, three);
  assert.equal(next?.conditions?.[0]?.reason, "InsufficientPods");
  assert.equal(next?.observedGeneration, 2);
});

Deno.test("reconcileBudget() counts an evicted pod as disrupted until it is deleted or two minutes have passed", () => {
  const pods = [pod("a"), pod("b")];
  const at = (seconds: number) => ({ a: new Date(now - seconds * 1000).toISOString().replace(".000", "") });
  const settled = { disruptionsAllowed: 0, currentHealthy: 0, desiredHealthy: 0, expectedPods: 0 };
  const fresh = run({ minAvailable: 1 }, pods, { ...settled, disruptedPods: at(10) });
  assert.deepEqual(numbers(fresh.next), [0, 1, 1, 2]);
  assert.deepEqual(Object.keys(fresh.next?.disruptedPods ?? {}), ["a"]);
  assert.equal(fresh.requeueAfterMs, 110_001);
  const stale = run({ minAvailable: 1 }, pods, { ...settled, disruptedPods: at(121) });
  assert.deepEqual(numbers(stale.next), [1, 2, 1, 2]);
  assert.equal(stale.next?.disruptedPods, undefined);
  assert.equal(run({ minAvailable: 1 }, pods, stale.next).next, undefined, "nothing is left to say");
});

Deno.test("reconcileBudget() allows no disruption when it cannot determine the expected pod count", () => {
  const budget: PodDisruptionBudget = { metadata: { name: "b" }, spec: { maxUnavailable: 1 } };
  const [action] = reconcileBudget({ budget, pods: [pod("a")], scales: new Map() }, now).actions;
  assert.ok(action?.kind === "updateStatus");
  const { status } = action.object as PodDisruptionBudget;
  assert.equal(status?.disruptionsAllowed, 0);
  assert.equal(status?.conditions?.[0]?.message, 'found no controllers for pod "a"');
  const problem = "jobs.batch does not implement the scale subresource";
  const [said] = reconcileBudget({ budget, pods: [pod("a")], scales: new Map([["rs", { problem }]]) }, now).actions;
  assert.ok(said?.kind === "updateStatus");
  assert.equal((said.object as PodDisruptionBudget).status?.conditions?.[0]?.message, problem);
});

Deno.test("the PDB controller records Events for missing, unmanaged or uncountable pods, and for evicted pods never deleted", () => {
  function told(spec: PodDisruptionBudgetSpec, pods: Pod[], status?: PodDisruptionBudget["status"]): string {
    const budget = { metadata: { name: "b", namespace: "d" }, spec, ...(status && { status }) };
    return reconcileBudget({ budget, pods, scales: new Map() }, now).actions
      .flatMap((each) => each.kind === "announce" ? `${each.event.reason}: ${each.event.message}` : []).join();
  }
  const bare = { metadata: { name: "a" } };
  assert.equal(told({ minAvailable: 1 }, []), "NoPods: No matching pods found");
  assert.equal(told({ minAvailable: 1 }, [bare]), "");
  const selector = { matchLabels: { app: "web" } };
  assert.match(told({ maxUnavailable: 1, selector }, [bare]), /^UnmanagedPods: .*map\[string\]string\{app: web,\}/);
  assert.match(told({ maxUnavailable: 1 }, [pod("a")]), /^CalculateExpectedPodCountFailed: .*found no controllers/);
  const counts = { disruptionsAllowed: 0, currentHealthy: 0, desiredHealthy: 0, expectedPods: 0 };
  const evicted = { ...counts, disruptedPods: { a: "2026-01-01T00:00:00Z" } };
  assert.match(told({ minAvailable: 1 }, [bare], evicted), /^NotDeleted: Pod was expected by PDB d\/b /);
});
