import { deepStrictEqual as equal } from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import { objectOf, podsOf, requesting } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { type ClusterContents, type ClusterPod, contentsOf } from "../contents.ts";
import { asHook } from "../helm/testing.ts";
import type { WithObjects } from "../writes/application.ts";
import { outgrowingQuotas, podsLeftBy } from "./finished_jobs.ts";

const empty = contentsOf(uncheckedInput([]));

function job(spec: object = {}): KubeObject {
  return objectOf("batch/v1", "Job", "task", { spec });
}

function cronJob(spec: object = {}, jobSpec: object = {}): KubeObject {
  return objectOf("batch/v1", "CronJob", "task", {
    spec: { schedule: "0 * * * *", jobTemplate: { spec: jobSpec }, ...spec },
  });
}

function newPodsOf({ kind = "" }: KubeObject, count: number): ClusterPod[] {
  const { pods } = contentsOf(uncheckedInput(podsOf("StatefulSet", "task", Array(count).fill(""), requesting(1))));
  return pods.map((each) => ({ ...each, owner: { ...each.owner, kind }, isNew: true }));
}

/** Returns how many more pods and Jobs the task needs than it has. A quota refuses any of the resource `full`. */
function needsOf(task: KubeObject, running: number, contents: Partial<ClusterContents> = {}, full = "") {
  const needs = { pods: 0, jobs: 0 };
  const quotas = {
    reserve({ resource }: ResourceInfo, _: KubeObject, count: number): boolean {
      Object.assign(needs, { [resource]: count });
      return resource !== full;
    },
  };
  const after = { contents: { ...empty, ...contents }, quotas } as unknown as WithObjects;
  const refused = outgrowingQuotas([task], newPodsOf(task, running), after);
  return { counts: [needs.pods, needs.jobs], refused };
}

Deno.test("a Job leaves the pods that were created for it, unless it has a TTL", () => {
  const leftBy = (task: KubeObject, fields: Partial<ClusterPod> = {}) =>
    podsLeftBy([task], { ...empty, pods: newPodsOf(job(), 1).map((each) => ({ ...each, ...fields })) })
      .map(({ pod }) => pod.status?.phase);
  equal(leftBy(job()), ["Succeeded"]);
  equal([leftBy(job({ ttlSecondsAfterFinished: 0 })), leftBy(cronJob())], [[], []]);
  equal([leftBy(job(), { isNew: false }), leftBy(job(), { refusal: "quota" })], [[], []]);
});

Deno.test("a task needs quota for all its completions, and a CronJob also for the Jobs that it keeps", () => {
  const expiring = (ttlSecondsAfterFinished: number) => ({ ttlSecondsAfterFinished });
  const cases: [KubeObject, running: number, podsAndJobs: number[]][] = [
    [job(), 2, [0, 0]],
    [job({ completions: 5 }), 2, [3, 0]],
    [job({ completions: 5 }), 0, [0, 0]],
    [job(expiring(300)), 2, [0, 0]],
    [asHook(job()), 2, [0, 0]],
    [asHook(job(expiring(299))), 2, [0, 0]],
    [asHook(job(expiring(300))), 2, [2, 0]],
    [cronJob(), 0, [0, 0]],
    [cronJob(), 1, [3, 3]],
    [cronJob({ successfulJobsHistoryLimit: 1 }, { completions: 5 }), 2, [8, 1]],
    [cronJob({}, expiring(3_599)), 1, [0, 0]],
    [cronJob({}, expiring(3_600)), 1, [1, 1]],
    [cronJob({}, expiring(86_400)), 1, [3, 3]],
    [cronJob({ schedule: "0,10 * * * *" }, expiring(1_200)), 1, [2, 2]],
    [cronJob({ schedule: "unreadable" }, expiring(120)), 1, [2, 2]],
  ];
  for (const [task, running, expected] of cases) {
    equal(needsOf(task, running), { counts: expected, refused: [] }, JSON.stringify(task));
  }
});

Deno.test("what a CronJob has already left needs no more quota, and either quota can refuse the rest", () => {
  const ownerReferences = [{ kind: "CronJob", name: "task", controller: true }];
  const objects = [objectOf("batch/v1", "Job", "task-1", { metadata: { ownerReferences } })];
  equal(needsOf(cronJob(), 1, { objects, finished: newPodsOf(cronJob(), 2) }).counts, [1, 2]);
  for (const full of ["pods", "jobs"]) equal(needsOf(cronJob(), 1, {}, full).refused, ["cronjob/task"]);
});
