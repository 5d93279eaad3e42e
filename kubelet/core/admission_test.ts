import assert from "node:assert/strict";
import type { Node, Pod } from "../../api/gen/types.ts";
import { admit } from "./admission.ts";

const node: Node = {
  metadata: { name: "n", labels: { zone: "a" } },
  spec: { taints: [{ key: "maintenance", effect: "NoSchedule" }] },
  status: { allocatable: { cpu: "1", memory: "1Gi", pods: "3", "example.com/foo": "2" } },
};

function asking(requests: Record<string, string>): Pod {
  return { spec: { containers: [{ name: "c", resources: { requests } }] } };
}

function onPort(hostPort: number, more: { hostIP?: string; protocol?: string } = {}): Pod {
  return { spec: { containers: [{ name: "c", ports: [{ containerPort: 80, hostPort, ...more }] }] } };
}

Deno.test("admit() rejects a pod that exceeds the node's CPU or pod capacity with OutOfcpu or OutOfpods", () => {
  assert.equal(admit(asking({ cpu: "600m" }), [asking({ cpu: "400m" })], node), null);
  assert.deepEqual(admit(asking({ cpu: "601m" }), [asking({ cpu: "400m" })], node), {
    reason: "OutOfcpu",
    message: "Node didn't have enough resource: cpu, requested: 601, used: 400, capacity: 1000",
  });
  const three = [asking({}), asking({}), asking({})];
  assert.equal(admit(asking({}), three, node)?.reason, "OutOfpods");
});

Deno.test("admit() enforces the node's extended resource capacity, and ignores resources that the node does not advertise", () => {
  assert.equal(admit(asking({ "example.com/foo": "1" }), [asking({ "example.com/foo": "1" })], node), null);
  const refused = admit(asking({ "example.com/foo": "2" }), [asking({ "example.com/foo": "1" })], node);
  assert.equal(refused?.reason, "OutOfexample.com/foo");
  assert.equal(admit(asking({ "example.com/elsewhere": "9" }), [], node), null);
});

Deno.test("admit() rejects a pod whose nodeSelector does not match the node, or that does not tolerate a NoExecute taint", () => {
  const selecting = (zone: string): Pod => ({ spec: { containers: [], nodeSelector: { zone } } });
  assert.equal(admit(selecting("a"), [], node), null);
  assert.deepEqual(admit(selecting("b"), [], node), {
    reason: "NodeAffinity",
    message: "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector",
  });
  const closed: Node = { ...node, spec: { taints: [{ key: "k", effect: "NoExecute" }] } };
  assert.equal(admit(asking({}), [], closed)?.reason, "TaintToleration");
  assert.equal(admit({ spec: { containers: [], tolerations: [{ operator: "Exists" }] } }, [], closed), null);
});

Deno.test("admit() rejects a pod whose hostPort conflicts with another pod's on the same IP and protocol", () => {
  assert.equal(admit(onPort(80), [onPort(80)], node)?.reason, "NodePorts");
  assert.equal(
    admit(onPort(80, { hostIP: "10.0.0.1" }), [onPort(80, { hostIP: "0.0.0.0" })], node)?.reason,
    "NodePorts",
  );
  assert.equal(admit(onPort(80, { hostIP: "10.0.0.1" }), [onPort(80, { hostIP: "10.0.0.2" })], node), null);
  assert.equal(admit(onPort(80, { protocol: "UDP" }), [onPort(80), onPort(81)], node), null);
});
