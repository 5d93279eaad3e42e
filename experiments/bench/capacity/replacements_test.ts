import assert from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { answerIn, benchOn, node, podsOf, requesting, workload } from "../test_cluster.ts";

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

Deno.test("a replacement is admitted by the namespace's present rules", async () => {
  const pods = podsOf(
    "Deployment",
    "web",
    ["n0", "n1"],
    requesting(1, { serviceAccountName: "a", priorityClassName: "b", priority: 1 }),
  );
  const quota = (count: number) => objectOf("ResourceQuota", "q", { spec: { hard: { pods: `${count}` } } });
  const range = (limit: object) => objectOf("LimitRange", "l", { spec: { limits: [{ type: "Container", ...limit }] } });
  const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
  const systemClass = { apiVersion: "scheduling.k8s.io/v1", value: 2_000_001_000 };
  assert.match(await lose(...pods, quota(2), range({ min: { cpu: "1" } })), /^fits/);
  assert.match(await lose(...pods, quota(1)), /^does not fit.*exceeded quota/);
  assert.match(
    await lose(
      ...pods,
      range({ defaultRequest: { memory: "20Gi" } }),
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
