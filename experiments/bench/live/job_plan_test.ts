import { deepStrictEqual as equal } from "node:assert/strict";
import type { BenchWorkload, WorkloadOperation } from "../input/workload.ts";
import { planJobs, setUpOf } from "./job_plan.ts";

function creating(kind: string, minCount: number): WorkloadOperation {
  const object = { kind, metadata: { name: "gang" }, spec: { schedulingPolicy: { gang: { minCount } } } };
  return { opcode: "createAny", count: 1, namespace: "a", template: () => object };
}

const setUp = [creating("PodGroup", 2), creating("Workload", 9)];
const podAt = (i: number) => ({
  spec: { containers: [], ...i % 2 === 0 && { schedulingGroup: { podGroupName: "gang" } } },
});
const workload: BenchWorkload = {
  name: "w",
  operations: [...setUp, { opcode: "createPods", namespace: "a", collectMetrics: true, pods: { count: 5, podAt } }],
};

Deno.test("the pods of a PodGroup are one job with its minimum, and every other pod is a job of its own", () => {
  equal(planJobs(workload).jobs.map(({ name, group, minimum, pods }) => [name, group, minimum, [...pods.keys()]]), [
    ["job-000001", "a/gang", 2, [0, 2, 4]],
    ["job-000002", null, 1, [1]],
    ["job-000003", null, 1, [3]],
  ]);
});

Deno.test("the set-up has no jobs, and PodGroups only if they are kept", () => {
  equal([setUpOf(workload, true).operations, setUpOf(workload, false).operations], [setUp, setUp.slice(1)]);
});
