import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { markFieldOrigins } from "../../input/field_origins.ts";
import { droppedFieldRemarks } from "./kept_fields.ts";

const remarksOn = (object: KubeObject, before: KubeObject) =>
  droppedFieldRemarks([{ object, before, kept: [], unsure: [], overwritten: [], merges: [] }]);
const claimOf = (spec: object, annotations = {}) =>
  objectOf("v1", "PersistentVolumeClaim", "a", { spec, metadata: { annotations } });

Deno.test("a load balancer's class is dropped only by a manifest that keeps the type and omits the class", () => {
  const plain = { type: "LoadBalancer" };
  const classed = { ...plain, loadBalancerClass: "a" };
  const serviceOf = (spec: object) => objectOf("v1", "Service", "a", { spec });
  const cases = [
    [plain, classed, 1],
    [classed, classed, 0],
    [plain, plain, 0],
    [{ type: "ClusterIP" }, classed, 0],
  ] as const;
  for (const [spec, before, count] of cases) {
    assert.deepEqual(remarksOn(serviceOf(spec), serviceOf(before)).length, count);
  }
});

Deno.test("the fields that a claim omits are named, with whether the origin of its class is unknown", () => {
  const dataSource = { kind: "PersistentVolumeClaim", name: "b" };
  assert.partialDeepStrictEqual(remarksOn(claimOf({}), claimOf({ dataSource })), [{
    about: [{ item: "spec.dataSource" }],
    facts: { hasClassOfUnknownOrigin: false },
  }]);
  assert.partialDeepStrictEqual(remarksOn(claimOf({}), claimOf({ dataSource, storageClassName: "a" })), [{
    facts: { hasClassOfUnknownOrigin: true },
  }]);
});

Deno.test("a volume or a claim is doubted if it omits a field that no update can remove", () => {
  const volumeOf = (spec: object) => objectOf("v1", "PersistentVolume", "a", { spec });
  const attributes = { volumeAttributesClassName: "a" };
  const omitted = (object: KubeObject, before: KubeObject) =>
    remarksOn(object, before).flatMap(({ about }) => about.map(({ item }) => item)).join();
  assert.equal(omitted(volumeOf({}), volumeOf({ nodeAffinity: {} })), "spec.nodeAffinity");
  assert.equal(omitted(volumeOf({}), volumeOf(attributes)), "spec.volumeAttributesClassName");
  const omittedWith = (status: object) => omitted(claimOf({}), Object.assign(claimOf(attributes), { status }));
  assert.equal(omittedWith({ phase: "Pending" }), "spec.volumeAttributesClassName");
  assert.equal(omittedWith({ phase: "Bound" }), "");
  assert.equal(
    omittedWith({ phase: "Bound", currentVolumeAttributesClassName: "a" }),
    "spec.volumeAttributesClassName",
  );
  assert.equal(omitted(volumeOf({}), volumeOf({ claimRef: {}, mountOptions: ["ro"] })), "");
});

Deno.test("a claim keeps a class that it has got by default", () => {
  const before = claimOf({ storageClassName: "a" }, { "kubectl.kubernetes.io/last-applied-configuration": "{}" });
  markFieldOrigins(before);
  assert.deepEqual(remarksOn(claimOf({}), before).map(({ code }) => code), ["default-class-kept"]);
  assert.deepEqual(remarksOn(claimOf({ storageClassName: "a" }), before), []);
});
