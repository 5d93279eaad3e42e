import assert from "node:assert/strict";
import type { PersistentVolume, PersistentVolumeClaim } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { isAccessibleFromNode } from "../../api/volume_binding.ts";
import { objectOf, podsOf, requesting, zonedNodes } from "../../tests/kit/objects.ts";
import { ofKind } from "../objects/objects.ts";
import { classDefaulterOf, createClaims, type StandIns, standInsForStorage } from "./volumes.ts";

const nodes = zonedNodes(4);
const standIn = "sauropod-stand-in";
const accessModes = ["ReadWriteOnce"];

function claim(spec: object = {}, phase?: string): PersistentVolumeClaim {
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "data", namespace: "default" },
    spec: { accessModes, resources: { requests: { storage: "1Gi" } }, ...spec },
    ...phase && { status: { phase } },
  };
}

function volume(spec: object = {}, fields: object = {}): KubeObject {
  return objectOf("v1", "PersistentVolume", "v", {
    spec: { accessModes, capacity: { storage: "1Gi" }, ...spec },
    ...fields,
  });
}

function storageClass(name: string, fields: object = {}): KubeObject {
  return objectOf("storage.k8s.io/v1", "StorageClass", name, { provisioner: "a.example.com", ...fields });
}

function defaultClass(name: string, metadata: object = {}): KubeObject {
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  return storageClass(name, { metadata: { annotations, ...metadata } });
}

/** Returns for each claim its volume if it is bound, and otherwise the class that it waits for. */
function fatesOf({ objects }: StandIns): string[] {
  return ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim")
    .map(({ spec, status }) =>
      status?.phase === "Bound" ? `bound ${spec?.volumeName}` : `waits ${spec?.storageClassName}`
    );
}

function suppliedFor(on: string[], given: KubeObject[], listed: string[] = []): StandIns {
  const spec = requesting(1, { volumes: [{ name: "d", persistentVolumeClaim: { claimName: "data" } }] });
  return standInsForStorage(podsOf("Pod", "p", on, spec), nodes, given, new Set(listed));
}

Deno.test("standInsForStorage() supplies only what the dump may have left out, and says what it lacks", () => {
  const named = claim({ volumeName: "v" });
  const cases: [StandIns, fates: string[], lacks?: string][] = [
    [suppliedFor([""], []), [`waits ${standIn}`], "the claim"],
    [suppliedFor([""], [], ["StorageClass"]), [`waits ${standIn}`], "the claim"],
    [suppliedFor([""], [], ["PersistentVolumeClaim"]), []],
    [suppliedFor(["n0"], [], ["PersistentVolumeClaim"]), ["bound pv-default.data"], "the claim"],
    [suppliedFor([""], [claim()], ["PersistentVolumeClaim"]), [`waits ${standIn}`], "its class"],
    [suppliedFor([""], [claim()], ["StorageClass"]), []],
    [suppliedFor(["n0"], [claim()], ["StorageClass"]), ["bound pv-default.data"], "a free volume for it"],
    [suppliedFor([""], [named], ["StorageClass"]), [`waits ${standIn}`], "its volume"],
    [suppliedFor(["n0"], [named]), ["bound v"], "its volume"],
    [suppliedFor(["n0"], [named, volume()]), ["bound v"]],
    [suppliedFor(["n0"], [claim({ volumeName: "v" }, "Lost"), volume()]), []],
  ];
  for (const [i, [supplied, fates, lacks]] of cases.entries()) {
    const lacking = /lacks (.*?),/.exec(supplied.assumptions[0]?.assumed ?? "")?.[1];
    assert.deepEqual([fatesOf(supplied), lacking], [fates, lacks], `case ${i}`);
  }
});

Deno.test("a stand-in volume is in the zone of its pods, unless it is shared or they are in several", () => {
  const reachOf = (on: string[], given: KubeObject[] = []) =>
    ofKind<PersistentVolume>(suppliedFor(on, given).objects, "PersistentVolume")
      .map((each) => nodes.filter((node) => isAccessibleFromNode(each, node)).length);
  assert.deepEqual([reachOf(["n1"]), reachOf(["n0", "n3"]), reachOf(["n0", "n3", "n1"])], [[1], [2], [4]]);
  assert.deepEqual(reachOf(["n1"], [claim({ accessModes: ["ReadWriteOnce", "ReadOnlyMany"] })]), [4]);
});

Deno.test("classDefaulterOf() prefers a claim's own class, its present one, and then the newest default", () => {
  const dated = ["2020", "2022", "2021"].map((year) => defaultClass(year, { creationTimestamp: year }));
  const classOf = (classes: KubeObject[], spec = {}, present?: string) =>
    classDefaulterOf(classes)(claim(spec), present).spec?.storageClassName;
  assert.equal(classOf([storageClass("plain"), ...dated]), "2022");
  assert.equal(classOf([...dated, defaultClass("added")]), "added");
  assert.equal(classOf(dated, {}, "present"), "present");
  assert.equal(classOf(dated, { storageClassName: "" }, "present"), "");
  assert.equal(classOf([storageClass("plain")]), "");
});

Deno.test("createClaims() binds a claim to a free volume, or leaves it to its class", () => {
  const ofDisk = claim({ storageClassName: "disk" });
  const diskVolume = volume({ storageClassName: "disk" });
  const waiting = storageClass("disk", { volumeBindingMode: "WaitForFirstConsumer" });
  const cases: [PersistentVolumeClaim[], KubeObject[], fates: string[], listed?: string[]][] = [
    [[claim()], [], [`waits ${standIn}`]],
    [[ofDisk], [], ["waits disk"], ["StorageClass"]],
    [[ofDisk], [storageClass("other")], ["waits disk"]],
    [[ofDisk], [storageClass("disk")], ["waits disk.stand-in"]],
    [[ofDisk], [storageClass("disk", { provisioner: "kubernetes.io/no-provisioner" })], ["waits disk"]],
    [[ofDisk], [waiting, diskVolume], ["waits disk"]],
    [[ofDisk, ofDisk], [storageClass("disk"), diskVolume], ["bound v", "waits disk.stand-in"]],
    [[claim({ volumeName: "v" })], [volume()], ["bound v"]],
    [[claim({ volumeName: "v" })], [volume({}, { status: { phase: "Bound" } })], ["waits "]],
    [[claim({ volumeName: "w" })], [volume()], ["waits "]],
    // Admission gives a new claim the default class, whereas a pending one first gets a volume without a class.
    [[claim()], [defaultClass("disk"), volume()], ["waits disk.stand-in"]],
    [[claim({}, "Pending")], [claim({}, "Pending"), defaultClass("disk"), volume()], ["bound v"]],
    // Defaulting makes a new claim Pending too, but the cluster does not have it yet.
    [[claim({}, "Pending")], [defaultClass("disk"), volume()], ["waits disk.stand-in"]],
    [[claim({}, "Pending")], [defaultClass("disk")], ["waits disk.stand-in"]],
  ];
  for (const [i, [claims, objects, fates, listed]] of cases.entries()) {
    assert.deepEqual(fatesOf(createClaims(claims, { objects, listedKinds: new Set(listed) })), fates, `case ${i}`);
  }
});
