import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { setPodTemplateDefaults } from "../../api/rules/pod_defaults.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";
import type { ClusterPod } from "./contents.ts";
import {
  conflictingDefaultsTestOf,
  doubtfulDefaultsTestOf,
  podsWithDefaultsInDoubt,
  samplesOf,
} from "./uncertain_defaults.ts";

Deno.test("an update of a LimitRange does not conflict with its earlier version", () => {
  const range = (name: string, memory: string) =>
    objectOf("v1", "LimitRange", name, { spec: { limits: [{ type: "Container", defaultRequest: { memory } }] } });
  assert.equal(conflictingDefaultsTestOf([range("a", "1"), range("b", "2")])("default", { spec: requesting(1) }), true);
  assert.equal(
    conflictingDefaultsTestOf([range("a", "1"), range("a", "2")])("default", { spec: requesting(1) }),
    false,
  );
});

Deno.test("different default limits conflict only if one refuses the pod, or if a quota counts limits", () => {
  const ranges = ["2", "8"].map((cpu) =>
    objectOf("v1", "LimitRange", cpu, { spec: { limits: [{ type: "Container", default: { cpu } }] } })
  );
  const quota = objectOf("v1", "ResourceQuota", "q", { spec: { hard: { "limits.cpu": "9" } } });
  assert.equal(conflictingDefaultsTestOf(ranges)("default", { spec: requesting(1) }), false);
  assert.equal(conflictingDefaultsTestOf(ranges)("default", { spec: requesting(3) }), true);
  assert.equal(conflictingDefaultsTestOf([...ranges, quota])("default", { spec: requesting(1) }), true);
});

function rangeOf(name: string, item: object): KubeObject {
  return objectOf("v1", "LimitRange", name, { spec: { limits: [{ type: "Container", ...item }] } });
}

function quotaOf(spec: object): KubeObject {
  return objectOf("v1", "ResourceQuota", "q", { spec });
}

/** Whether a sidecar is in doubt whose CPU limit is annotated as a default, while its memory values are not. */
function isInDoubt(objects: KubeObject[], annotated = "proxy"): boolean {
  const resources = { requests: { memory: "2Gi" }, limits: { cpu: "1", memory: "4Gi" } };
  const annotations = { "kubernetes.io/limit-ranger": `LimitRanger plugin set: cpu limit for container ${annotated}` };
  const pod = { metadata: { annotations }, spec: { containers: [{ name: "proxy", resources }] } };
  return doubtfulDefaultsTestOf({ objects, listedKinds: new Set(objects.map(({ kind = "" }) => kind)) })(pod);
}

Deno.test("a sidecar's value is in doubt if a second LimitRange may have set it, and now gives a worse one", () => {
  const cpu = rangeOf("cpu", { default: { cpu: "1" } });
  const withMemory = (memory: string) => [cpu, rangeOf("memory", { default: { memory } })];
  assert.deepEqual(["1Gi", "3Gi", "4Gi", "5Gi"].map((each) => isInDoubt(withMemory(each))), [true, false, false, true]);
  assert.equal(isInDoubt([cpu]), false);
  assert.equal(isInDoubt([cpu, quotaOf({ hard: { "limits.memory": "99Gi" } })]), true);
});

Deno.test("a sidecar's value is the webhook's if the annotation would list it as a default", () => {
  assert.equal(isInDoubt([rangeOf("both", { default: { cpu: "1", memory: "5Gi" } })]), false);
  assert.equal(isInDoubt([rangeOf("memory", { default: { memory: "5Gi" } })], "app"), false);
});

Deno.test("a pod is in doubt if a quota for BestEffort pods counts it without its defaults", () => {
  assert.equal(isInDoubt([quotaOf({ hard: { pods: "1" }, scopes: ["BestEffort"] })]), true);
  assert.equal(isInDoubt([quotaOf({ hard: { pods: "1" }, scopes: ["NotBestEffort"] })]), false);
});

/** Returns the verdict on a new image for a Deployment whose pod has a sidecar with a default CPU limit of 4. */
async function verdictOnUpdate(...rules: KubeObject[]): Promise<string> {
  const proxy = { name: "proxy", image: "proxy", resources: { requests: { cpu: "2" }, limits: { cpu: "4" } } };
  const annotations = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu limit for container proxy" };
  const pods = podsOf("Deployment", "web", ["n0"], { containers: [...requesting(1).containers, proxy] })
    .map((pod) => ({ ...pod, metadata: { ...pod.metadata, annotations } }));
  const containers = requesting(1).containers
    .map((each) => ({ ...each, image: "app:2", resources: { limits: { cpu: "1" } } }));
  const outcome = await benchOn(
    [node("n0"), workload("Deployment", "web", 1, requesting(1)), ...pods, ...rules],
    (directory) => ({ add: [`${directory}/app.yaml`] }),
    { "app.yaml": [workload("Deployment", "web", 1, { containers })] },
  );
  return answerIn(outcome).verdict;
}

Deno.test("an update gives an injected container the present defaults", async () => {
  assert.equal(await verdictOnUpdate(rangeOf("a", { default: { cpu: "1" } })), "does not fit");
  assert.equal(await verdictOnUpdate(rangeOf("a", { default: { cpu: "2" }, max: { cpu: "3" } })), "fits");
});

Deno.test("an update is unknown if a quota demands an injected container's default, which may be gone", async () => {
  assert.equal(await verdictOnUpdate(), "fits");
  assert.equal(await verdictOnUpdate(quotaOf({ hard: { "limits.cpu": "99" } })), "unknown");
});

Deno.test("conflicting defaults leave even the update of an image unknown", async () => {
  assert.equal(
    await verdictOnUpdate(rangeOf("a", { default: { cpu: "4" } }), rangeOf("b", { default: { cpu: "1" } })),
    "unknown",
  );
});

const sidecarLimit = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu limit for container mesh" };
const limitsQuota = quotaOf({ hard: { "limits.cpu": "99" } });
const app = { name: "app", image: "app", resources: { limits: { cpu: "1" } } };

function meshedPods(): Pod[] {
  const proxy = { name: "mesh", image: "proxy", resources: { requests: { cpu: "1" }, limits: { cpu: "1" } } };
  return podsOf("Deployment", "web", ["n0"], { containers: [app, proxy] })
    .map((pod) => ({ ...pod, metadata: { ...pod.metadata, annotations: sidecarLimit } }));
}

async function verdictOnAdding(dump: KubeObject[], manifest: KubeObject): Promise<string> {
  const add = (directory: string) => ({ add: [`${directory}/app.yaml`] });
  return answerIn(await benchOn([node("n0"), ...dump], add, { "app.yaml": [manifest] })).verdict;
}

Deno.test("an injected container's defaults are in doubt only for new pods that get the container", async () => {
  const spec = { containers: [{ ...app }] };
  setPodTemplateDefaults({ spec });
  const web = (replicas: number) => workload("Deployment", "web", replicas, spec);
  const status = { observedGeneration: 1, replicas: 1, updatedReplicas: 1 };
  const dump = [{ ...web(1), status }, ...meshedPods(), limitsQuota];
  assert.equal(await verdictOnAdding(dump, web(1)), "fits");
  assert.equal(await verdictOnAdding(dump, web(2)), "unknown");
});

function ownedBy(object: KubeObject, pod: Pod): ClusterPod {
  return {
    pod,
    owner: { kind: "Deployment", namespace: "default", name: "web", managedBy: "controller", object },
    from: "n0",
    isNew: false,
  };
}

Deno.test("pods of one owner are sampled apart if their sizes differ", () => {
  const all = [1, 2, 2].map((cpu) =>
    ownedBy(workload("Deployment", "web", 3, requesting(1)), { spec: requesting(cpu) })
  );
  assert.equal(samplesOf(all).length, 2);
});

Deno.test("during a rollout, a ReplicaSet's template shows which values are stated", () => {
  const resources = { requests: { memory: "1Gi" }, limits: { cpu: "1" } };
  const stated = { containers: [{ name: "mesh", resources: { requests: resources.requests } }] };
  const web = { ...workload("Deployment", "web", 2, stated), status: { replicas: 2, updatedReplicas: 1 } };
  const [running = {}] = podsOf("Deployment", "web", ["n0"], { containers: [{ name: "mesh", resources }] });
  const pod = { ...running, metadata: { ...running.metadata, annotations: sidecarLimit } };
  const { name = "", uid = "" } = pod.metadata.ownerReferences?.[0] ?? {};
  const set = workload("ReplicaSet", name, 1, stated);
  const rules = [rangeOf("cpu", { default: { cpu: "1" } }), quotaOf({ hard: { "requests.memory": "99Gi" } })];
  const countWith = (...sets: KubeObject[]) =>
    podsWithDefaultsInDoubt(
      { objects: [...rules, ...sets], listedKinds: new Set(["LimitRange"]) },
      [ownedBy(web, pod)],
    ).length;
  assert.deepEqual([countWith(), countWith({ ...set, metadata: { ...set.metadata, uid } })], [1, 0]);
});
