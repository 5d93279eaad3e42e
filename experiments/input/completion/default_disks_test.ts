import assert from "node:assert/strict";
import { storageClassNameOf } from "../../../api/volume_binding.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { claimsOf } from "../../objects/objects.ts";
import { uncheckedInput } from "../testing.ts";
import { defaultDisks, needsDefaultDisks, withDefaultDisks } from "./default_disks.ts";

const claim = (spec: object = {}) =>
  objectOf("v1", "PersistentVolumeClaim", "a", { spec: { accessModes: ["ReadWriteOnce"], ...spec } });
const shared = claim({ accessModes: ["ReadWriteOnce", "ReadOnlyMany"] });

Deno.test("a claim without a class needs a disk, unless it is shared or the input has a default class", () => {
  const other = objectOf("storage.k8s.io/v1", "StorageClass", "other");
  for (const objects of [[claim()], [claim(), shared], [claim(), other]]) assert.ok(needsDefaultDisks(objects));
  for (const objects of [[], [claim({ storageClassName: "a" })], [claim(), defaultDisks], [shared]]) {
    assert.ok(!needsDefaultDisks(objects));
  }
});

Deno.test("beside the default disks, a new shared claim keeps the class that every node can use", () => {
  const classesOf = (existing: typeof shared[]) =>
    withDefaultDisks(uncheckedInput([claim(), shared]), { existing }).objects
      .flatMap(({ object }) => claimsOf(object)).map(storageClassNameOf);
  assert.deepEqual(classesOf([]), [undefined, "standard"]);
  assert.deepEqual(classesOf([shared]), [undefined, undefined]);
});
