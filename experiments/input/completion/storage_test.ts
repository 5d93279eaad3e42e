import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { localProvisioner, zonalParameter } from "../../../api/volume_binding.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { assumedIn, fieldOf, uncheckedInput } from "../testing.ts";
import { complete } from "./complete.ts";

const claim = (spec: object) => objectOf("v1", "PersistentVolumeClaim", "a", { spec });
const volume = (spec: object) => objectOf("v1", "PersistentVolume", "a", { spec });
const storageClass = (provisioner: string, name = "fast") =>
  objectOf("storage.k8s.io/v1", "StorageClass", name, { provisioner });
const completed = (...objects: KubeObject[]) => complete(uncheckedInput(objects));
const fast = { storageClassName: "fast" };

Deno.test("a stand-in class makes zonal disks, unless a claim or the driver shows that nodes share its volumes", () => {
  const parametersFor = (object: KubeObject) => fieldOf(completed(object), "storageclass/fast", "parameters");
  assert.deepEqual(parametersFor(claim(fast)), { [zonalParameter]: "true" });
  assert.deepEqual(parametersFor(storageClass("disk.example")), { [zonalParameter]: "true" });
  assert.deepEqual(parametersFor(claim({ ...fast, accessModes: ["ReadWriteOnce", "ReadOnlyMany"] })), {});
  assert.deepEqual(parametersFor(storageClass("nfs.example")), {});
});

Deno.test("volumes that were made by hand need no stand-in class, and provisioned ones do", () => {
  const manual = storageClass("kubernetes.io/no-provisioner");
  assert.deepEqual(assumedIn(completed(claim(fast), volume(fast))), []);
  assert.deepEqual(assumedIn(completed(manual, volume(fast), storageClass(localProvisioner, "own"))), []);
  assert.deepEqual(assumedIn(completed(manual)), ["storageclass/fast provisioner"]);
  assert.deepEqual(assumedIn(completed(claim(fast), volume({ ...fast, claimRef: { uid: "1" } }))), [
    "storageclass/fast",
  ]);
});

Deno.test("a claim loses the fields that no volume here can satisfy", () => {
  const specs = [{ volumeName: "gone" }, { selector: {} }, { storageClassName: "" }, {
    volumeMode: "Block",
    dataSource: {},
  }];
  for (const spec of specs) assert.deepEqual(fieldOf(completed(claim(spec)), "persistentvolumeclaim/a", "spec"), {});
  assert.deepEqual(assumedIn(completed(claim({ volumeName: "a" }), volume({}))), []);
});

Deno.test("a foreign class with the default class's name is renamed, unless the target keeps the storage", () => {
  const input = uncheckedInput([storageClass("disk.example", "standard"), claim({ storageClassName: "standard" })]);
  const names = [{}, { keepsStorage: true }, { runsContainers: true }].map((target) =>
    fieldOf(complete(input, [], target), "persistentvolumeclaim/a", "spec.storageClassName")
  );
  assert.deepEqual(names, ["standard-stand-in", "standard", "standard"]);
});

Deno.test("a class gets a stand-in only if the target cluster lacks it", () => {
  const cases: [string | undefined, runsContainers: boolean, needsStandIn: boolean][] = [
    [undefined, false, false],
    ["standard", false, false],
    ["crash-test", false, true],
    ["crash-test", true, false],
    ["fast", true, true],
  ];
  for (const [storageClassName, runsContainers, needsStandIn] of cases) {
    const input = complete(uncheckedInput([claim({ storageClassName })]), [], { runsContainers });
    assert.deepEqual(assumedIn(input), needsStandIn ? [`storageclass/${storageClassName}`] : []);
  }
});

Deno.test("only a stand-in class of zonal disks waits for the first pod", () => {
  for (const [mode, expected] of [["ReadWriteOnce", "WaitForFirstConsumer"], ["ReadWriteMany", undefined]]) {
    const input = completed(claim({ ...fast, accessModes: [mode] }));
    assert.equal(fieldOf(input, "storageclass/fast", "volumeBindingMode"), expected);
  }
});

Deno.test("one provisioned volume among others shows that a class has a driver", () => {
  const provisioned = objectOf("v1", "PersistentVolume", "b", { spec: { ...fast, claimRef: { uid: "1" } } });
  assert.deepEqual(assumedIn(completed(claim(fast), volume(fast), provisioned)), ["storageclass/fast"]);
});
