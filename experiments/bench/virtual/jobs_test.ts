import { deepStrictEqual as equal } from "node:assert/strict";
import type { BenchWorkload, PodList } from "../input/workload.ts";
import { jobsEnd, jobStepOf } from "./jobs.ts";

const pods: PodList = { count: 2, podAt: () => ({}) };
const unmeasured = { opcode: "createPods", namespace: "default", pods };
const measured = { ...unmeasured, collectMetrics: true };

/** Both functions read only the fields that the operations here have. */
function workloadOf(...operations: object[]): BenchWorkload {
  return { name: "", operations } as BenchWorkload;
}

Deno.test("the last operation creates the jobs if it is measured and only a lasting set-up precedes it", () => {
  for (const before of [unmeasured, { opcode: "createNodes" }]) {
    equal(jobStepOf(workloadOf(before, measured)), measured);
  }
  const changing = [
    measured,
    { ...unmeasured, skipWaitToCompletion: true },
    { ...unmeasured, pods: { ...pods, lifetimeAt: () => 1 } },
    { opcode: "startCollectingMetrics" },
    { opcode: "deletePods" },
  ];
  for (const before of changing) equal(jobStepOf(workloadOf(unmeasured, before, measured)), null);
  for (const last of [unmeasured, { opcode: "barrier" }]) equal(jobStepOf(workloadOf(last)), null);
});

Deno.test("jobs end if one of the workload's pods has a finite duration", () => {
  const endsAt = (index: number) =>
    jobsEnd(workloadOf({ ...measured, pods: { ...pods, lifetimeAt: (i: number) => i === index ? 1 : Infinity } }));
  equal([endsAt(0), endsAt(1), endsAt(2), jobsEnd(workloadOf(measured))], [true, true, false, false]);
});
