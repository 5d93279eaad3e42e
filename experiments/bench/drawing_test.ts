import assert from "node:assert/strict";
import { apart, node, podsOf, requesting, workload, zonedNodes } from "../../tests/kit/objects.ts";
import { hostLabel, zoneLabel } from "../objects/shapes.ts";
import { benchOn, type BenchOutcome } from "./test_cluster.ts";

function nodesOf({ placed }: BenchOutcome, prefix = ""): string[] {
  return placed.filter(([name]) => name.startsWith(prefix)).map(([, node]) => node).sort();
}

Deno.test("drawn pods of a Deployment get the default topology spread, which limits what packing saves", async () => {
  const deployments = ["a", "b", "c", "d"].map((name) => workload("Deployment", name, 10, requesting(0.5)));
  const packed = await benchOn([...zonedNodes(12), ...deployments], { pods: 40, policy: ["pack"] });
  assert.ok(new Set(nodesOf(packed)).size >= 8);
  const pods = podsOf("Deployment", "web", Array(40).fill("n0"), requesting(0.5));
  const withoutOwner = await benchOn([...zonedNodes(12), ...pods], { pods: 40, policy: ["pack"] });
  assert.ok(new Set(nodesOf(withoutOwner)).size >= 8);
});

Deno.test("a Deployment and its pods are drawn once from a dump that has no ReplicaSets", async () => {
  const web = [
    workload("Deployment", "web", 2, requesting(1)),
    ...podsOf("Deployment", "web", ["n0", "n1"], requesting(1)),
  ];
  const outcome = await benchOn([...zonedNodes(3), ...web, workload("StatefulSet", "db", 2, requesting(1))], {
    pods: 12,
  });
  assert.deepEqual([nodesOf(outcome, "web").length, nodesOf(outcome, "db").length], [6, 6]);
});

Deno.test("each node gets one pod of a DaemonSet that tolerates it, and is not in use for that", async () => {
  const tainted = node("gpu", { spec: { taints: [{ key: "gpu", effect: "NoSchedule" }] } });
  const outcome = await benchOn([
    ...zonedNodes(3),
    tainted,
    workload("DaemonSet", "logs", 0, requesting(1)),
    ...podsOf("DaemonSet", "absent", ["n0", "gpu"], requesting(1)),
    workload("Deployment", "web", 1, requesting(1)),
  ], { pods: 1, policy: ["pack"] });
  assert.deepEqual(nodesOf(outcome, "logs"), ["n0", "n1", "n2"]);
  assert.deepEqual(nodesOf(outcome, "absent"), ["gpu", "n0"]);
  assert.deepEqual([outcome.report.runs[0]?.pods, outcome.report.runs[0]?.usage.nodes_in_use.end], [1, 1]);
});

Deno.test("anti-affinity among drawn pods counts only those of the same namespace", async () => {
  const spec = requesting(1, apart("redis", hostLabel));
  const both = ["shop/redis", "staging/redis"].map((key) => workload("Deployment", key, 3, spec));
  assert.deepEqual(nodesOf(await benchOn([...zonedNodes(3), ...both], { pods: 6 })), [
    "n0",
    "n0",
    "n1",
    "n1",
    "n2",
    "n2",
  ]);
});

Deno.test("--nodes keeps every zone of a file, whether it takes fewer nodes or copies them", async () => {
  const db = workload("Deployment", "db", 3, requesting(1, apart("db", zoneLabel)));
  for (const nodes of [3, 4, 8, 13]) {
    const { report } = await benchOn([...zonedNodes(12), db], { pods: 3, nodes });
    assert.deepEqual([report.runs[0]?.nodes, report.runs[0]?.bound], [nodes, 3]);
  }
});

Deno.test("--nodes leaves out a trace's pods that are pinned to the nodes that it leaves out", async () => {
  const files = { "pods.csv": "name,cpu,pinned_node\nd0,1,n0\nd1,1,n1\nd2,1,n2\nweb,1,\n" };
  const { report } = await benchOn(
    zonedNodes(3),
    (at) => ({ input: `${at}/pods.csv`, nodesFile: `${at}/in.yaml`, nodes: 2 }),
    files,
  );
  assert.deepEqual([report.runs[0]?.pods, report.runs[0]?.unbound], [3, 0]);
});

Deno.test("a port of a pod on the host's network is a host port in virtual time", async () => {
  const containers = [{ name: "c", image: "app", ports: [{ containerPort: 80 }] }];
  const ingress = workload("Deployment", "ingress", 5, { hostNetwork: true, containers });
  assert.deepEqual(nodesOf(await benchOn([...zonedNodes(3), ingress], { pods: 5 })), ["", "", "n0", "n1", "n2"]);
});

Deno.test("a plug-in sees the annotations of a file's Nodes", async () => {
  const priced = Object.entries({ cheap: "1", dear: "9" }).map(([name, price]) => ({
    ...node(name),
    metadata: { name, annotations: { "example.com/price": price } },
  }));
  const schedulerConfig = [`${import.meta.dirname}/../../examples/scheduler-plugin/config.yaml`];
  const outcome = await benchOn([...priced, workload("Deployment", "web", 1, requesting(1))], {
    pods: 4,
    schedulerConfig,
  });
  assert.deepEqual(nodesOf(outcome), Array(4).fill("cheap"));
});

Deno.test("pods are drawn from a custom resource that has a pod template", async () => {
  const rollout = { ...workload("Rollout", "web", 2, requesting(1)), apiVersion: "argoproj.io/v1alpha1" };
  assert.deepEqual(nodesOf(await benchOn([node("n0"), rollout], { pods: 2 }), "web"), ["n0", "n0"]);
});

Deno.test("pods with claims are drawn without them, and the report says so", async () => {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  const { report } = await benchOn([node("n0"), workload("Deployment", "db", 1, requesting(1, { volumes }))], {
    pods: 2,
  });
  assert.equal(report.runs[0]?.bound, 2);
  assert.match(report.notes.join(), /The pods of db are drawn without their claims/);
});
