import assert from "node:assert/strict";
import type { Node, Pod } from "../api/gen/types.ts";
import { admitPod } from "./pod_admission.ts";

const node: Node = { status: { allocatable: { cpu: "1", pods: "10" } } };

function podOf(name: string, annotations: Record<string, string> = {}): Pod {
  return {
    metadata: { name, annotations },
    spec: { containers: [{ name: "c", resources: { requests: { cpu: "1" } } }] },
  };
}

Deno.test("admitPod() rejects an ordinary pod on a full node, but preempts another pod to admit a static pod", () => {
  const evicted: string[] = [];
  const receiver = {
    node,
    pressures: [],
    others: [podOf("old")],
    evict: (pod: Pod, { reason }: { reason: string }) => void evicted.push(`${pod.metadata?.name} ${reason}`),
  };
  assert.equal(admitPod(podOf("new"), receiver)?.reason, "OutOfcpu");
  assert.deepEqual(evicted, []);
  assert.equal(admitPod(podOf("static", { "kubernetes.io/config.source": "file" }), receiver), null);
  assert.deepEqual(evicted, ["old Preempting"]);
});
