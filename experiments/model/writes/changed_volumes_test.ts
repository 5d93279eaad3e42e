import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { changedVolumeRemarks } from "./changed_volumes.ts";

const claimOf = (spec: object = {}) => objectOf("v1", "PersistentVolumeClaim", "new", { spec });
const volumeOf = (spec: object, labels = {}) =>
  objectOf("v1", "PersistentVolume", "a", {
    metadata: { labels },
    spec: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], ...spec },
  });

function isDoubted(object: KubeObject, before: KubeObject, ...claims: KubeObject[]): boolean {
  const update = { object, before, kept: [], unsure: [], overwritten: [], merges: [] };
  return changedVolumeRemarks([update], [object, ...claims], [before]).length > 0;
}

Deno.test("an update of a volume is doubted if it changes the nodes or the claims that can use it", () => {
  const claimRef = { namespace: "a", name: "a" };
  const bound = { claimRef: { ...claimRef, uid: "1" } };
  const nodeAffinity = { required: { nodeSelectorTerms: [] } };
  const cases: [next: object, present: object, expected: boolean][] = [
    [{}, {}, false],
    [{ mountOptions: ["ro"] }, {}, false],
    [{ storageClassName: "a" }, {}, true],
    [{}, { storageClassName: "a" }, true],
    [{ volumeAttributesClassName: "a" }, {}, true],
    [{ capacity: { storage: "2Gi" } }, {}, true],
    [{ claimRef }, {}, true],
    [{ storageClassName: "a" }, bound, false],
    [{ claimRef }, bound, false],
    [{ claimRef: { ...claimRef, name: "b" } }, bound, true],
    [{ claimRef: { ...claimRef, uid: "" } }, bound, true],
    [{ claimRef: null }, bound, true],
    [{ nodeAffinity }, bound, true],
    [{ nodeAffinity }, { ...bound, nodeAffinity }, false],
  ];
  for (const [i, [next, present, expected]] of cases.entries()) {
    assert.equal(isDoubted(volumeOf(next), volumeOf(present), claimOf()), expected, `case ${i}`);
  }
});

Deno.test("a change to a free volume matters only to a claim that is not bound, and a label only to its selector", () => {
  assert.equal(isDoubted(volumeOf({ storageClassName: "a" }), volumeOf({})), false);
  const relabelled = [volumeOf({}, { tier: "a" }), volumeOf({}, { tier: "b" })] as const;
  assert.equal(isDoubted(...relabelled, claimOf()), false);
  assert.equal(isDoubted(...relabelled, claimOf({ selector: { matchLabels: { tier: "b" } } })), true);
});
