import assert from "node:assert/strict";
import { defaultCluster } from "../experiment_file/read.ts";
import { kubernetesProblems, requireKubernetesFault } from "./kubernetes.ts";

Deno.test("Kubernetes takes kill, pause and the isolation of nodes or pods, and refuses other faults", () => {
  const check = (verb: "kill" | "pause" | "partition", targets: string[], options = {}) => () =>
    requireKubernetesFault({ verb, targets, options });
  const refusal = /--against kubernetes has/;
  for (const verb of ["kill", "pause", "partition"] as const) {
    for (const target of ["worker-1", "pod/store"]) assert.doesNotThrow(check(verb, [target]));
    for (const target of ["kubelet-1", "worker-1, balancer"]) assert.throws(check(verb, [target]), refusal);
  }
  for (const target of ["leader", "worker-1,store-1", "zone=a"]) {
    assert.doesNotThrow(check("kill", [target]));
    assert.throws(check("partition", [target]), refusal);
  }
  assert.throws(check("partition", ["worker-1", "worker-2"]), refusal);
  assert.throws(check("partition", ["worker-1"], { oneWay: true }), refusal);
});

Deno.test("Kubernetes refuses the fields of a cluster that it cannot follow, and nodes with options", async () => {
  const cluster = await defaultCluster();
  const problemsOf = (given: string[], ...nodes: object[]) =>
    kubernetesProblems({ ...cluster, given, request: Object.assign({}, cluster.request, { nodes }) });
  assert.deepEqual(problemsOf(["workers", "runtime"], { count: 1 }), []);
  assert.deepEqual(problemsOf(["hollowNodes"]), ["--against kubernetes cannot follow hollowNodes"]);
  for (const node of [{ isHollow: true }, { options: {} }]) {
    assert.deepEqual(problemsOf([], { count: 1 }, node), ["its nodes take only count, labels and taints"]);
  }
});
