import assert from "node:assert/strict";
import type { PersistentVolumeClaim, StorageClass } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { isAccessibleFromNode, localProvisioner, zonalParameter } from "../../../api/volume_binding.ts";
import { must } from "../../../base/assert.ts";
import { podInfo } from "../../../scheduler/core/node_info.ts";
import { withVolumeNeeds } from "../../../scheduler/core/volumes.ts";
import { hostLabel, node, objectOf, requesting, zoneLabel } from "../../../tests/kit/objects.ts";
import { standInClass } from "../volumes.ts";
import { Provisioner } from "./provisioner.ts";
import { staticListers } from "./static_listers.ts";

const group = "storage.k8s.io/v1";
const driver = "a.csi.example.com";
const shared = { accessModes: ["ReadWriteMany"] };
const first = node("n0");
const places = { everywhere: node("n2", { zone: "b" }), zone: node("n1"), node: first };

interface Setting {
  readonly storageClass?: Partial<StorageClass>;
  readonly claim?: PersistentVolumeClaim["spec"];
  readonly objects?: readonly KubeObject[];
  readonly listed?: readonly string[];
  /** There is a claim for each size. */
  readonly sizes?: readonly string[];
}

/** Makes volumes on n0. Returns how far the last one reaches, the codes of the remarks, and the reported capacity. */
function provisioned({ storageClass, claim, objects = [], listed, sizes = ["1Gi"] }: Setting) {
  const fields = { provisioner: driver, volumeBindingMode: "WaitForFirstConsumer", ...storageClass };
  const own = objectOf(group, "StorageClass", "disk", fields);
  const store = staticListers([own, ...objects], defaultFeatures);
  const provisioner = new Provisioner(store, new Set(listed));
  const { storage } = store.listers;
  for (const [i, size] of sizes.entries()) {
    const spec = { storageClassName: own.metadata?.name, resources: { requests: { storage: size } }, ...claim };
    store.set(objectOf("v1", "PersistentVolumeClaim", `c${i}`, { metadata: { namespace: "default" }, spec }));
    const volumes = [{ name: "d", persistentVolumeClaim: { claimName: `c${i}` } }];
    const pod = podInfo({ metadata: { name: "p", namespace: "default" }, spec: requesting(1, { volumes }) });
    provisioner.bindClaims(withVolumeNeeds(pod, storage), first);
  }
  const volume = must(storage.volumes.get(`pv-default.c${sizes.length - 1}`), "the claim has got a new volume");
  return {
    reach: Object.entries(places).find(([, each]) => isAccessibleFromNode(volume, each))?.[0],
    codes: provisioner.remarksOn(Object.values(places)).map(({ code }) => code).join(),
    report: storage.capacities.byIndex("class", own.metadata?.name ?? "")[0],
  };
}

function by(provisioner: string, claim: Setting["claim"] = {}): Setting {
  return { storageClass: { provisioner }, claim };
}

function csiNode(name: string, ...topologyKeys: string[]): KubeObject {
  return objectOf(group, "CSINode", "n0", { spec: { drivers: [{ name, nodeID: "n0", topologyKeys }] } });
}

function sibling(spec: object = {}): KubeObject {
  return objectOf("v1", "PersistentVolume", "old", {
    spec: { storageClassName: "disk", ...spec },
    status: { phase: "Bound" },
  });
}

function capacity(fields: object, zone = "a"): KubeObject {
  const nodeTopology = { matchLabels: { [zoneLabel]: zone } };
  return objectOf(group, "CSIStorageCapacity", zone, { storageClassName: "disk", nodeTopology, ...fields });
}

Deno.test("a new volume reaches as far as its driver reports, as its class's other volumes do, or as its name suggests", () => {
  const required = { nodeSelectorTerms: [{ matchExpressions: [{ key: hostLabel, operator: "In", values: ["x"] }] }] };
  const onHost = sibling({ nodeAffinity: { required } });
  const cases: [Setting, keyof typeof places][] = [
    [{}, "zone"],
    [{ claim: shared }, "everywhere"],
    [by("efs.csi.aws.com"), "everywhere"],
    [by("rancher.io/local-path"), "node"],
    [by(localProvisioner), "everywhere"],
    [{ storageClass: { provisioner: localProvisioner, parameters: { [zonalParameter]: "true" } } }, "zone"],
    [{ objects: [onHost] }, "node"],
    [{ objects: [sibling()] }, "everywhere"],
    [{ objects: [onHost, csiNode(driver, zoneLabel)] }, "zone"],
    [{ ...by("kubernetes.io/aws-ebs"), objects: [csiNode("ebs.csi.aws.com", hostLabel)] }, "node"],
  ];
  for (const [i, [setting, reach]] of cases.entries()) assert.equal(provisioned(setting).reach, reach, `case ${i}`);
});

Deno.test("a Provisioner remarks on each doubt about a new volume, and on nothing else", () => {
  const immediate = { metadata: { name: "disk.stand-in" } };
  const reporting = objectOf(group, "CSIDriver", driver, { spec: { storageCapacity: true } });
  const cases: [Setting, string][] = [
    [{}, ""],
    [{ objects: [csiNode(driver)] }, ""],
    [{ claim: { selector: {} } }, "claim-has-selector"],
    [by(standInClass.provisioner, { selector: {}, ...shared }), ""],
    [{ claim: shared }, ""],
    [{ claim: shared, objects: [sibling(), { ...sibling(shared), metadata: { name: "other" } }] }, ""],
    [by("ebs.csi.aws.com", shared), "disk-not-shareable"],
    [by("rancher.io/local-path", shared), "disk-not-shareable"],
    [by("ebs.csi.aws.com", { ...shared, volumeMode: "Block" }), ""],
    [by("efs.csi.aws.com", shared), ""],
    [by(localProvisioner, shared), ""],
    [{ storageClass: immediate }, "zone-assumed"],
    [{ storageClass: immediate, objects: [csiNode(driver)] }, ""],
    [{ objects: [reporting] }, "capacity-unreported"],
    [{ objects: [reporting], listed: ["CSIStorageCapacity"] }, "driver-full"],
    // A report shows that its driver reports, unless the drivers are known.
    [{ objects: [capacity({ capacity: "0" })] }, "driver-full"],
    [{ objects: [capacity({ capacity: "0" })], listed: ["CSIDriver"] }, ""],
    [{ objects: [capacity({ capacity: "1Gi" }, "b")] }, "driver-full"],
    [{ objects: [capacity({ capacity: "2Gi" })], sizes: ["1Gi", "1Gi"] }, ""],
    [{ objects: [capacity({ capacity: "2Gi" })], sizes: ["1Gi", "1025Mi"] }, "driver-full"],
    [{ objects: [capacity({ maximumVolumeSize: "1Gi" })], sizes: ["1Gi", "1Gi"] }, ""],
    [{ objects: [capacity({ capacity: "1Gi" })], storageClass: immediate }, "zone-assumed"],
  ];
  for (const [i, [setting, codes]] of cases.entries()) assert.equal(provisioned(setting).codes, codes, `case ${i}`);
});

Deno.test("a new volume lowers its driver's capacity, and the largest size only if that no longer fits", () => {
  const reportAfter = (fields: object) => {
    const { report } = provisioned({ objects: [capacity({ capacity: "5k", ...fields })], sizes: ["2k"] });
    return [report?.capacity, report?.maximumVolumeSize];
  };
  assert.deepEqual(reportAfter({}), ["3000", undefined]);
  assert.deepEqual(reportAfter({ maximumVolumeSize: "3k" }), ["3000", "3k"]);
  assert.deepEqual(reportAfter({ maximumVolumeSize: "4k" }), ["3000", "3000"]);
});
