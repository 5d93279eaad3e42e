import assert from "node:assert/strict";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { Readmission } from "./readmission.ts";

Deno.test("a replacement gets the lowest of several default priority classes, as from the apiserver", () => {
  const objects = [20, 10, 30].map((value) =>
    objectOf("scheduling.k8s.io/v1", "PriorityClass", `class-${value}`, { value, globalDefault: true })
  );
  const admission = new Readmission({ objects, listedKinds: new Set(["PriorityClass"]) }, defaultFeatures);
  const { pod } = admission.prepare(objectOf("v1", "Pod", "a", { spec: { containers: [{ name: "c", image: "a" }] } }));
  assert.deepEqual([pod.spec?.priorityClassName, pod.spec?.priority], ["class-10", 10]);
});
