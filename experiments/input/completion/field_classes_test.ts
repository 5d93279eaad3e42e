import assert from "node:assert/strict";
import { schemaOf } from "../../../api/schema.ts";
import { deployment, objectOf } from "../../../tests/kit/objects.ts";
import { inputOf } from "../testing.ts";
import { fieldClasses, ignoredFieldsOf } from "./field_classes.ts";

Deno.test("every field of the pod, Service, workload, budget and volume schemas has exactly one class", () => {
  for (const [type, { modelled, irrelevant, ignored = {} }] of Object.entries(fieldClasses)) {
    const classified = [...`${modelled} ${irrelevant}`.trim().split(" "), ...Object.keys(ignored)];
    assert.deepEqual(classified.sort(), [...schemaOf(`io.k8s.api.${type}`).fields.keys()].sort(), type);
  }
});

Deno.test("ignoredFieldsOf() names the ignored fields that are set, and no default", async () => {
  const container = { name: "c", image: "a", lifecycle: { postStart: { sleep: { seconds: 1 } } } };
  const service = (name: string, spec: object) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { ports: [{ port: 80 }], ...spec },
  });
  const { objects } = await inputOf([
    deployment("plain"),
    deployment("hooked", { containers: [container] }),
    service("plain", { type: "NodePort" }),
    service("local", { internalTrafficPolicy: "Local" }),
  ]);
  const found = objects.flatMap(({ object }) => ignoredFieldsOf(object));
  assert.deepEqual(found.map(({ object, field }) => `${object} ${field}`), [
    "deployment/hooked spec.template.spec.containers[0].lifecycle.postStart",
    "service/local spec.internalTrafficPolicy",
  ]);
});

Deno.test("the fields by which Pod Security refuses a pod are not called irrelevant", () => {
  for (const type of ["core.v1.PodSpec", "core.v1.Container"]) {
    assert.doesNotMatch(fieldClasses[type]?.irrelevant ?? "", /securityContext|host(IPC|PID|Users)/);
  }
});

Deno.test("ignoredFieldsOf() names a pod's field once, and a claim's access modes only for ReadWriteOnce", () => {
  const cases: [string, object, string[]][] = [
    ["Pod", { containers: [], volumes: [{ hostPath: {} }] }, ["spec.volumes[0].hostPath"]],
    ["PersistentVolumeClaim", { accessModes: ["ReadWriteOnce"] }, ["spec.accessModes"]],
    ["PersistentVolumeClaim", { accessModes: ["ReadWriteMany"] }, []],
  ];
  for (const [kind, spec, fields] of cases) {
    assert.deepEqual(ignoredFieldsOf(objectOf("v1", kind, "a", { spec })).map(({ field }) => field), fields);
  }
});
