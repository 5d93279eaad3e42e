import assert from "node:assert/strict";
import { requireKubernetesFault } from "./kubernetes.ts";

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
