import assert from "node:assert/strict";
import { objectOf } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { defaultDisks, needsDefaultDisks } from "./default_disks.ts";

Deno.test("claims without a class get zonal disks, unless the manifests have a class or share such a claim", () => {
  const claim = (spec: object = {}) =>
    objectOf("v1", "PersistentVolumeClaim", "a", { spec: { accessModes: ["ReadWriteOnce"], ...spec } });
  assert.ok(needsDefaultDisks(uncheckedInput([claim()])));
  for (
    const objects of [[], [claim({ storageClassName: "a" })], [claim(), defaultDisks], [
      claim(),
      claim({ accessModes: ["ReadWriteOnce", "ReadOnlyMany"] }),
    ]]
  ) {
    assert.ok(!needsDefaultDisks(uncheckedInput(objects)));
  }
});
