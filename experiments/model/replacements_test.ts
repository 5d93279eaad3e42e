import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import { node, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";

/** Returns the verdict and the reasons after the loss of `n0`. */
async function lose(...objects: object[]): Promise<string> {
  const { verdict, workloads } = answerIn(
    await benchOn([node("n0"), node("n1"), ...objects], { withoutNodes: ["n0"] }),
  );
  return `${verdict}: ${workloads.flatMap(({ reason }) => reason ?? [])}`;
}

function objectOf(kind: string, name: string, fields: object = {}): object {
  return { apiVersion: "v1", kind, metadata: { name }, ...fields };
}

function withMetadata(pods: readonly Pod[], more: object): Pod[] {
  return pods.map((pod) => ({ ...pod, metadata: { ...pod.metadata, ...more } }));
}

function quotaOf(hard: object, used: object = {}): object {
  return objectOf("ResourceQuota", "q", { spec: { hard }, status: { hard, used } });
}

function rangeOf(limit: object): object {
  return objectOf("LimitRange", "l", { spec: { limits: [{ type: "Container", ...limit }] } });
}

Deno.test("a replacement is admitted by the namespace's present rules", async () => {
  const pods = podsOf(
    "Deployment",
    "web",
    ["n0", "n1"],
    requesting(1, { serviceAccountName: "a", priorityClassName: "b", priority: 1 }),
  );
  const quota = (count: number) => quotaOf({ pods: `${count}` });
  const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
  const systemClass = { apiVersion: "scheduling.k8s.io/v1", value: 2_000_001_000 };
  assert.match(await lose(...pods, quota(2), rangeOf({ min: { cpu: "1" } })), /^fits/);
  assert.match(await lose(...pods, quota(1)), /^does not fit.*exceeded quota/);
  assert.match(
    await lose(
      ...pods,
      rangeOf({ defaultRequest: { memory: "20Gi" } }),
      ...podsOf("Deployment", "b", ["n0"], requesting(1)),
    ),
    /^does.*memory/,
  );
  assert.match(
    await lose(...pods, objectOf("Namespace", "", { metadata: { name: "default", labels } })),
    /^does.*PodSecurity/,
  );
  assert.match(await lose(...pods, objectOf("ServiceAccount", "default")), /^does not fit.*"a" not found/);
  assert.match(
    await lose(...pods, objectOf("PriorityClass", "system-node-critical", systemClass)),
    /^does.*no PriorityClass/,
  );
});

Deno.test("a StatefulSet replaces an outdated pod from its present template, except below its partition", async () => {
  const pods = podsOf("StatefulSet", "db", ["n0"], requesting(1)).map((pod): Pod => (
    { ...pod, metadata: { ...pod.metadata, labels: { app: "db", "controller-revision-hash": "db-1" } } }
  ));
  const set = (updateRevision: string, updateStrategy: object) => {
    const made = workload("StatefulSet", "db", 1, requesting(9), { updateStrategy });
    return { ...made, metadata: { ...made.metadata, uid: "uid-db" }, status: { updateRevision } };
  };
  assert.match(await lose(...pods, set("db-2", { type: "OnDelete" })), /^does not fit.*Insufficient cpu/);
  assert.match(await lose(...pods, set("db-2", { rollingUpdate: { partition: 1 } })), /^fits/);
  assert.match(await lose(...pods, set("db-1", { type: "OnDelete" })), /^fits/);
});

Deno.test("a Job replaces no pod once the lost ones exceed its backoffLimit, unless it ignores disruptions", async () => {
  const pods = podsOf("Job", "a", ["n0", "n0"], requesting(1));
  const job = (spec: object) =>
    objectOf("Job", "a", { apiVersion: "batch/v1", spec: { template: { spec: requesting(1) }, ...spec } });
  const podFailurePolicy = { rules: [{ action: "Ignore", onPodConditions: [{ type: "DisruptionTarget" }] }] };
  assert.match(await lose(...pods, job({ backoffLimit: 2 })), /^fits/);
  assert.match(await lose(...pods, job({ backoffLimit: 1 })), /^does not fit.*backoffLimit of 1/);
  assert.match(await lose(...pods, job({ backoffLimit: 0, podFailurePolicy })), /^fits/);
});

Deno.test("a terminating pod takes no quota from a replacement", async () => {
  const pods = podsOf("Deployment", "web", ["n0", "n1"], requesting(1));
  for (const name of ["n0", "n1"]) {
    const stuck = withMetadata(podsOf("Deployment", "old", [name], requesting(1)), {
      deletionTimestamp: "2020-01-01T00:00:00Z",
      deletionGracePeriodSeconds: 30,
    });
    assert.match(await lose(...pods, ...stuck, quotaOf({ pods: "2" }, { pods: "2" })), /^fits/);
  }
});

Deno.test("all pods of the removed nodes give back their quota before the first is replaced", async () => {
  const pods = [
    ...podsOf("Deployment", "web", ["n0", "n0", "n0"], requesting(1)),
    ...podsOf("DaemonSet", "agent", ["n0", "n1"], requesting(1)),
  ];
  assert.match(await lose(...pods, quotaOf({ pods: "4" }, { pods: "5" })), /^fits/);
  assert.match(await lose(...pods, quotaOf({ pods: "3" }, { pods: "5" })), /^does not fit.*exceeded quota/);
});

Deno.test("a running pod's ServiceAccount is not missing from a dump that lists none", async () => {
  const pods = podsOf("Deployment", "web", ["n0"], requesting(1, { serviceAccountName: "a" }));
  const added = [objectOf("ServiceAccount", "default"), workload("Deployment", "new", 1, requesting(1))];
  const outcome = await benchOn(
    [node("n0"), node("n1"), ...pods],
    (directory) => ({ withoutNodes: ["n0"], add: [`${directory}/app.yaml`] }),
    { "app.yaml": added },
  );
  assert.equal(answerIn(outcome).verdict, "fits");
  const namespaces = ["default", "kube-system", "kube-public", "kube-node-lease"].map((each) =>
    objectOf("Namespace", each)
  );
  assert.doesNotMatch(await lose(...withMetadata(pods, { namespace: "shop" }), ...namespaces), /not found/);
});

Deno.test("a replacement gets a LimitRange's present default in place of the earlier one", async () => {
  const annotations = {
    "kubernetes.io/limit-ranger": `LimitRanger plugin set: cpu request for container ${
      requesting(1).containers[0]?.name
    }`,
  };
  const pods = withMetadata(podsOf("StatefulSet", "db", ["n0"], requesting(1)), { annotations });
  const containers = requesting(1).containers.map((each) => ({ ...each, resources: {} }));
  const made = workload("StatefulSet", "db", 1, { containers });
  const set = { ...made, metadata: { ...made.metadata, uid: "uid-db" } };
  const range = (cpu: string) => rangeOf({ defaultRequest: { cpu } });
  assert.match(await lose(...pods, set, range("1")), /^fits/);
  assert.match(await lose(...pods, set, range("9")), /^does not fit.*Insufficient cpu/);
});

Deno.test("an index that has used its retries is not run again", async () => {
  const spec = {
    template: { spec: requesting(1) },
    completionMode: "Indexed",
    completions: 1,
    backoffLimitPerIndex: 1,
  };
  const job = objectOf("Job", "a", { apiVersion: "batch/v1", spec });
  const podsAfter = (failures: string) =>
    withMetadata(podsOf("Job", "a", ["n0"], requesting(1)), {
      annotations: { "batch.kubernetes.io/job-index-failure-count": failures },
    });
  assert.match(await lose(...podsAfter("0"), job), /^fits/);
  assert.match(await lose(...podsAfter("1"), job), /^does not fit.*backoffLimitPerIndex of 1/);
});

Deno.test("a replacement needs quota for its ephemeral claim", async () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const volumes = [{ name: "data", ephemeral: { volumeClaimTemplate: { spec } } }];
  const pods = podsOf("Deployment", "web", ["n0", "n1"], requesting(1, { volumes }));
  const quota = (count: string) => quotaOf({ persistentvolumeclaims: count }, { persistentvolumeclaims: "2" });
  assert.doesNotMatch(await lose(...pods, quota("2")), /exceeded quota/);
  assert.match(await lose(...pods, quota("1")), /^does not fit.*exceeded quota/);
});

Deno.test("a Job's rule ignores a lost pod only if one of its conditions is DisruptionTarget", async () => {
  const spec = requesting(1, { restartPolicy: "Never" });
  const pods = withMetadata(podsOf("Job", "a", ["n0"], spec), {
    ownerReferences: [{ apiVersion: "batch/v1", kind: "Job", name: "a", uid: "1", controller: true }],
  });
  for (
    const [types, expected] of [[["Other"], /backoffLimit of 0/], [["Other", "DisruptionTarget"], /^fits/]] as const
  ) {
    const rules = [{ action: "Ignore", onPodConditions: types.map((type) => ({ type, status: "True" })) }];
    const job = objectOf("Job", "a", {
      apiVersion: "batch/v1",
      spec: { backoffLimit: 0, podFailurePolicy: { rules }, template: { spec } },
    });
    assert.match(await lose(job, ...pods), expected);
  }
});

/** Returns a StatefulSet whose pod on `n0` has got a CPU limit of 4, besides its stated request of 2. */
function withDefaultLimit(annotated = "cpu limit"): object[] {
  const annotations = { "kubernetes.io/limit-ranger": `LimitRanger plugin set: ${annotated} for container c` };
  const resources = { requests: { cpu: "2" }, limits: { cpu: "4" } };
  const pods = podsOf("StatefulSet", "db", ["n0"], { containers: [{ name: "c", image: "app", resources }] });
  const set = workload("StatefulSet", "db", 1, requesting(2));
  return [...withMetadata(pods, { annotations }), { ...set, metadata: { ...set.metadata, uid: "uid-db" } }];
}

Deno.test("a default limit below the stated request refuses a replacement", async () => {
  const invalid = /^does not fit.*must be less than or equal to cpu limit of 1/;
  const low = rangeOf({ default: { cpu: "1" } });
  assert.match(await lose(...withDefaultLimit(), rangeOf({ default: { cpu: "2" } })), /^fits/);
  assert.match(await lose(...withDefaultLimit(), low), invalid);
  // The annotation is that of another LimitRange.
  assert.match(await lose(...withDefaultLimit("memory limit"), low), invalid);
  // The LimitRange is newer than the pod.
  assert.match(await lose(...podsOf("Deployment", "web", ["n0"], requesting(2)), low), invalid);
});

Deno.test("a quota that demands a lost default refuses a replacement, if the input shows that it is lost", async () => {
  const quota = quotaOf({ "limits.cpu": "9" }, { "limits.cpu": "4" });
  const other = rangeOf({ default: { memory: "1Gi" } });
  assert.match(await lose(...withDefaultLimit(), quota, other), /^does not fit.*must specify limits.cpu/);
  assert.match(await lose(...withDefaultLimit(), quota, rangeOf({ default: { cpu: "4" } })), /^fits/);
  assert.match(await lose(...withDefaultLimit(), quotaOf({ "requests.cpu": "9" })), /^fits/);
  // The dump may have been taken without LimitRanges.
  assert.match(await lose(...withDefaultLimit(), quota), /^unknown/);
  // A webhook may set the limit.
  assert.match(await lose(...withDefaultLimit("memory limit"), quota, other), /^unknown/);
});

Deno.test("a replacement keeps a request that is larger than the default, which a webhook may have raised", async () => {
  const annotations = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu request for container c" };
  const pods = withMetadata(podsOf("Deployment", "web", ["n0", "n1"], requesting(5)), { annotations });
  assert.match(await lose(...pods, rangeOf({ defaultRequest: { cpu: "1" } })), /^does not fit.*Insufficient cpu/);
});

Deno.test("a replacement keeps a request and its default limit, which a webhook has raised together", async () => {
  const annotations = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu limit for container c" };
  const containers = [{ name: "c", image: "app", resources: { requests: { cpu: "5" }, limits: { cpu: "10" } } }];
  const podsOn = (names: string[], more: object = {}) =>
    withMetadata(podsOf("Deployment", "web", names, { containers }), { annotations: { ...annotations, ...more } });
  const range = rangeOf({ default: { cpu: "2" } });
  const web = workload("Deployment", "web", 2, requesting(1));
  assert.match(await lose(...podsOn(["n0"]), web, range), /^fits/);
  assert.match(await lose(...podsOn(["n0", "n1"]), web, range), /^does not fit.*Insufficient cpu/);
  assert.match(await lose(...podsOn(["n0"], { vpaUpdates: "cpu request" }), range), /^fits/);
});

Deno.test("a default limit below an injected container's request refuses a replacement", async () => {
  const annotations = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu limit for container proxy" };
  const sized = (name: string, request: string) => (
    { name, image: "app", resources: { requests: { cpu: request }, limits: { cpu: "4" } } }
  );
  const pods = podsOf("StatefulSet", "db", ["n0"], { containers: [sized("c", "1"), sized("proxy", "2")] });
  const set = workload("StatefulSet", "db", 1, requesting(1));
  const db = [...withMetadata(pods, { annotations }), { ...set, metadata: { ...set.metadata, uid: "uid-db" } }];
  assert.match(await lose(...db, rangeOf({ default: { cpu: "2" } })), /^fits/);
  assert.match(await lose(...db, rangeOf({ default: { cpu: "1" } })), /^does not fit.*containers\[1\]/);
});

Deno.test("a dump without ReplicaSets shows a pod's defaults by its Deployment's template", async () => {
  const annotations = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu limit for container proxy" };
  const containers = [{ name: "c", image: "app", resources: { requests: { cpu: "2" }, limits: { cpu: "4" } } }];
  const pods = withMetadata(podsOf("Deployment", "web", ["n0"], { containers }), { annotations });
  const web = workload("Deployment", "web", 1, requesting(2));
  assert.match(await lose(...pods, web, rangeOf({ default: { cpu: "1" } })), /^does not fit.*cpu limit of 1/);
});

Deno.test("a replacement whose defaults are gone counts against the quota of BestEffort pods", async () => {
  const annotations = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu request for container c" };
  const pods = withMetadata(podsOf("Deployment", "web", ["n0", "n0"], requesting(1)), { annotations });
  const quota = (scope: string) => objectOf("ResourceQuota", "q", { spec: { hard: { pods: "1" }, scopes: [scope] } });
  assert.match(await lose(...pods, rangeOf({}), quota("BestEffort")), /^does not fit.*exceeded quota/);
  assert.match(await lose(...pods, rangeOf({}), quota("NotBestEffort")), /^fits/);
});

Deno.test("a refused pod below a partition is not replaced from the new template", async () => {
  const labels = { app: "db", "controller-revision-hash": "db-1" };
  const pods = withMetadata(podsOf("StatefulSet", "db", ["n0"], requesting(1)), { labels });
  const set = workload("StatefulSet", "db", 1, requesting(2), { updateStrategy: { rollingUpdate: { partition: 1 } } });
  const held = { ...set, metadata: { ...set.metadata, uid: "uid-db" }, status: { updateRevision: "db-2" } };
  assert.match(await lose(...pods, held, rangeOf({ min: { cpu: "2" } })), /^does not fit.*minimum cpu/);
});

Deno.test("LimitRanges with different defaults leave the verdict unknown, for pods that take one", async () => {
  const ranges = (...all: string[]) =>
    all.map((memory, i) => ({ ...rangeOf({ defaultRequest: { memory } }), metadata: { name: `l${i}` } }));
  const web = podsOf("Deployment", "web", ["n0"], requesting(1));
  const containers = [{ name: "c", image: "app", resources: { limits: { memory: "1Gi" } } }];
  assert.match(await lose(...web, ...ranges("1Gi", "2Gi")), /^unknown/);
  assert.match(await lose(...web, ...ranges("1Gi", "1024Mi")), /^fits/);
  assert.match(await lose(...podsOf("Deployment", "web", ["n0"], { containers }), ...ranges("1Gi", "2Gi")), /^fits/);
  const outcome = await benchOn(
    [node("n0"), ...ranges("1Gi", "2Gi")],
    (directory) => ({ add: [`${directory}/app.yaml`] }),
    { "app.yaml": [workload("Deployment", "new", 1, requesting(1))] },
  );
  assert.equal(answerIn(outcome).verdict, "unknown");
});

Deno.test("a replacement keeps its raised request although its earlier limit is above a new maximum", async () => {
  const annotations = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu limit for container c" };
  const containers = [{ name: "c", image: "app", resources: { requests: { cpu: "5" }, limits: { cpu: "10" } } }];
  const pods = withMetadata(podsOf("Deployment", "web", ["n0", "n1"], { containers }), { annotations });
  const range = rangeOf({ default: { cpu: "2" }, max: { cpu: "9" } });
  assert.match(await lose(...pods, workload("Deployment", "web", 2, requesting(1)), range), /^does not fit/);
});

Deno.test("a newer template does not hide that a pod's own request is above the default limit", async () => {
  const annotations = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu limit for container c" };
  const containers = [{ name: "c", image: "app", resources: { requests: { cpu: "2" }, limits: { cpu: "4" } } }];
  const labels = { app: "db", "controller-revision-hash": "db-1" };
  const status = { observedGeneration: 1, replicas: 1, updateRevision: "db-2" };
  for (const kind of ["Deployment", "StatefulSet"]) {
    const pods = podsOf(kind, "db", ["n0"], { containers }).map((pod): Pod => (
      { ...pod, metadata: { ...pod.metadata, annotations, labels: { ...pod.metadata?.labels, ...labels } } }
    ));
    const spec = kind === "Deployment" ? { paused: true } : { updateStrategy: { rollingUpdate: { partition: 1 } } };
    const made = workload(kind, "db", 1, requesting(1), spec);
    const held = { ...made, metadata: { ...made.metadata, uid: "uid-db" }, status };
    assert.match(await lose(...pods, held, rangeOf({ default: { cpu: "1" } })), /^does not fit.*cpu limit of 1/, kind);
  }
});

Deno.test("a replacement does not keep a default that a new maximum forbids", async () => {
  const text = "LimitRanger plugin set: cpu request for container c; cpu limit for container c";
  const containers = [{ name: "c", image: "app", resources: { requests: { cpu: "5" }, limits: { cpu: "5" } } }];
  const pods = withMetadata(podsOf("Deployment", "web", ["n0", "n1"], { containers }), {
    annotations: { "kubernetes.io/limit-ranger": text },
  });
  const range = rangeOf({ defaultRequest: { cpu: "1" }, default: { cpu: "1" }, max: { cpu: "2" } });
  assert.match(await lose(...pods, range), /^fits/);
});
