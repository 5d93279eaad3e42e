import assert from "node:assert/strict";
import type { Node, Pod } from "../../../api/gen/types.ts";
import { node, podsOf, requesting, workload, zonedNodes } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { contentsOf } from "../contents.ts";
import { controlPlaneOf, judgeControlPlane } from "./control_plane.ts";

function withRoles(name: string, ...roles: string[]): Node {
  const plain = node(name, { zone: "d" });
  const labels = Object.fromEntries(roles.map((role) => [`node-role.kubernetes.io/${role}`, ""]));
  return { ...plain, metadata: { name, labels: { ...plain.metadata?.labels, ...labels } } };
}

function etcdOn(nodeName: string, annotations: Record<string, string> = {}): Pod {
  const metadata = {
    name: `etcd-${nodeName}`,
    namespace: "kube-system",
    labels: { component: "etcd" },
    annotations: { "kubernetes.io/config.mirror": "x", ...annotations },
  };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: requesting(0, { nodeName }), status: { phase: "Running" } };
}

async function without(cluster: readonly object[], nodes: string): Promise<string> {
  const outcome = await benchOn(cluster, { withoutNodes: [nodes] });
  const { verdict, summary } = answerIn(outcome);
  assert.equal(outcome.report.green, verdict === "fits");
  return `${verdict}: ${summary}`;
}

const names = ["c0", "c1", "c2"];
const controlPlanes = [...zonedNodes(3), ...names.map((name) => withRoles(name, "control-plane"))];

Deno.test("--without-nodes does not fit if etcd loses its quorum, or no control plane is left", async () => {
  const stacked = [...controlPlanes, ...names.map((name) => etcdOn(name))];
  assert.match(await without(stacked, "c0"), /^fits: 5 of 6 nodes/);
  assert.match(await without(stacked, "c0,c1"), /^does not fit: The removed nodes run 2 of 3 members of etcd/);
  const down = { ...withRoles("c2", "control-plane"), status: { conditions: [{ type: "Ready", status: "Unknown" }] } };
  const degraded = stacked.map((each) => each.metadata?.name === "c2" ? down : each);
  assert.match(await without(degraded, "c0"), /^does not fit: The removed and the unready nodes run 2 of 3 members/);
  const even = [...controlPlanes, etcdOn("c0"), etcdOn("c1")];
  assert.match(await without(even, "c0"), /^does not fit: The removed nodes run 1 of 2 members of etcd/);
  const embedded = [...zonedNodes(1), ...names.map((name) => withRoles(name, "control-plane", "etcd"))];
  assert.match(await without(embedded, "c0,c1"), /^does not fit: The removed nodes run 2 of 3 members of etcd/);
  assert.match(await without(controlPlanes, "zone=d"), /^does not fit: No control-plane node is left/);
});

Deno.test("--without-nodes counts only the ready pods and nodes of the control plane", async () => {
  const conditions = [{ type: "Ready", status: "False" }];
  const withUnready = (component: string, ...unready: string[]) => [
    ...controlPlanes,
    ...names.map((name) => ({
      ...etcdOn(name),
      metadata: { ...etcdOn(name).metadata, labels: { component } },
      ...unready.includes(name) && { status: { phase: "Running", conditions } },
    })),
  ];
  assert.match(await without(withUnready("etcd", "c2"), "c0"), /^does not fit: .*2 of 3 members of etcd/);
  assert.match(await without(withUnready("etcd", "c2"), "c2"), /^fits/);
  for (const component of ["kube-apiserver", "kube-scheduler", "kube-controller-manager"]) {
    assert.match(await without(withUnready(component, "c1", "c2"), "c0"), /^does not fit: No ready kube-\S+ is left/);
    assert.match(await without(withUnready(component, "c1"), "c0"), /^fits/);
  }
  const withNodesDown = (...down: string[]) =>
    controlPlanes.map((each) => down.includes(each.metadata?.name ?? "") ? { ...each, status: { conditions } } : each);
  assert.match(await without(withNodesDown("c1", "c2"), "c0"), /^does not fit: No control-plane node is left/);
  assert.match(await without(withNodesDown("c1"), "c0"), /^unknown: .* unready nodes include 2 of 3/);
});

Deno.test("--without-nodes is unknown if most control planes go and the dump does not show etcd", async () => {
  assert.match(await without(controlPlanes, "c0,c1"), /^unknown: The removed nodes include 2 of 3 control-plane/);
  assert.match(await without(controlPlanes, "c0"), /^fits/);
  assert.match(await without(zonedNodes(3), "n0,n1"), /^fits: 1 of 3 nodes/, "a managed cluster");
});

Deno.test("--without-nodes does not take Sauropod's mirror pods on workers for the members of its store", async () => {
  const mirrors = ["n0", "n1", "n3"].map((name, i) => etcdOn(name, { "sauropod.dev/component": `store-${i}` }));
  const cluster = [...zonedNodes(6), ...mirrors];
  assert.match(await without(cluster, "n0,n1"), /^fits: .* only mirror Sauropod's store/);
  assert.match(await without(cluster, "zone=b"), /^fits: .* only mirror Sauropod's store/);
  assert.match(await without(cluster, "zone=a"), /^unknown: Sauropod's store may lose its quorum with the zone/);
});

Deno.test("the summary of --add with --without-nodes begins with the reason, and no figure follows a figure", async () => {
  const cluster = [...zonedNodes(2), ...podsOf("Deployment", "web", ["n0", "n1"], requesting(5))];
  const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`], withoutNodes: ["n0"] }), {
    "app.yaml": [workload("Deployment", "api", 1, requesting(1))],
  });
  const { summary } = answerIn(outcome);
  assert.match(summary, /^1 pod does not fit\. .* No pod is preempted\./);
  assert.doesNotMatch(summary, /\d\. \d/);
});

Deno.test("the loss of one of two control plane nodes, or of one of two store members, may cost the quorum", () => {
  const codeOf = (objects: object[], name: string) =>
    judgeControlPlane(contentsOf(uncheckedInput(objects)), new Set([name]), "lost")?.code;
  assert.deepEqual(codeOf(["c0", "c1"].map((name) => withRoles(name, "control-plane")), "c0"), "etcd-may-lose-quorum");
  const mirrored = ["n0", "n1"].map((name) => etcdOn(name, { "sauropod.dev/component": "store" }));
  assert.deepEqual(codeOf([...zonedNodes(2), ...mirrored], "n0"), "store-may-lose-quorum");
});

Deno.test("a node without a role belongs to the control plane if it runs etcd as a static pod", () => {
  const { metadata, ...pod } = etcdOn("n1");
  const ordinary = { ...pod, metadata: { ...metadata, annotations: {} } };
  assert.deepEqual(
    controlPlaneOf(contentsOf(uncheckedInput([...zonedNodes(2), etcdOn("n0"), ordinary]))).nodeNames,
    new Set(["n0"]),
  );
});
