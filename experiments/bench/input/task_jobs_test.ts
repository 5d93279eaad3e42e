import { deepStrictEqual as equal, throws } from "node:assert/strict";
import { getPath } from "../../../api/json_value.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { tasksOf } from "./task_jobs.ts";

function job(spec: object, metadata: object = {}, apiVersion = "batch.volcano.sh/v1alpha1") {
  return objectOf(apiVersion, "Job", "a", { spec, metadata });
}

Deno.test("a Volcano Job's minimum is its own, or else the sum of its tasks', and more than one pod is a gang", () => {
  const tasks = [{ replicas: 1 }, { replicas: 4, minAvailable: 2 }];
  const gangOf = (spec: object) => tasksOf(job(spec), 0)[0]?.gang;
  equal(gangOf({ tasks }), { name: "job-1", minPods: 3 });
  equal(gangOf({ tasks, minAvailable: 2 }), { name: "job-1", minPods: 2 });
  equal([gangOf({ tasks, minAvailable: 1 }), gangOf({ tasks: [{}] })], [undefined, undefined]);
  for (const minAvailable of [-1, 1.5]) throws(() => gangOf({ tasks, minAvailable }), /invalid minAvailable/);
});

Deno.test("a task has its Job's priority class unless it names one", () => {
  const tasks = [{}, { template: { spec: { priorityClassName: "own" } } }];
  const classes = tasksOf(job({ tasks, priorityClassName: "job" }), 0)
    .map(({ object }) => getPath(object, "spec", "template", "spec", "priorityClassName"));
  equal(classes, ["job", "own"]);
});

Deno.test("a Job of a dump, of another group or without tasks stays as it is", () => {
  const spec = { tasks: [{}] };
  for (const object of [job(spec, { uid: "1" }), job(spec, {}, "batch/v1"), job({})]) {
    equal(tasksOf(object, 0), [{ object }]);
  }
});
