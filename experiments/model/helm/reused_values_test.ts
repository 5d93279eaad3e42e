import { deepStrictEqual as equal } from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { contentsOf } from "../contents.ts";
import { reusedValuesRemarks } from "./reused_values.ts";
import { asHook, releaseWith } from "./testing.ts";

Deno.test("a chart's defaults stand for a release's values only if they give the size and placement that run", () => {
  const web = (more: object = {}, cpu = 1) => workload("Deployment", "web", 2, requesting(cpu), more);
  const autoscaler = (minReplicas: number) =>
    objectOf("autoscaling/v2", "HorizontalPodAutoscaler", "web", { spec: { minReplicas } });
  const claim = (storage: string) =>
    objectOf("v1", "PersistentVolumeClaim", "data", { spec: { resources: { requests: { storage } } } });
  const cluster = [web(), autoscaler(2), claim("1Gi"), ...podsOf("StatefulSet", "db", [""], requesting(1))];
  const contents = contentsOf(uncheckedInput(cluster));
  const verdictOn = (object: KubeObject, deleted = new Set<string>()) =>
    reusedValuesRemarks(releaseWith([objectOf("v1", "Secret", "new"), object], { deleted }), cluster, contents)[0]
      ?.verdict;
  const alike = [web(), web({ replicas: undefined }), asHook(web({}, 2)), autoscaler(2), claim("1Gi")];
  const different = [
    web({ replicas: 3 }),
    web({}, 2),
    web({ strategy: { type: "Recreate" } }),
    autoscaler(3),
    claim("2Gi"),
    // The dump has its pods, but not the workload itself.
    workload("StatefulSet", "db", 1, requesting(1)),
  ];
  for (const object of alike) equal(verdictOn(object), "fits", JSON.stringify(object));
  for (const object of different) equal(verdictOn(object), "unknown", JSON.stringify(object));
  equal(verdictOn(web(), new Set(["secret/old"])), "unknown");
});
