import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { node, objectOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { changedStorageRemarks } from "./changed_storage.ts";

const claimOf = (spec: object = {}) => objectOf("v1", "PersistentVolumeClaim", "new", { spec });
const volumeOf = (spec: object, labels = {}) =>
  objectOf("v1", "PersistentVolume", "a", {
    metadata: { labels },
    spec: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], ...spec },
  });

const updateOf = (object: KubeObject, before: KubeObject) => ({
  object,
  before,
  kept: [],
  unsure: [],
  overwritten: [],
  merges: [],
});

function isDoubted(object: KubeObject, before: KubeObject, ...claims: KubeObject[]): boolean {
  return changedStorageRemarks([updateOf(object, before)], [object, ...claims], [before]).length > 0;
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
    [{ accessModes: ["ReadWriteMany"] }, bound, true],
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

Deno.test("an update of a class is doubted if it changes what an unbound or a growing claim gets", () => {
  const classOf = (fields: object) => objectOf("storage.k8s.io/v1", "StorageClass", "a", fields);
  const usual = classOf({ metadata: { annotations: { "storageclass.kubernetes.io/is-default-class": "true" } } });
  assert.equal(isDoubted(classOf({}), usual, claimOf()), true);
  assert.equal(isDoubted(usual, usual, claimOf()), false);
  assert.equal(isDoubted(classOf({}), usual), false);
  assert.equal(isDoubted(classOf({}), usual, claimOf({ storageClassName: "a" })), false);
  assert.equal(isDoubted(classOf({ allowedTopologies: [{}] }), classOf({}), claimOf({ storageClassName: "b" })), false);
  assert.equal(isDoubted(classOf({ allowedTopologies: [{}] }), classOf({}), claimOf()), true);

  const sized = (storage: string) => ({
    ...claimOf({ resources: { requests: { storage } } }),
    status: { phase: "Bound" },
  });
  const expanding = classOf({ allowVolumeExpansion: true });
  const doubtOf = (object: KubeObject, before: KubeObject, size: string) =>
    changedStorageRemarks([updateOf(object, before)], [object, sized(size)], [before, sized("1Gi")])[0]?.doubtsRefusal;
  assert.equal(doubtOf(classOf({}), expanding, "2Gi"), true);
  assert.equal(doubtOf(expanding, classOf({}), "2Gi"), true);
  assert.equal(doubtOf(expanding, expanding, "2Gi"), undefined);
  assert.equal(doubtOf(expanding, classOf({}), "1Gi"), undefined);
});

Deno.test("a bound volume is doubted if it gets another zone label", () => {
  const bound = { claimRef: { namespace: "a", name: "a", uid: "1" } };
  const zoned = volumeOf(bound, { "topology.kubernetes.io/zone": "a" });
  assert.deepEqual([isDoubted(zoned, volumeOf(bound)), isDoubted(zoned, zoned)], [true, false]);
  assert.equal(isDoubted(volumeOf(bound), zoned), true);
  assert.equal(isDoubted(volumeOf(bound, { "example.com/region": "a" }), volumeOf(bound)), false);
});

Deno.test("a new default class is doubted if a claim before it would get the old one", () => {
  const defaultOf = (name: string) =>
    objectOf("storage.k8s.io/v1", "StorageClass", name, {
      metadata: { annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
    });
  const countFor = (given: KubeObject[], ...cluster: KubeObject[]) => changedStorageRemarks([], given, cluster).length;
  assert.equal(countFor([claimOf(), defaultOf("new")], defaultOf("old")), 1);
  assert.equal(countFor([defaultOf("new"), claimOf()], defaultOf("old")), 0);
  assert.equal(countFor([claimOf(), defaultOf("new")]), 0);
});

Deno.test("a claim is doubted if its update brings it into the scope of a quota of its namespace", async () => {
  const matchExpressions = [{ scopeName: "VolumeAttributesClass", operator: "In", values: ["fast"] }];
  const spec = { hard: { persistentvolumeclaims: "1" }, scopeSelector: { matchExpressions } };
  const bound = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, volumeName: "a" };
  async function enters(from: string | undefined, to: string, namespace = "default"): Promise<boolean> {
    const cluster = [
      node("a"),
      objectOf("v1", "ResourceQuota", "q", { metadata: { namespace }, spec }),
      { ...claimOf({ ...bound, volumeAttributesClassName: from }), status: { phase: "Bound" } },
    ];
    const app = [claimOf({ ...bound, volumeAttributesClassName: to }), workload("Deployment", "web", 1, requesting(1))];
    const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": app });
    return answerIn(outcome).remarks.some(({ code }) => code === "claim-enters-quota");
  }
  assert.ok(await enters(undefined, "fast"));
  assert.ok(await enters("slow", "fast"));
  assert.ok(!await enters("fast", "fast"));
  assert.ok(!await enters("fast", "slow"));
  assert.ok(!await enters("slow", "fast", "other"));
});
