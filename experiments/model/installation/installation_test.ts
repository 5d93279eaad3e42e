/** `tests/soak/installation_test.ts` compares generated applications with Kubernetes. These cases need no such program. */
import assert from "node:assert/strict";
import { asRecord, setPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { programPath, testWith } from "../../../platform/deno/test_tools.ts";
import { apart, node, podsOf, requesting, workload, zonedNodes } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { hostLabel } from "../../objects/shapes.ts";
import { contentsOf } from "../contents.ts";
import type { Release } from "../helm/releases.ts";
import { releaseWith } from "../helm/testing.ts";
import { installApplication } from "./installation.ts";

/** Returns the verdict, the summary and the reasons. */
async function add(cluster: readonly object[], application: readonly object[]): Promise<string> {
  const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": application });
  const { verdict, summary, workloads } = answerIn(outcome);
  return `${verdict}: ${summary} ${workloads.flatMap(({ reason }) => reason ?? [])}`;
}

function objectOf(type: string, name: string, fields: object = {}): KubeObject {
  const [apiVersion = "", kind = ""] = type.split(" ");
  return { apiVersion, kind, metadata: { name }, ...fields };
}

function classOf(provisioner: string, volumeBindingMode = "WaitForFirstConsumer"): KubeObject {
  return objectOf("storage.k8s.io/v1 StorageClass", "standard", { provisioner, volumeBindingMode });
}

function claimSpec(storage: string, mode = "ReadWriteOnce") {
  return { accessModes: [mode], storageClassName: "standard", resources: { requests: { storage } } };
}

const claimOf = (storage: string, mode?: string) =>
  objectOf("v1 PersistentVolumeClaim", "data", { spec: claimSpec(storage, mode) });
const mounting = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
const quota = (hard: object, used: object = {}) =>
  objectOf("v1 ResourceQuota", "q", { spec: { hard }, status: { used } });
const range = (limit: object) => objectOf("v1 LimitRange", "l", { spec: { limits: [limit] } });
const web = workload("Deployment", "web", 1, requesting(1));
const nodes = [node("n0"), node("n1")];

function database(replicas: number, ...sizes: string[]): KubeObject {
  const volumeClaimTemplates = sizes.map((size, i) => ({ metadata: { name: `data${i}` }, spec: claimSpec(size) }));
  return workload("StatefulSet", "db", replicas, requesting(1), { volumeClaimTemplates });
}

Deno.test("quotas and LimitRanges apply to claims and other objects, with what only a quota's status counts", async () => {
  const cluster = [...nodes, classOf("disks.example.com")];
  assert.match(await add([...cluster, quota({ "requests.storage": "8Gi" })], [database(2, "4Gi")]), /^fits/);
  assert.match(await add([...cluster, quota({ "requests.storage": "7Gi" })], [database(2, "4Gi")]), /^does.*exceeded/);
  const small = range({ type: "PersistentVolumeClaim", max: { storage: "3Gi" } });
  assert.match(await add([...cluster, small], [database(1, "4Gi")]), /^does not fit.*maximum storage/);
  const secret = objectOf("v1 Secret", "a");
  assert.match(await add([...nodes, quota({ secrets: "2" }, { secrets: "1" })], [web, secret]), /^fits/);
  assert.match(
    await add([...nodes, quota({ secrets: "2" }, { secrets: "2" })], [web, secret]),
    /^does.*refuse an object/,
  );
});

Deno.test("a pod does not fit if its defaults make it invalid, or its account or namespace is going or gone", async () => {
  assert.match(
    await add([...nodes, range({ type: "Container", default: { cpu: "500m" } })], [web]),
    /^does.*cpu limit/,
  );
  const named = workload("Deployment", "web", 1, requesting(1, { serviceAccountName: "a" }));
  assert.match(await add([...nodes, objectOf("v1 ServiceAccount", "default")], [named]), /^does.*"a" not found/);
  assert.match(await add(nodes, [named]), /^fits.*Taken to exist.*serviceaccount\/a/);
  const terminating = objectOf("v1 Namespace", "default", { status: { phase: "Terminating" } });
  assert.match(await add([...nodes, terminating], [web]), /^does not fit.*being terminated/);
});

Deno.test("a namespace's node selector confines the added pods", async () => {
  for (const name of ["scheduler.alpha.kubernetes.io/node-selector", "openshift.io/node-selector"]) {
    const namespace = {
      ...objectOf("v1 Namespace", ""),
      metadata: { name: "default", annotations: { [name]: `${hostLabel}=n0` } },
    };
    assert.match(await add([...nodes, namespace], [workload("Deployment", "web", 2, requesting(5))]), /^does.*1 of 2/);
  }
});

Deno.test("an upgrade does not fit if it changes an immutable field, or its new pods are refused", async () => {
  const cluster = [
    ...nodes,
    classOf("disks.example.com"),
    database(1, "1Gi"),
    ...podsOf("StatefulSet", "db", ["n0"], requesting(1)),
  ];
  assert.match(await add(cluster, [database(1, "1Gi")]), /^fits.*neither increase.*rollout.*statefulset\/db/);
  assert.match(await add(cluster, [database(1, "2Gi")]), /^does not fit.*statefulset\/db is invalid/);
  const lower = range({ type: "Container", max: { cpu: "500m" } });
  assert.match(await add([...cluster, lower], [database(1, "1Gi")]), /^does not fit/);
  const larger = range({ type: "Container", defaultRequest: { memory: "33Gi" } });
  assert.match(await add([...cluster, larger], [database(1, "1Gi")]), /^does not fit.*Insufficient memory/);
});

Deno.test("an upgrade without replicas keeps the number of the pods, also under an autoscaler", async () => {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const autoscaler = (minReplicas: number) =>
    objectOf("autoscaling/v2 HorizontalPodAutoscaler", "a", { spec: { scaleTargetRef, minReplicas, maxReplicas: 9 } });
  const cluster = [
    ...nodes,
    workload("Deployment", "web", 3, requesting(1)),
    ...podsOf("Deployment", "web", ["n0", "n0", "n1"], requesting(1)),
  ];
  const larger = workload("Deployment", "web", 0, requesting(5), { replicas: undefined });
  assert.match(await add(cluster, [larger, autoscaler(2)]), /^unknown.*spec\.replicas.*2 of 3 added/);
  const huge = workload("Deployment", "web", 0, requesting(100), { replicas: undefined });
  assert.match(await add(cluster, [huge]), /^does not fit/);
  assert.match(await add([...cluster, autoscaler(2)], [larger]), /^does not fit.*2 of 3 added/);
  assert.match(
    await add([...nodes, workload("Deployment", "web", 0, requesting(1))], [larger]),
    /^unknown.*spec\.replicas/,
  );
  assert.match(await add([...cluster, autoscaler(4)], [larger]), /^does not fit.*2 of 4 added/);
});

Deno.test("replicas under a present autoscaler are doubted if the dump shows that a manifest stated them", async () => {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const autoscaler = objectOf("autoscaling/v2 HorizontalPodAutoscaler", "a", {
    spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 9 },
  });
  const stated = workload("Deployment", "web", 2, requesting(1));
  const unstated = workload("Deployment", "web", 0, requesting(1), { replicas: undefined });
  const answerFor = (record: object) => {
    const live = { ...stated, metadata: { ...stated.metadata, uid: "1", generation: 2, ...record } };
    return add([...nodes, live, autoscaler], [unstated, autoscaler]);
  };
  const applied = (manifest: KubeObject) => ({
    annotations: { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(manifest) },
  });
  const owning = (manager: string, ...fields: string[]) => {
    const fieldsV1 = { "f:spec": Object.fromEntries(fields.map((field) => [field, {}])) };
    return { manager, operation: "Update", fieldsType: "FieldsV1", fieldsV1 };
  };
  const doubted = /^unknown.*spec\.replicas of deployment\/web/;
  assert.match(await answerFor(applied(stated)), doubted);
  assert.match(await answerFor({ managedFields: [owning("helm", "f:selector", "f:replicas")] }), doubted);
  assert.match(await answerFor(applied(unstated)), /^fits/);
  const scaled = [owning("helm", "f:selector"), owning("kube-controller-manager", "f:replicas")];
  assert.match(await answerFor({ managedFields: scaled }), /^fits/);
  // The API records no manager for an autoscaler that changes a number which nobody has stated.
  assert.match(await answerFor({ managedFields: [owning("helm", "f:selector")] }), /^fits/);
  assert.match(await answerFor({}), /^fits/);
});

Deno.test("the summary names a release of the same chart that the application does not upgrade", async () => {
  const release = (name: string, chart: string) => {
    const made = workload("Deployment", name, 1, requesting(1));
    const labels = { "helm.sh/chart": chart, "app.kubernetes.io/instance": name };
    return { ...made, metadata: { ...made.metadata, labels } };
  };
  const cluster = [...nodes, release("prod", "shop-1.2.0")];
  assert.match(await add(cluster, [release("release", "shop-1.3.0")]), /^fits.*second installation.*: prod\./);
  assert.doesNotMatch(await add(cluster, [release("prod", "shop-1.3.0")]), /second installation/);
});

Deno.test("an upgrade has the hooks of helm upgrade, and an installation those of helm install", async () => {
  const hook = (name: string) =>
    objectOf("batch/v1 Job", "", {
      metadata: { name, annotations: { "helm.sh/hook": name } },
      spec: { template: { spec: requesting(9, { restartPolicy: "Never" }) } },
    });
  const installed = [...nodes, web, ...podsOf("Deployment", "web", ["n0"], requesting(1))];
  assert.match(await add(nodes, [web, hook("pre-upgrade")]), /^fits/);
  assert.match(await add(nodes, [web, hook("pre-install")]), /^does not fit/);
  assert.match(await add(installed, [web, hook("pre-upgrade")]), /^does not fit/);
  assert.match(await add(installed, [web, hook("pre-install")]), /^fits/);
});

testWith(
  ["mkfifo"],
  "in a pipe, a hook of one command of Helm does not displace the other's hook of the same name",
  async () => {
    const hook = (when: string, cpus: number) =>
      objectOf("batch/v1 Job", "", {
        metadata: { name: "migrate", annotations: { "helm.sh/hook": when } },
        spec: { template: { spec: requesting(cpus, { restartPolicy: "Never" }) } },
      });
    const directory = await Deno.makeTempDir();
    const pipe = `${directory}/pipe`;
    async function verdictOn(cluster: readonly object[], hooks: readonly object[]): Promise<string> {
      const text = [web, ...hooks].map((each) => JSON.stringify(each)).join("\n---\n");
      const [outcome] = await Promise.all([benchOn(cluster, { add: [pipe] }), Deno.writeTextFile(pipe, text)]);
      return answerIn(outcome).verdict;
    }
    try {
      await new Deno.Command(programPath("mkfifo"), { args: [pipe] }).output();
      const installed = [...nodes, web, ...podsOf("Deployment", "web", ["n0"], requesting(1))];
      assert.equal(await verdictOn(nodes, [hook("pre-install", 9), hook("pre-upgrade", 1)]), "does not fit");
      assert.equal(await verdictOn(installed, [hook("pre-upgrade", 9), hook("pre-install", 1)]), "does not fit");
      assert.equal(await verdictOn(installed, [hook("pre-upgrade", 1), hook("pre-install", 9)]), "fits");
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  },
);

Deno.test("the summary doubts an unusual node port, and an object that another release may have", async () => {
  const service = (name: string, nodePort: number) =>
    objectOf("v1 Service", name, { spec: { type: "NodePort", ports: [{ port: 80, nodePort }] } });
  assert.match(await add(nodes, [web, service("a", 443)]), /^unknown.*the node port 443/);
  const ingressClass = (release: string) =>
    objectOf("networking.k8s.io/v1 IngressClass", "", {
      metadata: {
        name: "a",
        labels: { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": release },
      },
      spec: { controller: "example.com/a" },
    });
  assert.match(await add(nodes, [web, ingressClass("new")]), /^fits/);
  assert.match(
    await add([...nodes, ingressClass("old")], [web, ingressClass("new")]),
    /^unknown.*ingressclass\/a .*the release old/,
  );
});

Deno.test("an upgrade's pod needs another node if its own is cordoned or tainted", async () => {
  const upgrade = workload("Deployment", "web", 1, requesting(5));
  const running = [upgrade, ...podsOf("Deployment", "web", ["n0"], requesting(5))];
  for (const spec of [{ unschedulable: true }, { taints: [{ key: "a", effect: "NoSchedule" }] }]) {
    assert.match(await add([node("n0", { spec }), node("n1"), ...running], [upgrade]), /^fits: 1 of 1 added/);
    assert.match(await add([node("n0", { spec }), node("n1", { cpu: 4 }), ...running], [upgrade]), /^does not fit/);
  }
});

Deno.test("a node port that another Service has keeps an application out", async () => {
  const service = (name: string) =>
    objectOf("v1 Service", name, { spec: { type: "NodePort", ports: [{ port: 80, nodePort: 30_080 }] } });
  assert.match(await add([...nodes, service("a")], [web, service("a")]), /^fits/);
  assert.match(await add([...nodes, service("a")], [web, service("b")]), /^does not fit.*30080, which service\/a has/);
});

Deno.test("a new volume of a node's own disk keeps its pods on that node, also if the chart brings the class", async () => {
  const application = [
    claimOf("1Gi"),
    workload("Deployment", "web", 2, requesting(1, { ...mounting, ...apart("web", hostLabel) })),
  ];
  assert.match(await add([...nodes, classOf("rancher.io/local-path")], application), /^does not fit/);
  assert.match(await add(nodes, [classOf("rancher.io/local-path"), ...application]), /^does not fit/);
});

Deno.test("new volumes use up their driver's capacity", async () => {
  const driver = objectOf("storage.k8s.io/v1 CSIDriver", "a.example.com", { spec: { storageCapacity: true } });
  const capacity = objectOf("storage.k8s.io/v1 CSIStorageCapacity", "a", {
    storageClassName: "standard",
    capacity: "7Gi",
    nodeTopology: {},
  });
  for (const mode of ["WaitForFirstConsumer", "Immediate"]) {
    const cluster = [...nodes, classOf("a.example.com", mode)];
    assert.match(await add([...cluster, driver, capacity], [database(2, "3Gi")]), /^fits/);
    assert.match(await add([...cluster, driver, capacity], [database(2, "4Gi")]), /^does not fit.*free storage/);
    assert.match(await add([...cluster, capacity], [database(2, "4Gi")]), /^does not fit/);
    assert.match(await add([...cluster, driver, capacity], [database(1, "4Gi", "4Gi")]), /^unknown.*not together/);
    assert.match(await add([...cluster, driver], [database(1, "4Gi")]), /^unknown.*which the input lacks/);
  }
});

Deno.test("a claim is doubted if its driver is on no node, or makes volumes for one node only", async () => {
  const csiNode = (...names: string[]) =>
    objectOf("storage.k8s.io/v1 CSINode", "n0", { spec: { drivers: names.map((name) => ({ name, nodeID: "a" })) } });
  const cluster = [...zonedNodes(1), classOf("kubernetes.io/aws-ebs")];
  const user = workload("Deployment", "web", 1, requesting(1, mounting));
  assert.match(await add([...cluster, csiNode("ebs.csi.aws.com")], [user, claimOf("1Gi")]), /^fits/);
  assert.match(await add([...cluster, csiNode()], [user, claimOf("1Gi")]), /^unknown.*lacks the CSI driver.*data/);
  assert.match(await add(cluster, [user, claimOf("1Gi", "ReadWriteMany")]), /^unknown.*volumes for one/);
});

Deno.test("the summary names the webhooks that would see an added pod", async () => {
  const rules = [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] }];
  const webhook = (name: string, matchLabels: object) =>
    objectOf("admissionregistration.k8s.io/v1 MutatingWebhookConfiguration", name, {
      webhooks: [{ name: "a.example.com", rules, objectSelector: { matchLabels } }],
    });
  const text = await add([...nodes, webhook("mesh", { app: "web" }), webhook("other", { app: "db" })], [web]);
  assert.match(text, /^unknown.*Webhooks .* are not run: mesh\./);
});

Deno.test("a kubectl get without -A never fits, if its objects show that", async () => {
  const real = (status: object = {}) => {
    const made = node("n0");
    return { ...made, metadata: { ...made.metadata, resourceVersion: "1" }, status: { ...made.status, ...status } };
  };
  const pods = podsOf("Deployment", "old", ["n0"], requesting(1));
  const kubelet = { nodeInfo: { containerRuntimeVersion: "containerd://2.0.0" }, images: [{ names: ["a"] }] };
  assert.match(await add([real(), ...pods], [web]), /^fits/);
  assert.match(
    await add([real(kubelet), ...pods], [web]),
    /^unknown: The dump covers only some namespaces \(default\)/,
  );
  assert.match(await add([real(), ...pods, objectOf("v1 ServiceAccount", "default")], [web]), /^unknown/);
});

Deno.test("a pod that names no ServiceAccount may project a token, because admission gives it the default one", async () => {
  const volumes = [{ name: "token", projected: { sources: [{ serviceAccountToken: { path: "token" } }] } }];
  assert.match(await add(nodes, [workload("Deployment", "web", 1, requesting(1, { volumes }))]), /^fits/);
  assert.match(await add(nodes, [objectOf("v1 Pod", "a", { spec: requesting(1, { volumes }) })]), /^fits/);
});

Deno.test("only on OpenShift does a DaemonSet skip the nodes that its namespace does not select", async () => {
  const selecting = (name: string) =>
    objectOf("v1 Namespace", "", { metadata: { name: "default", annotations: { [name]: `${hostLabel}=n0` } } });
  const agent = workload("DaemonSet", "agent", 0, requesting(1));
  const project = selecting("openshift.io/node-selector");
  assert.match(await add([...nodes, project], [agent]), /^fits: 1 of 1/);
  assert.match(await add(nodes, [agent, project]), /^fits: 1 of 1/);
  assert.match(await add([...nodes, selecting("scheduler.alpha.kubernetes.io/node-selector")], [agent]), /^does/);
});

Deno.test("an upgrade's pods count against a quota with the init containers that a webhook has added", async () => {
  const initContainers = requesting(1).containers.map((each) => ({ ...each, name: "proxy", restartPolicy: "Always" }));
  const cluster = [...nodes, web, ...podsOf("Deployment", "web", ["n0"], requesting(1, { initContainers }))];
  const application = [web, workload("Deployment", "other", 1, requesting(1))];
  assert.match(await add([...cluster, quota({ cpu: "3" })], application), /^fits/);
  assert.match(await add([...cluster, quota({ cpu: "2" })], application), /^does not fit.*exceeded/);
});

Deno.test("a cluster IP that another Service has keeps an application out", async () => {
  const service = (name: string, clusterIP: string) =>
    objectOf("v1 Service", name, { spec: { clusterIP, ports: [{ port: 80 }] } });
  assert.match(await add([...nodes, service("a", "None")], [web, service("b", "None")]), /^fits/);
  assert.match(await add([...nodes, service("a", "10.96.0.9")], [web, service("a", "10.96.0.9")]), /^fits/);
  assert.match(
    await add([...nodes, service("a", "10.96.0.9")], [web, service("b", "10.96.0.9")]),
    /^does not fit.*10\.96\.0\.9, which service\/a has/,
  );
});

Deno.test("another application's Job whose pods are refused does not count against a question", async () => {
  const stuck = objectOf("batch/v1 Job", "", {
    metadata: { name: "stuck", uid: "a" },
    spec: { template: { spec: requesting(1, { serviceAccountName: "absent" }) } },
  });
  const cluster = [...nodes, stuck, objectOf("v1 ServiceAccount", "default")];
  assert.match(await add(cluster, [web]), /^fits.*pending before, and still are: 1/);
  assert.equal(answerIn(await benchOn(cluster, { fewestNodes: true })).verdict, "fits");
});

Deno.test("the summary names a webhook that would see an added object other than a pod", async () => {
  const rules = [{ operations: ["CREATE"], apiGroups: ["apps"], apiVersions: ["*"], resources: ["deployments"] }];
  const webhook = objectOf("admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration", "policy", {
    webhooks: [{ name: "a.example.com", rules }],
  });
  assert.match(await add([...nodes, webhook], [web]), /^unknown.*are not run: policy/);
});

Deno.test("an upgrade is doubted if its pods' rule about other pods no longer holds", async () => {
  const pod = requesting(1, apart("web", hostLabel));
  const set = workload("StatefulSet", "db", 1, pod);
  const cluster = [node("n0"), { ...set, status: { replicas: 1 } }, ...podsOf("StatefulSet", "db", ["n0"], pod)];
  assert.match(await add(cluster, [set]), /^fits/);
  assert.match(
    await add([...cluster, ...podsOf("Deployment", "web", ["n0"], requesting(1))], [set]),
    /^unknown: These workloads may get stuck/,
  );
});

Deno.test("the further pods of an upgrade get the sidecar that a webhook has injected into the present ones", async () => {
  const initContainers = requesting(3).containers.map((each) => ({
    ...each,
    name: "istio-proxy",
    restartPolicy: "Always",
  }));
  const cluster = [node("n0"), database(1), ...podsOf("StatefulSet", "db", ["n0"], requesting(1, { initContainers }))];
  assert.match(await add(cluster, [database(2)]), /^fits/);
  assert.match(await add(cluster, [database(3)]), /^does not fit/);
  const optedOut = (set: KubeObject) => {
    setPath(asRecord(set), ["spec", "template", "metadata", "annotations"], { "sidecar.istio.io/inject": "false" });
    return set;
  };
  assert.match(await add(cluster, [optedOut(database(3))]), /^unknown.*new setting/);
  assert.match(await add([...cluster, optedOut(database(1))], [optedOut(database(3))]), /^unknown.*new setting/);
  assert.match(await add(cluster, [optedOut(database(1, "1Gi"))]), /^does not fit.*statefulset\/db is invalid/);
});

/** Installs the objects as a chart's, and returns the codes of the remarks. */
async function codesOfChart(
  present: readonly KubeObject[],
  given: readonly KubeObject[],
  fields: Partial<Release> = {},
): Promise<string[]> {
  const cluster = uncheckedInput([...nodes, ...present]);
  const read = { application: uncheckedInput(given), release: releaseWith(given, { namespace: "default", ...fields }) };
  const { remarks } = await installApplication(read, cluster, contentsOf(cluster), {}, {
    version: {},
    schedulerNames: ["default-scheduler"],
  });
  return remarks.map(({ code }) => code);
}

Deno.test("a chart's Namespace comes too late only if it is the release's own, and the cluster lacks it", async () => {
  const own = objectOf("v1 Namespace", "default");
  const other = objectOf("v1 Namespace", "other");
  for (const [present, brought, expected] of [[other, own, true], [own, own, false], [other, other, false]] as const) {
    assert.deepEqual((await codesOfChart([present], [brought, web])).includes("not-modelled"), expected);
  }
});
