import { deepStrictEqual as equal } from "node:assert/strict";
import type { BenchWorkload, PodList, WorkloadOperation } from "../input/workload.ts";
import { consistsOfJobs, planJobs, setUpOf } from "./job_plan.ts";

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

Deno.test("a run follows jobs if they end and are gangs or rows of a trace, or are endless gangs that may stay pending", () => {
  const rowAt = () => ({ job: "", user: "", estimateMs: 0, recordedWaitMs: 0, columns: () => ({}) });
  const ending = { lifetimeAt: () => 1 };
  const cases: [Partial<PodList>, Partial<BenchWorkload>, boolean][] = [
    [ending, {}, false],
    [ending, { hasGangs: true }, true],
    [{ ...ending, rowAt }, {}, true],
    [{ rowAt }, { mayLeavePods: true }, false],
    [{}, { hasGangs: true }, false],
    [{}, { hasGangs: true, mayLeavePods: true }, true],
  ];
  for (const [list, fields, expected] of cases) {
    const step = {
      opcode: "createPods",
      namespace: "a",
      collectMetrics: true,
      pods: { count: 1, podAt, ...list },
    } as const;
    equal(consistsOfJobs({ name: "w", operations: [step], ...fields }), expected);
    equal(consistsOfJobs({ name: "w", operations: [{ ...step, steadyMs: 1 }], ...fields }), false);
  }
});
