import assert from "node:assert/strict";
import type { NetworkPolicyPeer, Pod } from "../../api/gen/types.ts";
import { connectionsAmong, evaluate, randomObjects } from "../testing/policies.ts";
import { createConnectionFilter } from "./permits.ts";
import { compilePolicies, type PolicyObjects } from "./policies.ts";

const ranges = {
  clusterCidr: "10.9.0.0/16",
  serviceCidr: "10.9.240.0/20",
  balancerCidr: "10.9.0.0/24",
  hasRelay: false,
};
const machine = { nodes: [{ name: "n1", address: "10.9.1.1", podCidr: "10.9.1.0/24" }], others: ["192.0.2.99"] };

function permitsOf(objects: PolicyObjects) {
  const policies = compilePolicies(objects);
  assert.ok(policies !== null);
  return createConnectionFilter(policies, machine, ranges);
}

Deno.test("createConnectionFilter() agrees with a reference NetworkPolicy evaluator on 300 random sets of policies", () => {
  const addresses = Array.from({ length: 9 }, (_, i) => `10.9.${1 + i % 2}.${2 + i}`);
  const connections = connectionsAmong([...addresses, "192.0.2.7"]);
  let denied = 0;
  for (let seed = 0; seed < 300; seed++) {
    const objects = randomObjects(seed, addresses);
    const permits = permitsOf(objects);
    assert.deepEqual(connections.filter((each) => permits(each) !== evaluate(objects, each)), [], `seed ${seed}`);
    denied += connections.filter((each) => !permits(each)).length / connections.length / 300;
  }
  assert.ok(denied > 0.2 && denied < 0.8, `${denied} of all are denied`);
});

function pod(podIP: string, app: string, { metadata, status, ...more }: Pod = {}): Pod {
  return { metadata: { namespace: "x", labels: { app }, ...metadata }, status: { podIP, ...status }, ...more };
}

function admits(peer: NetworkPolicyPeer, from: string, ...others: Pod[]): boolean {
  const policies = [{ metadata: { namespace: "x" }, spec: { policyTypes: ["Ingress"], ingress: [{ from: [peer] }] } }];
  const pods = [pod("10.9.1.2", "server"), ...others];
  return permitsOf({ policies, pods, namespaces: [] })({ from, to: "10.9.1.2", protocol: "TCP", port: 80 });
}

Deno.test("compilePolicies() matches a reused pod IP to the pod that now owns it, not to a terminating or finished one", () => {
  const friends = { podSelector: { matchLabels: { app: "friend" } } };
  const ip = "10.9.1.3";
  const leaving = pod(ip, "friend", { metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } });
  assert.ok(admits(friends, ip, leaving));
  assert.ok(!admits(friends, ip, leaving, pod(ip, "stranger")));
  assert.ok(!admits(friends, ip, pod(ip, "stranger"), leaving));
  assert.ok(!admits(friends, ip, pod(ip, "friend", { status: { phase: "Succeeded" } })));
  assert.ok(!admits(friends, ip, pod(ip, "friend", { spec: { containers: [], hostNetwork: true } })));
});

Deno.test("an invalid NetworkPolicy peer matches no pod, and traffic from the cluster's own hosts stays allowed", () => {
  const unreadable = { podSelector: { matchExpressions: [{ key: "app", operator: "Like" }] } };
  for (
    const peer of [unreadable, ...["::/0", "10.9.1.3/33", "10.9.0.256/8", ""].map((cidr) => ({ ipBlock: { cidr } }))]
  ) {
    assert.ok(!admits(peer, "10.9.1.3", pod("10.9.1.3", "a")), JSON.stringify(peer));
    for (const from of ["10.9.1.1", "10.9.240.7", "192.0.2.99"]) assert.ok(admits(peer, from));
  }
});
