/** `tests/soak/installation_test.ts` compares generated rollouts with Kubernetes. Each node here has 8 CPUs. */
import assert from "node:assert/strict";
import { asRecord, getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { node, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";

const names = ["n0", "n1", "n2"];

/** The earlier version has a pod of 5 CPUs on each of the first nodes. */
async function update(kind: string, replicas: number, application: KubeObject[], ...others: object[]): Promise<string> {
  const earlier = { ...workload(kind, "a", replicas, requesting(5)), status: { observedGeneration: 1 } };
  const pods = podsOf(kind, "a", names.slice(0, replicas), requesting(5));
  const cluster = [...names.map((name) => node(name)), earlier, ...pods, ...others];
  const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": application });
  return answerIn(outcome).verdict;
}

Deno.test("a Deployment's old pods get the new number of replicas before its rollout", async () => {
  assert.equal(await update("Deployment", 2, [workload("Deployment", "a", 3, requesting(6))]), "unknown");
  assert.equal(await update("Deployment", 3, [workload("Deployment", "a", 2, requesting(6))]), "fits");
});

Deno.test("a rollout needs quota for a new pod beside the larger old ones", async () => {
  const quota = (cpu: string) => ({
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata: { name: "q" },
    spec: { hard: { cpu } },
  });
  const smaller = [workload("Deployment", "a", 2, requesting(1))];
  assert.equal(await update("Deployment", 2, smaller, quota("10")), "unknown");
  assert.equal(await update("Deployment", 2, smaller, quota("11")), "fits");
});

Deno.test("a DaemonSet that surges needs room for two pods on a node", async () => {
  const withSurge = (maxSurge: number) => {
    const updateStrategy = { rollingUpdate: { maxSurge, maxUnavailable: 1 - maxSurge } };
    return update("DaemonSet", 3, [
      workload("DaemonSet", "a", 3, requesting(4), { updateStrategy, replicas: undefined }),
    ]);
  };
  assert.equal(await withSurge(1), "unknown");
  assert.equal(await withSurge(0), "fits");
});

Deno.test("another added pod may take the room that a rollout needs", async () => {
  const beside = (cpu: number) =>
    update("Deployment", 2, [
      workload("Deployment", "a", 2, requesting(6)),
      workload("Deployment", "b", 1, requesting(cpu)),
    ]);
  assert.equal(await beside(4), "unknown");
  assert.equal(await beside(1), "fits");
});

Deno.test("the successor of an alike pod has the present defaults of its namespace", async () => {
  const objectOf = (kind: string, spec: object) => ({ apiVersion: "v1", kind, metadata: { name: "a" }, spec });
  const range = objectOf("LimitRange", { limits: [{ type: "Container", default: { cpu: "6" } }] });
  const under = (limit: string) =>
    update(
      "Deployment",
      1,
      [workload("Deployment", "a", 1, requesting(5))],
      range,
      objectOf("ResourceQuota", { hard: { "limits.cpu": limit } }),
    );
  assert.equal(await under("6"), "fits");
  assert.equal(await under("5"), "does not fit");
});

Deno.test("a rollout needs quota for its revision, and does not end a pause", async () => {
  const counting = (name: string, limit: string) => ({
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata: { name: "q" },
    spec: { hard: { [`count/${name}.apps`]: limit } },
    status: { used: { [`count/${name}.apps`]: "1" } },
  });
  const alike = workload("Deployment", "a", 1, requesting(5));
  assert.equal(await update("Deployment", 1, [alike], counting("replicasets", "1")), "unknown");
  assert.equal(await update("Deployment", 1, [alike], counting("replicasets", "2")), "fits");
  const full = counting("replicasets", "1");
  const { status: _status, ...manifest } = full;
  assert.equal(await update("Deployment", 1, [alike, manifest], full), "unknown");
  const set = workload("StatefulSet", "b", 1, requesting(1));
  assert.equal(await update("Deployment", 1, [set], counting("controllerrevisions", "1")), "does not fit");
  const idle = (more: object) => workload("Deployment", "c", 0, requesting(1), more);
  assert.equal(await update("Deployment", 1, [idle({})], idle({ paused: true })), "unknown");
});

Deno.test("a rollout whose new pods cannot be checked is not taken to fit", async () => {
  const spec = { ...requesting(1), resourceClaims: [{ name: "gpu", resourceClaimTemplateName: "gpu" }] };
  const earlier = { ...workload("Deployment", "b", 1, spec), status: { observedGeneration: 1 } };
  const present = [earlier, ...podsOf("Deployment", "b", ["n2"], spec)];
  assert.equal(await update("Deployment", 1, [workload("Deployment", "b", 1, spec)], ...present), "unknown");
});

Deno.test("a StatefulSet that grows from zero with a new template needs quota for its revision", async () => {
  const name = "count/controllerrevisions.apps";
  const quota = (limit: string) => ({
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata: { name: "q" },
    spec: { hard: { [name]: limit } },
    status: { used: { [name]: "1" } },
  });
  const grown = [workload("StatefulSet", "a", 1, requesting(1))];
  assert.equal(await update("StatefulSet", 0, grown, quota("1")), "unknown");
  assert.equal(await update("StatefulSet", 0, grown, quota("2")), "fits");
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const volumes = [{ name: "v", ephemeral: { volumeClaimTemplate: { spec } } }];
  const unplayed = [workload("StatefulSet", "a", 1, { ...requesting(1), volumes })];
  assert.equal(await update("StatefulSet", 0, unplayed, quota("1")), "unknown");
});

Deno.test("a StatefulSet whose first ordinal moves is not taken to fit, since it creates pods before it deletes", async () => {
  const shifted = workload("StatefulSet", "a", 3, requesting(5), { ordinals: { start: 3 } });
  assert.equal(await update("StatefulSet", 3, [shifted]), "unknown");
  const stuck = { ...shifted, status: { observedGeneration: 1, replicas: 3, updatedReplicas: 3 } };
  assert.equal(await update("StatefulSet", 3, [shifted], stuck), "unknown");
});

Deno.test("a manifest with a new restartedAt rolls out, and one without it may do so", async () => {
  const restarted = (time?: string) => {
    const deployment = workload("Deployment", "a", 3, requesting(5));
    const annotations = { "kubectl.kubernetes.io/restartedAt": time };
    Object.assign(asRecord(getPath(deployment, "spec", "template", "metadata")), { annotations });
    return deployment;
  };
  const present = { ...restarted("1"), status: { observedGeneration: 1, replicas: 3, updatedReplicas: 3 } };
  assert.equal(await update("Deployment", 3, [restarted("2")], present), "unknown");
  assert.equal(await update("Deployment", 3, [restarted("1")], present), "fits");
  assert.equal(await update("Deployment", 3, [restarted()], present), "unknown");
});

Deno.test("an update is unknown if the cluster has a strategy or an edit that its manifest may leave in place", async () => {
  const plain = workload("Deployment", "a", 1, requesting(5));
  const withStrategy = (strategy: object) => workload("Deployment", "a", 1, requesting(5), { strategy });
  const careful = withStrategy({ type: "RollingUpdate", rollingUpdate: { maxUnavailable: 0, maxSurge: "25%" } });
  assert.equal(await update("Deployment", 1, [plain], careful), "unknown");
  const typed = (more: object) =>
    workload("StatefulSet", "a", 3, requesting(5), { updateStrategy: { type: "RollingUpdate", ...more } });
  assert.equal(await update("StatefulSet", 3, [typed({})], typed({ rollingUpdate: { partition: 2 } })), "unknown");
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(plain) };
  const pinned = workload("Deployment", "a", 1, requesting(5, { nodeSelector: { "kubernetes.io/hostname": "n0" } }));
  assert.equal(await update("Deployment", 1, [plain], { ...pinned, metadata: { name: "a", annotations } }), "unknown");
});
