import assert from "node:assert/strict";
import type { Node, NodeSelectorTerm, Pod, PodSpec } from "../../api/gen/types.ts";
import { nodeInfo, podInfo } from "../core/node_info.ts";
import { normalizeScore } from "../core/plugin.ts";
import { node, pod } from "../testing.ts";
import { nodeAffinity } from "./node_affinity.ts";
import { nodeName } from "./node_name.ts";
import { nodePorts } from "./node_ports.ts";
import { balanceScore, nodeResourcesBalancedAllocation } from "./node_resources_balanced_allocation.ts";
import { leastRequested, nodeResourcesFit } from "./node_resources_fit.ts";
import { nodeUnschedulable } from "./node_unschedulable.ts";
import { schedulingGates } from "./scheduling_gates.ts";
import { taintToleration } from "./taint_toleration.ts";
import { Snapshot } from "../core/snapshot.ts";

function at(object: Node) {
  return nodeInfo(object, 0, 1);
}

function want(spec: Partial<PodSpec> = {}, requests?: Record<string, string>) {
  return podInfo(pod("p", { spec, ...(requests === undefined ? {} : { requests }) }));
}

function required(...nodeSelectorTerms: NodeSelectorTerm[]): Partial<PodSpec> {
  return { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } };
}

/** A node with these pods on it. */
function occupied(object: Node, ...pods: Pod[]) {
  const snapshot = new Snapshot();
  snapshot.setNode(object);
  for (const each of pods) snapshot.setPod(podInfo(each), object.metadata?.name ?? "");
  const [only] = snapshot.nodes;
  assert.ok(only);
  return only;
}

Deno.test("NodeName rejects every node but the one named", () => {
  assert.deepEqual(nodeName.filter.reject(want({ nodeName: "a" }), at(node("a"))), []);
  assert.deepEqual(nodeName.filter.reject(want({ nodeName: "a" }), at(node("b"))), [
    "node(s) didn't match the requested node name",
  ]);
});

Deno.test("NodeUnschedulable admits only tolerating pods to a cordoned node, and requeues pods when it is uncordoned", () => {
  const cordoned = node("a", { unschedulable: true });
  assert.deepEqual(nodeUnschedulable.filter.reject(want(), at(cordoned)), ["node(s) were unschedulable"]);
  const tolerant = want({ tolerations: [{ key: "node.kubernetes.io/unschedulable", operator: "Exists" }] });
  assert.deepEqual(nodeUnschedulable.filter.reject(tolerant, at(cordoned)), []);
  assert.equal(nodeUnschedulable.hint(want(), { kind: "NodeUpdate", old: cordoned, node: node("a") }), true);
  assert.equal(nodeUnschedulable.hint(want(), { kind: "NodeUpdate", old: node("a"), node: cordoned }), false);
  assert.equal(nodeUnschedulable.hint(want(), { kind: "NodeAdd", node: cordoned }), false);
});

Deno.test("TaintToleration filters on NoExecute, scores PreferNoSchedule, and requeues pods when a taint is removed", () => {
  const tainted = node("a", {
    taints: [{ key: "k", value: "v", effect: "NoExecute" }, { key: "s", effect: "PreferNoSchedule" }],
  });
  assert.deepEqual(taintToleration.filter.reject(want(), at(tainted)), ["node(s) had untolerated taint(s)"]);
  const tolerant = want({ tolerations: [{ key: "k", operator: "Equal", value: "v", effect: "NoExecute" }] });
  assert.deepEqual(taintToleration.filter.reject(tolerant, at(tainted)), []);
  assert.equal(taintToleration.score.raw(tolerant, at(tainted)), 1);
  assert.equal(taintToleration.score.raw(want({ tolerations: [{ operator: "Exists" }] }), at(tainted)), 0);
  assert.equal(taintToleration.hint(want(), { kind: "NodeUpdate", old: tainted, node: node("a") }), true);
  assert.equal(taintToleration.hint(want(), { kind: "NodeUpdate", old: tainted, node: tainted }), false);
});

Deno.test("NodeAffinity ORs its terms, ANDs the requirements within a term, and matches no node for an empty term", () => {
  const small = at(node("a", { labels: { zone: "x", size: "3" } }));
  const passes = (spec: Partial<PodSpec>) => nodeAffinity.filter.reject(want(spec), small).length === 0;
  assert.equal(passes({ nodeSelector: { zone: "x" } }), true);
  assert.equal(passes({ nodeSelector: { zone: "x", size: "4" } }), false);
  assert.equal(passes(required()), false);
  assert.equal(passes(required({})), false);
  const inX = { key: "zone", operator: "In", values: ["x", "y"] };
  const big = { key: "size", operator: "Gt", values: ["3"] };
  assert.equal(passes(required({ matchExpressions: [inX, big] })), false);
  assert.equal(passes(required({ matchExpressions: [big] }, { matchExpressions: [inX] })), true);
  assert.equal(passes(required({ matchExpressions: [{ key: "no", operator: "NotIn", values: ["z"] }] })), true);
  assert.equal(passes(required({ matchExpressions: [{ key: "size", operator: "Lt", values: ["x"] }] })), false);
  assert.equal(passes(required({ matchExpressions: [{ key: "size", operator: "Odd", values: [] }] })), false);
  const byName = { key: "metadata.name", operator: "In", values: ["a"] };
  assert.equal(passes(required({ matchFields: [byName] })), true);
  assert.equal(passes(required({ matchFields: [{ ...byName, operator: "NotIn" }] })), false);
  assert.equal(passes({ ...required({ matchFields: [byName] }), nodeSelector: { zone: "y" } }), false);
});

Deno.test("compileAffinity() extracts the set of node names that required matchFields terms restrict a pod to", () => {
  const names = (...terms: NodeSelectorTerm[]) => want(required(...terms)).affinity.nodeNames;
  const field = (...values: string[]) => ({ key: "metadata.name", operator: "In", values });
  assert.deepEqual(names({ matchFields: [field("a")] }, { matchFields: [field("b")] }), new Set(["a", "b"]));
  assert.deepEqual(names({ matchFields: [field("a"), field("b")] }), new Set());
  assert.equal(names({ matchFields: [field("a")] }, { matchExpressions: [{ key: "x", operator: "Exists" }] }), null);
  assert.equal(want().affinity.nodeNames, null);
});

Deno.test("NodeAffinity's score sums the weights of preferred terms that hold", () => {
  const preference = (zone: string) => ({ matchExpressions: [{ key: "zone", operator: "In", values: [zone] }] });
  const info = want({
    affinity: {
      nodeAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [
          { weight: 10, preference: preference("x") },
          { weight: 5, preference: preference("y") },
          { weight: 7, preference: {} },
        ],
      },
    },
  });
  assert.equal(nodeAffinity.score.raw(info, at(node("a", { labels: { zone: "x" } }))), 10);
  assert.deepEqual([normalizeScore(10, 30, "most"), normalizeScore(0, 0, "most"), normalizeScore(0, 0, "least")], [
    33,
    0,
    100,
  ]);
  assert.equal(normalizeScore(1, 3, "least"), 67);
});

Deno.test("NodePorts rejects a node where the same host port and protocol is in use on the same or the wildcard IP", () => {
  const porting = (hostIP: string | undefined, protocol: string, name = "q") => {
    const built = pod(name);
    const container = built.spec?.containers[0];
    assert.ok(container);
    container.ports = [{ containerPort: 1, hostPort: 80, protocol, ...(hostIP === undefined ? {} : { hostIP }) }];
    return built;
  };
  const onNode = occupied(node("a"), porting("127.0.0.1", "TCP"));
  const reason = ["node(s) didn't have free ports for the requested pod ports"];
  assert.deepEqual(nodePorts.filter.reject(podInfo(porting("127.0.0.1", "TCP", "p")), onNode), reason);
  assert.deepEqual(nodePorts.filter.reject(podInfo(porting(undefined, "TCP", "p")), onNode), reason);
  assert.deepEqual(nodePorts.filter.reject(podInfo(porting("127.0.0.2", "TCP", "p")), onNode), []);
  assert.deepEqual(nodePorts.filter.reject(podInfo(porting("127.0.0.1", "UDP", "p")), onNode), []);
});

Deno.test("NodeResourcesFit names every insufficient resource in upstream's order", () => {
  const full = occupied(
    node("a", { allocatable: { cpu: "2", memory: "1Gi", pods: "1" } }),
    pod("x", { requests: { cpu: "1500m" } }),
  );
  assert.deepEqual(
    nodeResourcesFit.filter.reject(
      want({}, { cpu: "600m", memory: "2Gi", "ephemeral-storage": "1", "a.io/g": "1" }),
      full,
    ),
    [
      "Too many pods",
      "Insufficient cpu",
      "Insufficient memory",
      "Insufficient ephemeral-storage",
      "Insufficient a.io/g",
    ],
  );
  assert.deepEqual(nodeResourcesFit.filter.reject(want({}, { cpu: "500m" }), full), ["Too many pods"]);
  assert.equal(nodeResourcesFit.filter.preemptible(want({}, { cpu: "2" }), full), true);
  assert.equal(nodeResourcesFit.filter.preemptible(want({}, { cpu: "2001m" }), full), false);
});

Deno.test("NodeResourcesFit lets a pod that asks for nothing onto an overcommitted node", () => {
  const over = occupied(node("a", { allocatable: { cpu: "1" } }), pod("x", { requests: { cpu: "3" } }));
  assert.deepEqual(nodeResourcesFit.filter.reject(want(), over), []);
  assert.deepEqual(nodeResourcesFit.filter.reject(want({}, { memory: "1" }), over), []);
});

Deno.test("NodeResourcesFit's queueing hint fires only when the pod would fit, not on every change", () => {
  const info = want({}, { cpu: "2" });
  const small = node("a", { allocatable: { cpu: "1" } });
  const big = node("a", { allocatable: { cpu: "4" } });
  assert.equal(nodeResourcesFit.hint(info, { kind: "NodeAdd", node: small }), false);
  assert.equal(nodeResourcesFit.hint(info, { kind: "NodeAdd", node: big }), true);
  assert.equal(nodeResourcesFit.hint(info, { kind: "NodeUpdate", old: small, node: big }), true);
  const moreMemory = node("a", { allocatable: { cpu: "4", memory: "16Gi" } });
  assert.equal(nodeResourcesFit.hint(info, { kind: "NodeUpdate", old: big, node: moreMemory }), false);
  assert.equal(nodeResourcesFit.hint(info, { kind: "AssignedPodDelete", pod: want() }), true);
});

Deno.test("leastRequested() equals exact int64 arithmetic, even for capacities near 2^53", () => {
  const random = [[1, 3], [2, 3], [0, 7], [8, 7], [4_000_000_000_000_000, 9_007_199_254_740_991]] as const;
  for (const [requested, capacity] of random) {
    const exact = requested > capacity ? 0n : (BigInt(capacity) - BigInt(requested)) * 100n / BigInt(capacity);
    assert.equal(BigInt(leastRequested(requested, capacity)), exact);
  }
});

Deno.test("LeastAllocated and BalancedAllocation compute the same node scores as kube-scheduler", () => {
  // 4 cores, 8 GiB, empty; the pod takes 1 core and 2 GiB: 75 % of both stay free, the balance stays perfect.
  const empty = at(node("a"));
  const even = want({}, { cpu: "1", memory: "2Gi" });
  assert.equal(nodeResourcesFit.score.raw(even, empty), 75);
  assert.equal(nodeResourcesBalancedAllocation.score.raw(even, empty), 75);
  // 3 of 4 cores and 0.1 of 8 GiB: deviation (0.75 - 0.0125) / 2, balance 63; 50 + (50 + 63 - 100) / 2 = 56.
  const lopsided = want({}, { cpu: "3", memory: "102.4Mi" });
  assert.equal(balanceScore({ cpu: 3000, memory: 107374183 }, { cpu: 4000, memory: 8 * 2 ** 30 }), 63);
  assert.equal(nodeResourcesBalancedAllocation.score.raw(lopsided, empty), 56);
  assert.equal(nodeResourcesFit.score.raw(lopsided, empty), Math.floor((25 + 98) / 2));
  assert.equal(nodeResourcesBalancedAllocation.score.applies(want()), false);
});

Deno.test("SchedulingGates names the gates that hold a pod back", () => {
  assert.equal(
    schedulingGates.preEnqueue(pod("p", { spec: { schedulingGates: [{ name: "a" }, { name: "b" }] } })),
    "waiting for scheduling gates: [a b]",
  );
  assert.equal(schedulingGates.preEnqueue(pod("p")), null);
});
