import assert from "node:assert/strict";
import { objectOf } from "../../../tests/kit/objects.ts";
import { changedVolumeRemarks } from "./changed_volumes.ts";

Deno.test("an update of a volume is doubted if it changes the nodes or the claims that can use it", () => {
  const volumeOf = (spec: object) =>
    objectOf("v1", "PersistentVolume", "a", {
      spec: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], ...spec },
    });
  const bound = { claimRef: { namespace: "a", name: "a", uid: "1" } };
  const nodeAffinity = { required: { nodeSelectorTerms: [] } };
  const cases: [next: object, present: object, isDoubted: boolean][] = [
    [{}, {}, false],
    [{ mountOptions: ["ro"] }, {}, false],
    [{ storageClassName: "a" }, {}, true],
    [{}, { storageClassName: "a" }, true],
    [{ capacity: { storage: "2Gi" } }, {}, true],
    [{ claimRef: { namespace: "a", name: "a" } }, {}, true],
    [{ storageClassName: "a" }, bound, false],
    [{ nodeAffinity }, bound, true],
    [{ nodeAffinity }, { ...bound, nodeAffinity }, false],
  ];
  for (const [i, [next, present, isDoubted]] of cases.entries()) {
    const update = {
      object: volumeOf(next),
      before: volumeOf(present),
      kept: [],
      unsure: [],
      overwritten: [],
      merges: [],
    };
    assert.equal(changedVolumeRemarks([update]).length > 0, isDoubted, `case ${i}`);
  }
});
