import assert from "node:assert/strict";
import type { PodSpec } from "../../../api/gen/types.ts";
import { apart, node, podsOf, requesting, workload, zonalClaim, zonedNodes } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { verdictText } from "../../capacity/report/tables.ts";
import { capacityText } from "../../capacity/report/text.ts";
import { hostLabel, zoneLabel } from "../../objects/shapes.ts";

function priorityClass(name: string, value: number): object {
  return { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name }, value };
}

function add(cluster: readonly object[], application: readonly object[], withoutNodes: string[] = []) {
  return benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`], withoutNodes }), { "app.yaml": application });
}

function mounting(claimName: string): Partial<PodSpec> {
  return { volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] };
}

const storageClass = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "disk", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
  provisioner: "disks.example.com",
  volumeBindingMode: "WaitForFirstConsumer",
};
const volumeClaimTemplates = [
  { metadata: { name: "data" }, spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } },
];

Deno.test("an unchanged dump reproduces itself, also where the scheduler would never have put its pods", async () => {
  const [finished] = podsOf("Pod", "done", ["n1"], requesting(8));
  const [mirror] = podsOf("Pod", "etcd", ["n2"], requesting(1));
  const outcome = await benchOn([
    ...zonedNodes(3),
    workload("Deployment", "web", 3, requesting(2, apart("web", hostLabel))),
    ...podsOf("Deployment", "web", ["n0", "n0", "n0"], requesting(2, apart("web", hostLabel))),
    ...podsOf("Cluster", "pg", ["n1"], requesting(1, { schedulerName: "volcano" })),
    { ...mirror, metadata: { name: "etcd-n2", annotations: { "kubernetes.io/config.mirror": "x" } } },
    { ...finished, status: { phase: "Succeeded" } },
  ]);
  assert.deepEqual(Object.fromEntries(outcome.placed), {
    "default/web-0": "n0",
    "default/web-1": "n0",
    "default/web-2": "n0",
    "default/pg-0": "n1",
    "default/etcd-n2": "n2",
  });
  const { changes, pods, nodes } = answerIn(outcome);
  assert.deepEqual([outcome.report.green, changes, pods.finished], [true, [], 1]);
  assert.deepEqual(nodes.map(({ requested }) => requested["cpu"]), [6_000, 1_000, 1_000]);
  assert.deepEqual(outcome.report.assumptions.map(({ object, field }) => `${object} ${field}`), [
    "pod/etcd ",
    "cluster/pg ",
    "cluster/pg spec.schedulerName",
  ]);
});

Deno.test("a dump's pending pod gets only the room that the running pods leave", async () => {
  const running = [...zonedNodes(3), ...podsOf("Deployment", "web", ["n0", "n1", "n2"], requesting(4))];
  const large = await benchOn([...running, ...podsOf("Pod", "big", [""], requesting(6))]);
  assert.deepEqual([large.report.green, answerIn(large).pods.unfit], [false, 1]);
  assert.match(capacityText(large.report), /pod\/big-0 \(1 of 1 pods\): 0\/3 nodes are available: 3 Insufficient cpu/);
  const small = await benchOn([...running, ...podsOf("Pod", "small", [""], requesting(4))]);
  assert.deepEqual([small.report.green, answerIn(small).pods.placed], [true, 1]);
});

Deno.test("--add names the pods that it preempts, and fails only if they find no other node", async () => {
  const urgent = workload(
    "Deployment",
    "urgent",
    1,
    requesting(6, { priorityClassName: "high", nodeSelector: { [hostLabel]: "n0" } }),
  );
  const cluster = (...nodeNames: string[]) => [
    ...zonedNodes(2),
    priorityClass("high", 10),
    ...podsOf("Deployment", "batch", nodeNames, requesting(5)),
  ];
  const roomy = await add(cluster("n0"), [urgent]);
  assert.deepEqual(answerIn(roomy).preemptions, [
    { pod: "default/batch-0", workload: "deployment/batch", node: "n0", by: "default/urgent-new-1", outcome: "moved" },
  ]);
  assert.equal(roomy.report.green, true);
  const full = await add(cluster("n0", "n1"), [urgent]);
  assert.deepEqual([full.report.green, answerIn(full).preemptions[0]?.outcome], [false, "unfit"]);
});

Deno.test("the seed chooses among victims that started in the same second, but never the older one", async () => {
  const startedAt = (name: string, second: number) =>
    podsOf("Deployment", name, ["n0"], requesting(2)).map((pod) => ({
      ...pod,
      status: { startTime: `2026-01-31T12:00:0${second}Z` },
    }));
  const cluster = [
    node("n0", { cpu: 6 }),
    priorityClass("high", 10),
    ...startedAt("old", 1),
    ...startedAt("a", 2),
    ...startedAt("b", 2),
  ];
  const application = [workload("Deployment", "urgent", 1, requesting(2, { priorityClassName: "high" }))];
  const { report } = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`], repeat: 12 }), {
    "app.yaml": application,
  });
  const victims = report.capacity.flatMap(({ preemptions }) => preemptions.map(({ workload }) => workload));
  assert.deepEqual(new Set(victims), new Set(["deployment/a", "deployment/b"]));
});

Deno.test("pods that arrive together each preempt before any victim has ended, and may share one", async () => {
  const cluster = [...zonedNodes(2), priorityClass("high", 10), ...podsOf("Pod", "big", ["n0", "n1"], requesting(8))];
  const { preemptions, pods } = answerIn(
    await add(cluster, [workload("Deployment", "urgent", 3, requesting(4, { priorityClassName: "high" }))]),
  );
  assert.deepEqual([preemptions.map(({ node }) => node).sort(), pods.placed, pods.lost], [["n0", "n1"], 3, 2]);
});

Deno.test("a pod that was pending before does not count against --add", async () => {
  const outcome = await add([node("n0"), ...podsOf("Pod", "huge", [""], requesting(99))], [
    workload("Deployment", "web", 2, requesting(1)),
  ]);
  const { verdict, pods } = answerIn(outcome);
  assert.deepEqual([verdict, pods.placed, pods.pending], ["fits", 2, 1]);
});

Deno.test("--add applies a namespace's LimitRange and ResourceQuota to the new pods", async () => {
  const limits = [{ type: "Container", defaultRequest: { cpu: "3" } }];
  const range = { apiVersion: "v1", kind: "LimitRange", metadata: { name: "l" }, spec: { limits } };
  const web = workload("Deployment", "web", 4, { containers: [{ name: "c", image: "app" }] });
  assert.equal(answerIn(await add([node("n0"), range], [web])).pods.placed, 2);
  const quota = { apiVersion: "v1", kind: "ResourceQuota", metadata: { name: "q" }, spec: { hard: { pods: "3" } } };
  const { workloads } = answerIn(await add([node("n0"), quota, ...podsOf("Pod", "old", ["n0"], requesting(1))], [web]));
  assert.equal(workloads[1]?.after, 2);
  assert.match(workloads[1]?.reason ?? "", /exceeded quota: q, requested: pods=1, used: pods=3/);
});

Deno.test("--add scales a workload that the cluster has, and replaces its pods only if their requests change", async () => {
  const cluster = [
    ...zonedNodes(2),
    workload("Deployment", "web", 2, requesting(4)),
    ...podsOf("Deployment", "web", ["n0", "n0"], requesting(4)),
  ];
  const scaled = answerIn(await add(cluster, [workload("Deployment", "web", 4, requesting(4))]));
  assert.deepEqual([scaled.verdict, scaled.pods.unchanged, scaled.pods.placed], ["fits", 2, 2]);
  const resized = answerIn(await add(cluster, [workload("Deployment", "web", 2, requesting(7))]));
  assert.deepEqual([resized.verdict, resized.pods.gone, resized.pods.placed], ["fits", 2, 2]);
});

Deno.test("--add gives a DaemonSet a pod on each node, and names the node that is too full", async () => {
  const outcome = await add([...zonedNodes(3), ...podsOf("Pod", "big", ["n1"], requesting(8))], [
    workload("DaemonSet", "agent", 0, requesting(1)),
  ]);
  assert.deepEqual(outcome.placed.filter(([name]) => name.includes("agent")).sort(), [
    ["default/agent-n0", "n0"],
    ["default/agent-n1", ""],
    ["default/agent-n2", "n2"],
  ]);
});

Deno.test("an added StatefulSet's volumes are made in its pods' zones, and its pods start in order", async () => {
  const db = (replicas: number) =>
    workload("StatefulSet", "db", replicas, requesting(1, apart("db", zoneLabel)), { volumeClaimTemplates });
  const lost = answerIn(await add([...zonedNodes(6), storageClass], [db(2)], ["zone in (a,b)"]));
  assert.match(lost.workloads[0]?.reason ?? "", /the volume of its claim data-db-\d is in [ab], where no node is left/);
  const { changes } = answerIn(await add([...zonedNodes(6), storageClass], [db(5)]));
  assert.equal(
    changes.find(({ pod }) => pod === "default/db-4")?.reason,
    "its StatefulSet waits for db-3, which has no node",
  );
});

Deno.test("--without-nodes moves replicas, ends DaemonSet pods, keeps volumes in their zones and loses bare pods", async () => {
  const outcome = await benchOn([
    ...zonedNodes(6),
    ...podsOf("Deployment", "web", ["n0", "n2", "n5"], requesting(1)),
    ...podsOf("DaemonSet", "logs", ["n0", "n2"], requesting(1)),
    ...podsOf("StatefulSet", "db", ["n2"], requesting(1, mounting("data"))),
    ...zonalClaim("data", "c"),
    ...podsOf("Pod", "debug", ["n5"], requesting(1)),
  ], { withoutNodes: ["zone=c"] });
  const { changes, removedNodes, pools } = answerIn(outcome);
  assert.deepEqual(Object.fromEntries(changes.map(({ pod, outcome }) => [pod, outcome])), {
    "default/web-1": "moved",
    "default/web-2": "moved",
    "default/logs-1": "gone",
    "default/db-0": "unfit",
    "default/debug-0": "lost",
  });
  assert.deepEqual([removedNodes, pools[0]?.nodesByZone], [["n2", "n5"], { a: 2, b: 2, c: 0 }]);
  assert.equal(outcome.report.green, false);
});

Deno.test("workloads without pods are placed first, and then count as running or as not fitting", async () => {
  const answerFor = async (replicas: number) =>
    answerIn(
      await benchOn([...zonedNodes(3), workload("Deployment", "web", replicas, requesting(4))], {
        withoutNodes: ["n0"],
      }),
    );
  const { verdict, workloads: [web] } = await answerFor(3);
  assert.deepEqual([verdict, web?.before, web?.pods.moved], ["fits", 3, 1]);
  assert.equal((await answerFor(7)).pods.unfit, 3);
});

Deno.test("a volume that the dump lacks stays in the zone of its pod, and the report says so", async () => {
  const cluster = [...zonedNodes(6), ...podsOf("StatefulSet", "db", ["n2"], requesting(1, mounting("data")))];
  const oneNode = await benchOn(cluster, { withoutNodes: ["n2"] });
  assert.deepEqual(oneNode.placed, [["default/db-0", "n5"]]);
  assert.match(oneNode.report.assumptions[0]?.assumed ?? "", /lacks the claim, so the volume is taken to be in c/);
  assert.equal(answerIn(await benchOn(cluster, { withoutNodes: ["zone=c"] })).verdict, "does not fit");
});

Deno.test("an evicted pod of another scheduler makes the verdict unknown, unless a profile has its name", async () => {
  const cluster = [
    ...zonedNodes(2),
    ...podsOf("Deployment", "job", ["n0"], requesting(1, { schedulerName: "volcano" })),
  ];
  const alone = await benchOn(cluster, { withoutNodes: ["n0"] });
  assert.deepEqual([answerIn(alone).verdict, alone.report.green], ["unknown", false]);
  const profiles = [{ schedulerName: "default-scheduler" }, { schedulerName: "volcano" }];
  const config = { apiVersion: "kubescheduler.config.k8s.io/v1", kind: "KubeSchedulerConfiguration", profiles };
  const modelled = await benchOn(cluster, (at) => ({ withoutNodes: ["n0"], schedulerConfig: [`${at}/c.yaml`] }), {
    "c.yaml": [config],
  });
  assert.deepEqual(modelled.placed, [["default/job-0", "n1"]]);
});

Deno.test("--without-nodes says whether each budget lets a drain through", async () => {
  const drainWith = async (spec: object) => {
    const budget = {
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata: { name: "web" },
      spec: { selector: { matchLabels: { app: "web" } }, ...spec },
    };
    const cluster = [...zonedNodes(3), budget, ...podsOf("Deployment", "web", ["n0", "n0", "n1"], requesting(1))];
    return answerIn(await benchOn(cluster, { withoutNodes: ["n0"] })).budgets[0]?.drain;
  };
  assert.equal(await drainWith({ minAvailable: 1 }), "at once");
  assert.equal(await drainWith({ maxUnavailable: "30%" }), "in steps");
  assert.equal(await drainWith({ maxUnavailable: 0 }), "blocked");
});

Deno.test("a question that could only be answered with yes is refused", async () => {
  const cluster = [...zonedNodes(3), ...podsOf("Pod", "p", ["n0"], requesting(1))];
  await assert.rejects(benchOn(cluster, { withoutNodes: ["zone=d"] }), {
    message: /selects no node/,
    hint: "zone is a, b, c",
  });
  await assert.rejects(benchOn(cluster, { withoutNodes: ["zone in ("] }), /is not a label selector/);
  await assert.rejects(add(cluster, [priorityClass("high", 1)]), /it has no pod and no workload/);
  await assert.rejects(benchOn(cluster.slice(3), { withoutNodes: ["n0"] }), /has no Node/);
  await assert.rejects(benchOn(cluster, { fewestNodes: true, pods: 3 }), /--pods goes without --fewest-nodes/);
});

Deno.test("the page shows names as text, and no file has the value of a variable", async () => {
  const containers = [{ name: "c", image: "app", env: [{ name: "PASSWORD", value: "hunter2" }] }];
  const outcome = await add(
    [node("n0", { pool: "<script>" }), ...podsOf("Deployment", "old", ["n0"], { containers })],
    [workload("Deployment", "new", 1, { containers })],
  );
  assert.match(outcome.html, /&lt;script&gt;/);
  assert.doesNotMatch(outcome.html, /<script>/);
  assert.doesNotMatch(JSON.stringify(outcome), /hunter2/);
});

Deno.test("--add refuses the pods that violate their namespace's Pod Security level", async () => {
  const labels = { "pod-security.kubernetes.io/enforce": "baseline" };
  const cluster = [...zonedNodes(1), { apiVersion: "v1", kind: "Namespace", metadata: { name: "strict", labels } }];
  const outcome = await add(cluster, [
    workload("Deployment", "strict/host", 1, requesting(1, { hostNetwork: true })),
    workload("Deployment", "strict/plain", 1, requesting(1)),
  ]);
  assert.deepEqual([outcome.report.green, answerIn(outcome).pods.placed], [false, 1]);
  assert.match(capacityText(outcome.report, 1_000), /violates PodSecurity "baseline:latest"/);
});

Deno.test("--add gets a stand-in for what it lacks only if the cluster's input has no object of that kind", async () => {
  const runtimeClass = { apiVersion: "node.k8s.io/v1", kind: "RuntimeClass", metadata: { name: "a" }, handler: "a" };
  const claimOf = (storageClassName: string) => ({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "data" },
    spec: { ...volumeClaimTemplates[0]?.spec, storageClassName },
  });
  const cases: [present: object[], spec: Partial<PodSpec>, others: object[], reason: RegExp][] = [
    [[priorityClass("low", 1)], { priorityClassName: "high" }, [], /no PriorityClass with name high/],
    [[runtimeClass], { runtimeClassName: "kata" }, [], /RuntimeClass "kata" not found/],
    [[storageClass], mounting("data"), [claimOf("gp2")], /unbound immediate/],
    [zonalClaim("other", "a"), mounting("data"), [], /"data" not found/],
  ];
  for (const [present, spec, others, reason] of cases) {
    const application = [workload("Deployment", "web", 1, requesting(1, spec)), ...others];
    assert.equal((await add(zonedNodes(1), application)).report.green, true, `${reason}`);
    assert.match(answerIn(await add([...zonedNodes(1), ...present], application)).workloads[0]?.reason ?? "", reason);
  }
  const claimless = [workload("Deployment", "web", 1, requesting(1, mounting("data")))];
  assert.equal((await add([...zonedNodes(1), storageClass], claimless)).report.green, true);
});

Deno.test("--without-nodes is unknown if pods would stay Pending while the lost Nodes are only unreachable", async () => {
  const answerWith = async (more: object) => {
    const labelSelector = { matchLabels: { app: "web" } };
    const spread = { maxSkew: 1, topologyKey: zoneLabel, whenUnsatisfiable: "DoNotSchedule", labelSelector, ...more };
    const pods = podsOf(
      "Deployment",
      "web",
      ["n0", "n1", "n2"],
      requesting(1, { topologySpreadConstraints: [spread] }),
    );
    return answerIn(await benchOn([...zonedNodes(3), ...pods], { withoutNodes: ["zone=c"] }));
  };
  assert.match(verdictText(await answerWith({})), /^Unknown\. .* only unreachable, .* Pending: deployment\/web/);
  assert.equal((await answerWith({ nodeTaintsPolicy: "Honor" })).verdict, "fits");
});

Deno.test("--add says if it has put the pods of a ReadWriteOnce claim on several nodes", async () => {
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", ...volumeClaimTemplates[0] };
  const summaryOf = async (replicas: number) => {
    const web = workload("Deployment", "web", replicas, requesting(5, mounting("data")));
    return answerIn(await add([node("n0"), node("n1"), storageClass], [web, claim])).summary;
  };
  assert.match(await summaryOf(2), /^A new pod may never start.* claims: persistentvolumeclaim\/data\./);
  assert.doesNotMatch(await summaryOf(1), /ReadWriteOnce/);
});

Deno.test("a provider's label names a node's pool before a label of the user's own", async () => {
  const labels = { NodeGroup: "mine", "eks.amazonaws.com/nodegroup": "apps" };
  const outcome = await benchOn([
    { ...node("n0"), metadata: { name: "n0", labels } },
    ...podsOf("Pod", "a", ["n0"], requesting(1)),
  ]);
  assert.deepEqual(answerIn(outcome).pools.map(({ name }) => name), ["apps"]);
});

Deno.test("--add keeps the labels of a Namespace that it lists again, and provisions nothing for an absent volume", async () => {
  const namespace = (labels: object) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name: "strict", labels } });
  const strict = await add([...zonedNodes(1), namespace({ "pod-security.kubernetes.io/enforce": "baseline" })], [
    namespace({ team: "shop" }),
    workload("Deployment", "strict/host", 1, requesting(1, { hostNetwork: true })),
  ]);
  const spec = { ...volumeClaimTemplates[0]?.spec, volumeName: "absent" };
  const pinned = await add([...zonedNodes(1), ...zonalClaim("other", "a")], [
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec },
    workload("Deployment", "web", 1, requesting(1, mounting("data"))),
  ]);
  assert.deepEqual([strict.report.green, pinned.report.green], [false, false]);
});
