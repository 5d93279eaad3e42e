import assert from "node:assert/strict";
import { objectOf, requesting } from "../../tests/kit/objects.ts";
import { hasUnfinishedRollout, replicasOf, suspensionsOf } from "./workloads.ts";

const ended = (type: string, status: string) => ({ status: { conditions: [{ type: "A", status }, { type, status }] } });
const template = { spec: requesting(1) };
const suspended = { spec: { suspend: true, template, jobTemplate: { spec: { template } } } };

Deno.test("replicasOf() counts the pods that a workload runs at a time", () => {
  const cases: [kind: string, fields: object, number][] = [
    ["Pod", {}, 1],
    ["Pod", { status: { phase: "Succeeded" } }, 0],
    ["Deployment", {}, 1],
    ["Deployment", { spec: { replicas: 0 } }, 0],
    ["Deployment", { spec: { replicas: 2 ** 31 - 1 } }, 2 ** 31 - 1],
    ["Deployment", ended("Failed", "True"), 1],
    ["Job", { spec: { parallelism: 5, completions: 3 } }, 3],
    ["CronJob", { spec: { jobTemplate: { spec: { parallelism: 2, completions: 3 } } } }, 2],
    ["Job", ended("Complete", "True"), 0],
    ["Job", ended("Failed", "True"), 0],
    ["Job", ended("Failed", "False"), 1],
    ["Job", ended("Suspended", "True"), 1],
  ];
  for (const [kind, fields, count] of cases) {
    assert.equal(replicasOf(objectOf("v1", kind, "a", fields)), count, `${kind} ${JSON.stringify(fields)}`);
  }
});

Deno.test("replicasOf() refuses a number that is no int32 from 0 on", () => {
  for (const replicas of [-1, 1.5, 2 ** 31, "many"]) {
    assert.throws(() => replicasOf(objectOf("apps/v1", "Deployment", "a", { spec: { replicas } })), /invalid number/);
  }
});

Deno.test("a suspended workload counts only if it is the manifest of a Job, which a queue would start", () => {
  const cases: [kind: string, fields: object, number][] = [
    ["Job", suspended, 1],
    ["Job", { ...suspended, metadata: { uid: "1" } }, 0],
    ["Job", { ...suspended, status: { ready: 0 } }, 0],
    ["CronJob", suspended, 0],
  ];
  for (const [kind, fields, count] of cases) {
    const object = objectOf("batch/v1", kind, "a", fields);
    assert.equal(replicasOf(object), count);
    assert.match(suspensionsOf([object])[0]?.assumed ?? "", count === 1 ? /counts as if/ : /not counted/);
  }
});

Deno.test("a rollout is unfinished before its controller has seen it, and a ReplicaSet has none", () => {
  const isUnfinished = (kind: string, generation: number, status: object) =>
    // The cast is safe, because only the object is read.
    hasUnfinishedRollout(objectOf("apps/v1", kind, "web", { metadata: { generation }, status }));
  const status = { observedGeneration: 1, replicas: 2 };
  assert.equal(isUnfinished("ReplicaSet", 1, status), false);
  assert.equal(isUnfinished("Deployment", 1, { ...status, updatedReplicas: 2 }), false);
  assert.equal(isUnfinished("Deployment", 2, { ...status, updatedReplicas: 2 }), true);
});
