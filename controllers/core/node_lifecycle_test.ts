import assert from "node:assert/strict";
import type { Node, Pod, Taint, Toleration } from "../../api/gen/types.ts";
import { markPodsNotReady, type NodeView, reconcileNode } from "./node_lifecycle.ts";
import { garbageCollectPods } from "./pod_gc.ts";

const now = Date.UTC(2026, 0, 1, 12);
const graceMs = 4000;
const unreachable = "node.kubernetes.io/unreachable";

function node(ready: string | undefined, taints: Taint[] = [], more: Partial<Node["spec"]> = {}): Node {
  const conditions = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"].map((type) => ({
    type,
    status: type === "Ready" ? ready ?? "" : ready === "Unknown" ? "Unknown" : "False",
    lastHeartbeatTime: "2026-01-01T11:00:00Z",
    lastTransitionTime: "2026-01-01T11:00:00Z",
  }));
  return {
    metadata: { name: "n", uid: "n", creationTimestamp: "2026-01-01T10:00:00Z" },
    spec: { ...(taints.length === 0 ? {} : { taints }), ...more },
    status: ready === undefined ? {} : { conditions },
  };
}

function pod(name: string, tolerations: Toleration[] = [], status: Pod["status"] = {}): Pod {
  return {
    metadata: { name, namespace: "d", uid: name, generation: 2 },
    spec: { containers: [], nodeName: "n", tolerations },
    status,
  };
}

function reconcile(view: Partial<NodeView> & Pick<NodeView, "node">) {
  return reconcileNode(
    { silentForMs: 0, evictionHeld: false, taintingHeld: false, ...view },
    graceMs,
    now,
  );
}

const bothTaints: Taint[] = [{ key: unreachable, effect: "NoSchedule" }, { key: unreachable, effect: "NoExecute" }];
const taintText = ({ key, value = "", effect }: Taint) => `${key}=${value}:${effect}`;

function deleted(actions: ReturnType<typeof reconcile>["actions"]): string[] {
  return actions.flatMap((action) =>
    action.kind === "delete" ? action.objects.map((each) => each.metadata?.name ?? "") : []
  );
}

Deno.test("reconcileNode() does not change a node within its grace period, and requeues for the period's end", () => {
  assert.deepEqual(reconcile({ node: node("True"), silentForMs: 1500 }), { actions: [], requeueAfterMs: 2501 });
});

Deno.test("reconcileNode() turns every heartbeat condition of a silent node Unknown, and keeps the last heartbeat", () => {
  const { actions } = reconcile({ node: node("True"), silentForMs: 4000 });
  assert.deepEqual(actions.map((action) => action.kind), ["updateStatus", "announce"]);
  assert.ok(actions[0]?.kind === "updateStatus");
  const { status } = actions[0].object as Node;
  assert.deepEqual(status?.conditions?.map((each) => each.status), ["Unknown", "Unknown", "Unknown", "Unknown"]);
  assert.deepEqual(status?.conditions?.[0], {
    type: "Ready",
    status: "Unknown",
    reason: "NodeStatusUnknown",
    message: "Kubelet stopped posting node status.",
    lastHeartbeatTime: "2026-01-01T11:00:00Z",
    lastTransitionTime: "2026-01-01T12:00:00Z",
  });
});

Deno.test("reconcileNode() reports that the kubelet never posted status for a node without conditions", () => {
  const { actions } = reconcile({ node: node(undefined), silentForMs: 5000 });
  assert.ok(actions[0]?.kind === "updateStatus");
  const [ready] = (actions[0].object as Node).status?.conditions ?? [];
  assert.deepEqual([ready?.reason, ready?.message], ["NodeStatusNeverUpdated", "Kubelet never posted node status."]);
});

Deno.test("reconcileNode() warns once about a Node that no kubelet has ever reported on, and about no other", () => {
  function warningsOf(view: Parameters<typeof reconcile>[0]): string[] {
    return reconcile({ silentForMs: graceMs, ...view }).actions.flatMap((action) =>
      action.kind === "announce" && action.event.type === "Warning" ? action.event.message : []
    );
  }
  const withoutHeartbeat = { ...node(undefined), status: { conditions: [{ type: "Ready", status: "True" }] } };
  const copiedFromDump = { ...node("True"), metadata: { name: "n", creationTimestamp: "2026-01-01T11:30:00Z" } };
  for (const applied of [node(undefined), withoutHeartbeat, copiedFromDump]) {
    assert.match(warningsOf({ node: applied }).join(), /^Node n has no kubelet.*Pending.*sauropod node add --hollow$/);
    assert.deepEqual(warningsOf({ node: applied, silentForMs: graceMs - 1 }), []);
    assert.deepEqual(warningsOf({ node: applied, hasLease: true }), []);
    const [update] = reconcile({ node: applied, silentForMs: graceMs }).actions;
    assert.ok(update?.kind === "updateStatus");
    assert.deepEqual(warningsOf({ node: update.object as Node }), []);
  }
  assert.deepEqual(warningsOf({ node: node("True") }), []);
});

Deno.test("reconcileNode() taints a node by its conditions, keeps other taints, and removes its own on recovery", () => {
  const foreign: Taint = { key: "gpu", effect: "NoSchedule", value: "yes" };
  const patchOf = (decision: ReturnType<typeof reconcile>) => {
    const [action] = decision.actions;
    assert.ok(action?.kind === "patch");
    const { taints } = action.patch["spec"] as { taints: Taint[] | null };
    return taints?.map(taintText) ?? null;
  };
  const silent = { silentForMs: 5000 };
  assert.deepEqual(patchOf(reconcile({ node: node("Unknown", [foreign]), ...silent })), [
    "gpu=yes:NoSchedule",
    `${unreachable}=:NoSchedule`,
    `${unreachable}=:NoExecute`,
  ]);
  assert.deepEqual(patchOf(reconcile({ node: node("False") })), [
    "node.kubernetes.io/not-ready=:NoSchedule",
    "node.kubernetes.io/not-ready=:NoExecute",
  ]);
  assert.deepEqual(patchOf(reconcile({ node: node("True", [foreign, ...bothTaints]) })), ["gpu=yes:NoSchedule"]);
  assert.deepEqual(patchOf(reconcile({ node: node("True", bothTaints) })), null);
  assert.deepEqual(patchOf(reconcile({ node: node("True", [], { unschedulable: true }) })), [
    "node.kubernetes.io/unschedulable=:NoSchedule",
  ]);
  for (const held of [{ evictionHeld: true }, { taintingHeld: true }]) {
    assert.deepEqual(patchOf(reconcile({ node: node("Unknown"), ...silent, ...held })), [`${unreachable}=:NoSchedule`]);
  }
});

Deno.test("reconcileNode() removes its own NoExecute taint when every node is down, but keeps an administrator's", () => {
  const view = { silentForMs: 9000, evictionHeld: true };
  const closed = bothTaints.slice(0, 1);
  assert.partialDeepStrictEqual(reconcile({ ...view, node: node("Unknown", bothTaints) }).actions, [{
    kind: "patch",
    patch: { spec: { taints: closed } },
  }]);
  const declared = node("Unknown", [...closed, { key: "node.kubernetes.io/disk-pressure", effect: "NoExecute" }]);
  assert.deepEqual(reconcile({ ...view, node: declared }).actions, []);
});

Deno.test("reconcileNode() swaps the unreachable taint for not-ready without waiting for the zone's rate limit again", () => {
  const { actions } = reconcile({ node: node("False", bothTaints), taintingHeld: true });
  const taints = [{ key: "node.kubernetes.io/not-ready", effect: "NoExecute" }];
  assert.partialDeepStrictEqual(actions, [{ patch: { spec: { taints } } }]);
});

Deno.test("markPodsNotReady() marks the ready pods of an unreachable node not ready, once", () => {
  const ready = pod("ready", [{ operator: "Exists" }], { conditions: [{ type: "Ready", status: "True" }] });
  const actions = markPodsNotReady(node("Unknown", bothTaints), [ready, pod("unready", [{ operator: "Exists" }])], now);
  assert.equal(actions.length, 1);
  assert.ok(actions[0]?.kind === "patch" && actions[0].subresource === "status");
  assert.deepEqual(actions[0].patch, {
    status: { conditions: [{ type: "Ready", status: "False", lastTransitionTime: "2026-01-01T12:00:00Z" }] },
  });
});

Deno.test("garbageCollectPods() removes pods of absent and out-of-service nodes, unassigned deleted ones, and old finished ones", () => {
  const terminating = (each: Pod): Pod => ({ ...each, metadata: { ...each.metadata, deletionTimestamp: "x" } });
  const on = (name: string, nodeName: string, phase = "Running"): Pod => ({
    metadata: { name, uid: name, generation: 2, creationTimestamp: `2026-01-01T00:00:0${name.length}Z` },
    spec: { containers: [], nodeName },
    status: { phase },
  });
  const out = node("Unknown", [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" }]);
  const { actions } = garbageCollectPods({
    nodes: [out],
    absentNodes: new Set(["gone"]),
    threshold: 1,
    pods: [
      on("lost", "gone"),
      on("kept", "n"),
      terminating(on("stuck", "n")),
      terminating({ metadata: { name: "nowhere", uid: "nowhere" } }),
      on("done1", "other", "Succeeded"),
      on("done-22", "other", "Failed"),
    ],
  }, now);
  assert.deepEqual(deleted(actions).sort(), ["done1", "lost", "nowhere", "stuck"]);
  const failed = actions.flatMap((action) => action.kind === "patch" ? [action] : []);
  assert.deepEqual(failed.map((each) => each.object.metadata?.name), ["nowhere", "lost", "stuck"]);
  assert.deepEqual(failed[2]?.patch["status"], { phase: "Failed", observedGeneration: 2 });
  assert.deepEqual(failed[1]?.patch["status"], {
    observedGeneration: 2,
    phase: "Failed",
    conditions: [{
      type: "DisruptionTarget",
      status: "True",
      reason: "DeletionByPodGC",
      observedGeneration: 2,
      message: "PodGC: node no longer exists",
      lastTransitionTime: "2026-01-01T12:00:00Z",
    }],
  });
});
