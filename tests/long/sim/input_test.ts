/** Other people's manifests and dumps, from the reader to a virtual run. */
import assert from "node:assert/strict";
import type { ExperimentReport } from "../../../experiments/engine/analysis/report.ts";
import { deployment, manifestText } from "../../kit/objects.ts";
import { runWith } from "../../sim/virtual_experiment.ts";

const small = { controlPlanes: 1, workers: 2, zones: 2 };

function eventsOf({ runs }: ExperimentReport, name: string): string[] {
  return runs.flatMap(({ timeline }) => timeline).filter(({ event }) => event === name)
    .map(({ object, cause }) => `${object} ${cause}`);
}

Deno.test("an application starts although it selects pools, zones, GPUs and classes that the cluster lacks", async () => {
  const container = { name: "c", image: "a", resources: { limits: { cpu: 40, "example.com/gpu": 1 } } };
  const report = await runWith([
    deployment("web", {
      nodeSelector: { pool: "apps", "topology.kubernetes.io/zone": "eu-west-1a", "kubernetes.io/arch": "arm64" },
      volumes: [{ name: "tls", secret: { secretName: "tls" } }],
      readinessGates: [{ conditionType: "example.com/registered" }],
    }),
    deployment("model", { nodeSelector: { pool: "gpu" }, containers: [container], runtimeClassName: "nvidia" }),
    deployment("agent", { priorityClassName: "system-cluster-critical", schedulerName: "other" }),
  ], (file) => ({
    cluster: { ...small, manifests: [file] },
    steps: [{ restart: "deploy/model" }, { wait: "deploy/model" }],
  }));
  assert.deepEqual([report.runs[0]?.problems, report.variants[0]?.setup.workers], [[], 4]);
  assert.match(eventsOf(report, "scheduled").join(), /^pod\/model-\S+ to worker-[34]/);
  assert.match(report.assumptions.map(({ assumed }) => assumed).join(), /zone-a stands in for eu-west-1a/);
});

Deno.test("a run names each workload that cannot start, with what it lacks", async () => {
  const apart = { labelSelector: { matchLabels: { app: "spread" } }, topologyKey: "kubernetes.io/hostname" };
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } };
  const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
  const { runs: [result] } = await runWith([
    deployment("spread", { affinity }, { replicas: 3 }),
    { apiVersion: "v1", kind: "Namespace", metadata: { name: "strict", labels } },
    deployment("root", {}, { namespace: "strict" }),
  ], (file) => ({ cluster: { ...small, manifests: [file] }, steps: [{ kill: "worker-1" }] }));
  assert.match(result?.problems[0] ?? "", /deployment\/spread cannot start: .*anti-affinity/);
  assert.match(result?.problems[0] ?? "", /deployment\/strict\/root cannot start: its pods are forbidden: violates/);
});

Deno.test("a volume of a stand-in StorageClass keeps its pod in its zone", async () => {
  const spec = { storageClassName: "gp3", accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const report = await runWith(
    [
      { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec },
      deployment("db", { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }),
    ],
    (file) => ({ cluster: { ...small, manifests: [file] }, steps: [{ drain: "node-of/deploy/db" }, { sleep: "5s" }] }),
  );
  assert.match(eventsOf(report, "unschedulable").join(), /node affinity/);
});

Deno.test("two pods on different nodes cannot share a volume of a stand-in StorageClass", async () => {
  const spec = { storageClassName: "gp3", accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  const apart = { labelSelector: { matchLabels: { app: "db" } }, topologyKey: "kubernetes.io/hostname" };
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } };
  const { runs: [result] } = await runWith([
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec },
    deployment("db", { volumes, affinity }, { replicas: 2 }),
  ], (file) => ({ cluster: { ...small, zones: 1, manifests: [file] }, steps: [{ kill: "worker-1" }] }));
  assert.match(result?.problems[0] ?? "", /deployment\/db cannot start: .*Multi-Attach error/);
});

Deno.test("a volume of a stand-in StorageClass follows its pod in the full simulation, where kubelets have few rights", async () => {
  const spec = { storageClassName: "gp3", accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const report = await runWith([
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec },
    deployment("db", { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }),
  ], (file) => ({
    cluster: { ...small, zones: 1, manifests: [file] },
    steps: [{ drain: "node-of/deploy/db" }, { wait: "deploy/db", timeout: "10s" }, {
      kill: "control-plane-0",
      for: "1s",
    }],
  }));
  assert.deepEqual([report.runs[0]?.problems, report.variants[0]?.setup.simulation], [[], "full"]);
});

function node(name: string, zone: string, spec: object = {}): object {
  // A kubelet may not give its own Node a role.
  const role = { "node-role.kubernetes.io/worker": "" };
  const labels = { "topology.kubernetes.io/zone": zone, "kubernetes.io/arch": "arm64", ...role };
  const allocatable = { cpu: "1900m", memory: "7Gi", pods: "29" };
  return { apiVersion: "v1", kind: "Node", metadata: { name, labels }, spec, status: { allocatable } };
}

const oneCpu = {
  containers: [{ name: "c", image: "a", resources: { requests: { cpu: "1" } } }],
  nodeSelector: { "kubernetes.io/arch": "arm64" },
};

/** @param owner the controller's apiVersion, kind and name */
function pod(name: string, owner: string, labels: object, spec: object, phase = "Running"): object {
  const [apiVersion, kind, ownerName] = owner.split(" ");
  const ownerReferences = [{ apiVersion, kind, name: ownerName, uid: owner, controller: true }];
  const annotations = kind === "Node" ? { "kubernetes.io/config.mirror": "1" } : {};
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, labels, annotations, ownerReferences },
    spec: { containers: [{ name: "c", image: "sauropod.dev/echo:1" }], ...spec },
    status: { phase, conditions: [{ type: "Ready", status: phase === "Running" ? "True" : "False" }] },
  };
}

const nodeNames = ["ip-1.internal", "ip-2.internal", "ip-3.internal"] as const;
const webLabels = { app: "web", "pod-template-hash": "abc" };

/** The dump has no ReplicaSet and no ControllerRevision, as `kubectl get nodes,pods,deploy,sts,ds` prints it. */
const dump = [
  node(nodeNames[0], "eu-1a"),
  node(nodeNames[1], "eu-1b"),
  node(nodeNames[2], "eu-1b", { unschedulable: true }),
  deployment("web", oneCpu, { replicas: 3 }),
  pod("web-abc-1", "apps/v1 ReplicaSet web-abc", webLabels, { ...oneCpu, nodeName: nodeNames[0] }),
  pod("web-abc-2", "apps/v1 ReplicaSet web-abc", webLabels, { ...oneCpu, nodeName: nodeNames[1] }),
  pod("web-abc-3", "apps/v1 ReplicaSet web-abc", webLabels, oneCpu, "Pending"),
  { ...deployment("db"), kind: "StatefulSet" },
  pod("db-0", "apps/v1 StatefulSet db", { app: "db", "controller-revision-hash": "db-7" }, { nodeName: nodeNames[0] }),
  { ...deployment("agent"), kind: "DaemonSet" },
  ...nodeNames.map((nodeName, i) =>
    pod(`agent-${i}`, "apps/v1 DaemonSet agent", { app: "agent", "controller-revision-hash": "9" }, { nodeName })
  ),
  pod("proxy", `v1 Node ${nodeNames[0]}`, {}, { nodeName: nodeNames[0] }),
  pod("pg-1", "db.example/v1 Cluster pg", {}, { nodeName: nodeNames[1], dnsPolicy: "OfANewerVersion" }),
  pod("report-1", "batch/v1 Job report", {}, { nodeName: nodeNames[1], restartPolicy: "Never" }),
  pod("report-0", "batch/v1 Job report", {}, { ...oneCpu, nodeName: nodeNames[1] }, "Succeeded"),
  pod("gang-1", "batch.example/v1 Job gang", {}, { schedulerName: "other" }, "Pending"),
];

Deno.test("a dump reproduces itself, and a drain of one of its nodes moves only what a controller replaces", async () => {
  const report = await runWith(dump, (from) => ({
    cluster: { controlPlanes: 1, from },
    steps: [{ sleep: "10m" }, { drain: nodeNames[0] }, { sleep: "10s" }],
  }));
  const [result] = report.runs;
  assert.deepEqual([result?.problems, report.caveats], [[], []]);
  assert.deepEqual(result?.timeline.filter(({ atMs }) => atMs > 0 && atMs < 600_000), []);
  assert.deepEqual(eventsOf(report, "evicted").map((each) => each.split(" ")[0]).sort(), ["pod/db-0", "pod/web-abc-1"]);
  assert.deepEqual(eventsOf(report, "scheduled"), [`pod/db-0 to ${nodeNames[1]}`]);
  const listed = report.assumptions.map(({ object }) => object);
  for (const name of ["cluster/pg", "pod/pg-1", "job/report", "replicaset/web-abc"]) {
    assert.ok(listed.includes(name), name);
  }
});

Deno.test("a run says so if its cluster does not begin as the dump does", async () => {
  const { caveats } = await runWith([...dump, node("ip-4.internal", "eu-1a")], (from) => ({
    cluster: { controlPlanes: 1, from },
    steps: [{ kill: "zone=eu-1a", for: "1m" }],
  }));
  assert.match(caveats.join(), /have appeared: pod\/agent-.*now have a node: pod\/web-abc-3/);
});

/** Returns the report of a run on one node and these objects, which must begin as they do. */
async function runOnDump(
  objects: readonly object[],
  steps: object[] = [{ kill: "n1", for: "1m" }],
): Promise<ExperimentReport> {
  const report = await runWith([node("n1", "eu-1a"), ...objects], (from) => ({
    cluster: { controlPlanes: 1, from },
    steps,
  }));
  assert.deepEqual([report.runs[0]?.problems, report.caveats], [[], []]);
  return report;
}

Deno.test("a dump is restored although its classes are missing or have changed, and each change is listed", async () => {
  const { assumptions } = await runOnDump([
    node("n2", "eu-1a", { taints: [{ key: "node.kubernetes.io/disk-pressure", effect: "NoSchedule" }] }),
    pod("vm", "batch.example/v1 Job a", {}, { nodeName: "n1", runtimeClassName: "kata", overhead: { cpu: "250m" } }),
    pod("early", "batch.example/v1 Job a", {}, { nodeName: "n1", priorityClassName: "high", priority: 5 }),
    { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name: "high" }, value: 7 },
    { apiVersion: "policy/v1beta1", kind: "PodDisruptionBudget", metadata: { name: "old", namespace: "default" } },
  ]);
  const listed = assumptions.map(({ object, field }) => `${object} ${field}`.trim());
  for (const each of ["pod/early spec.priority", "policy/v1beta1 PodDisruptionBudget", "node/n2 spec.taints"]) {
    assert.ok(listed.includes(each), each);
  }
  assert.ok(!listed.includes("pod/vm spec.overhead"));
});

const claimSpec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };

Deno.test("a pod that replaces one of a dump gets a new ephemeral volume, in any zone", async () => {
  const spec = { ...claimSpec, storageClassName: "gp3" };
  const volumes = [{ name: "tmp", ephemeral: { volumeClaimTemplate: { spec } } }];
  const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: "db-0", uid: "1", controller: true }];
  const report = await runOnDump([
    node("n2", "eu-1b"),
    { ...deployment("db", { volumes }), kind: "StatefulSet" },
    pod("db-0", "apps/v1 StatefulSet db", { app: "db" }, { nodeName: "n1", volumes }),
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "db-0-tmp", ownerReferences }, spec },
  ], [{ drain: "n1" }, { sleep: "30s" }]);
  assert.deepEqual(eventsOf(report, "scheduled"), ["pod/db-0 to n2"]);
});

Deno.test("a cloud's StorageClass is zonal although it has the name of the cluster's default class", async () => {
  const spec = { ...claimSpec, storageClassName: "standard" };
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  const objects = [
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "standard" },
      provisioner: "a.example/pd",
    },
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec },
  ];
  const steps = [{ drain: "node-of/deploy/db" }, { sleep: "5s" }];
  const ofDump = await runOnDump([
    ...objects,
    node("n2", "eu-1b"),
    pod("db-abc-1", "apps/v1 ReplicaSet db-abc", { app: "db" }, { nodeName: "n1", volumes }),
  ], [{ drain: "n1" }, { sleep: "5s" }]);
  const ofManifests = await runWith(
    [...objects, deployment("db", { volumes })],
    (file) => ({ cluster: { ...small, manifests: [file] }, steps }),
  );
  const isStuck = (report: ExperimentReport) => /node affinity/.test(eventsOf(report, "unschedulable").join());
  assert.deepEqual([isStuck(ofDump), isStuck(ofManifests)], [true, true]);
});

Deno.test("a node pool has room for its workload, however many other pools there are", async () => {
  const containers = [{ name: "c", image: "a", resources: { requests: { cpu: 8 } } }];
  const { runs: [result] } = await runWith(
    [
      deployment("db", { nodeSelector: { pool: "db" }, containers }, { replicas: 6 }),
      ...["web", "batch"].map((pool) => deployment(pool, { nodeSelector: { pool } })),
    ],
    (file) => ({ cluster: { ...small, manifests: [file] }, steps: [{ restart: "deploy/db" }, { wait: "deploy/db" }] }),
  );
  assert.deepEqual(result?.problems, []);
});

Deno.test("a workload that no simulated cluster can hold is refused, or named with what it lacks", async () => {
  const fieldsOf = (file: string) => ({ cluster: { ...small, manifests: [file] }, steps: [{ kill: "worker-1" }] });
  const containers = [{ name: "c", image: "a", resources: { requests: { cpu: "1e30", memory: "7Ei" } } }];
  const { runs: [result] } = await runWith([deployment("huge", { containers })], fieldsOf);
  assert.match(result?.problems[0] ?? "", /deployment\/huge cannot start: .*Insufficient cpu/);
  await assert.rejects(
    runWith([deployment("many", {}, { replicas: 2_000_000_000 })], fieldsOf),
    /deployment\/many cannot start: it has 2000000000 replicas/,
  );
});

Deno.test("a step that applies a new version gets the zone that stands in for the first version's", async () => {
  const inZone = (name: string, zone: string, image: string) =>
    deployment(name, { nodeSelector: { "topology.kubernetes.io/zone": zone }, containers: [{ name: "c", image }] });
  const next = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    await Deno.writeTextFile(next, manifestText([inZone("b", "eu-1b", "x:2"), inZone("lost", "nowhere", "x:1")]));
    const report = await runWith([inZone("a", "eu-1a", "x:1"), inZone("b", "eu-1b", "x:1")], (file) => ({
      cluster: { ...small, manifests: [file] },
      steps: [{ apply: next }, { wait: "deploy/b", timeout: "1m" }],
    }));
    assert.deepEqual(report.runs[0]?.problems, []);
    assert.match(eventsOf(report, "scheduled").join(), /^pod\/b-\S+ to worker-2$/);
    assert.match(eventsOf(report, "unschedulable").join(), /^pod\/lost-/);
  } finally {
    await Deno.remove(next);
  }
});

Deno.test("a dump with a Node that no kubelet could register is refused", async () => {
  await assert.rejects(
    runOnDump([node("Bad_Name", "eu-1a")]),
    /cluster\.from: node\/Bad_Name: metadata\.name: Invalid/,
  );
});

Deno.test("a volume that a dump shows in use on two nodes is not taken for a disk", async () => {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  await runOnDump([
    node("n2", "eu-1a"),
    {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: "pv" },
      spec: {
        accessModes: claimSpec.accessModes,
        capacity: { storage: "1Gi" },
        storageClassName: "other",
        csi: { driver: "storage.example.com", volumeHandle: "1" },
      },
    },
    {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "data" },
      spec: { ...claimSpec, storageClassName: "other", volumeName: "pv" },
    },
    ...["n1", "n2"].map((nodeName) => pod(`on-${nodeName}`, "db.example/v1 Cluster pg", {}, { nodeName, volumes })),
  ]);
});

Deno.test("a step selects the zone of a node that has only the deprecated zone label", async () => {
  const labels = { "failure-domain.beta.kubernetes.io/zone": "old-1" };
  const report = await runOnDump([
    { ...node("n2", ""), metadata: { name: "n2", labels } },
    deployment("web"),
    pod("web-abc-1", "apps/v1 ReplicaSet web-abc", webLabels, { nodeName: "n2" }),
  ], [{ kill: "zone-of/deploy/web", for: "1m" }]);
  assert.match(eventsOf(report, "NotReady").join(), /^node\/n2 /);
});
