import assert from "node:assert/strict";
import type { PersistentVolumeClaim } from "../../../api/gen/types.ts";
import { snapshotGroup, type VolumeSnapshot, type VolumeSnapshotContent } from "../../../api/snapshots.ts";
import { snapshotContentSource } from "./data_source.ts";
import { dataSourceOf, finalizers } from "./objects.ts";
import { resolveSecretReference } from "./parameters.ts";
import { buildPersistentVolume, buildVolumeRequest, type ProvisionView } from "./provision.ts";
import { needsSource, nextContentStep, reconcileSnapshot } from "./snapshot.ts";
import { allowedTopologies } from "./topology.ts";

const dataSource = { apiGroup: snapshotGroup, kind: "VolumeSnapshot", name: "s" };
const claim: PersistentVolumeClaim = {
  metadata: { namespace: "ns", annotations: { "volume.kubernetes.io/storage-provisioner": "d" } },
  spec: { dataSource, volumeMode: "Filesystem", resources: { requests: { storage: "1Ki" } } },
};
const owner = { namespace: "ns", name: "s", uid: "u" };
const snapshot: VolumeSnapshot = {
  metadata: { ...owner, finalizers: [finalizers.snapshot] },
  spec: { source: { volumeSnapshotContentName: "c" } },
};

function content(spec: Partial<VolumeSnapshotContent["spec"]> = {}, status = {}, metadata = {}): VolumeSnapshotContent {
  return {
    metadata: { name: "c", finalizers: [finalizers.content], ...metadata },
    spec: { driver: "d", deletionPolicy: "Delete", source: { snapshotHandle: "h" }, volumeSnapshotRef: owner, ...spec },
    status: { snapshotHandle: "h", readyToUse: true, restoreSize: 1024, ...status },
  };
}

Deno.test("a PVC is restored only from its snapshot's own ready VolumeSnapshotContent, with matching driver, mode and size", () => {
  const said = (of: VolumeSnapshotContent) => JSON.stringify(snapshotContentSource(claim, snapshot, of));
  assert.equal(said(content()), '{"snapshot":{"id":"h"}}');
  assert.match(said(content({ volumeSnapshotRef: { ...owner, uid: "else" } })), /is not bound/);
  assert.match(said(content({}, { readyToUse: false })), /is not ready/);
  assert.match(said(content({ driver: "e" })), /belongs to the driver e/);
  assert.match(said(content({}, { restoreSize: 1025 })), /1024 is less than the size 1025/);
  assert.match(said(content({ sourceVolumeMode: "Block" })), /another volumeMode/);
  assert.equal(
    dataSourceOf({ ...claim, spec: { dataSourceRef: { ...dataSource, namespace: "else" } } })?.kind,
    "populator",
  );
});

Deno.test("a pre-provisioned VolumeSnapshotContent binds only to the snapshot that it names, and its deletion policy is honoured", () => {
  const view = { snapshot, claim: undefined, volume: undefined, classes: [], isRead: false, now: 0 };
  const first = (of: VolumeSnapshotContent, more = {}) => {
    const [action] = reconcileSnapshot({ ...view, content: of, ...more });
    return action?.kind === "patch" ? JSON.stringify(action.patch) : action?.kind ?? "";
  };
  assert.equal(
    first(content({ volumeSnapshotRef: { namespace: "ns", name: "s" } })),
    '{"spec":{"volumeSnapshotRef":{"uid":"u"}}}',
  );
  const foreign = content({ volumeSnapshotRef: { namespace: "else", name: "s" } });
  assert.match(first(foreign), /bound to a different snapshot/);
  const deletionTimestamp = "2026-01-01T00:00:00Z";
  const deleted = { snapshot: { ...snapshot, metadata: { ...snapshot.metadata, deletionTimestamp } } };
  const annotations = { "snapshot.storage.kubernetes.io/volumesnapshot-being-deleted": "yes" };
  assert.equal(first(content({}, {}, { annotations }), deleted), "delete");
  for (const kept of [foreign, content({ deletionPolicy: "Retain" }, {}, { annotations })]) {
    assert.equal(first(kept, deleted), '{"metadata":{"finalizers":[]}}');
  }
  assert.deepEqual(nextContentStep(content({}, {}, { deletionTimestamp })), []);
  assert.equal(nextContentStep(content({}, {}, { deletionTimestamp, annotations })), "delete");
  assert.notEqual(
    nextContentStep(content({ deletionPolicy: "Retain" }, {}, { deletionTimestamp, annotations })),
    "delete",
  );
});

Deno.test("resolveSecretReference() allows the PVC name template in a CSI Secret's name, but not in its namespace", () => {
  const tokens = { anywhere: { "pvc.namespace": "ns" }, inName: { "pvc.name": "kube-system" } };
  const found = (name: string, namespace: string) =>
    resolveSecretReference(
      { "csi.storage.k8s.io/secret-name": name, "csi.storage.k8s.io/secret-namespace": namespace },
      "provisioner",
      tokens,
    );
  assert.deepEqual(found("${pvc.name}-key", "${pvc.namespace}"), { name: "kube-system-key", namespace: "ns" });
  assert.match(String(found("key", "${pvc.name}")), /invalid tokens: \["pvc.name"\]/);
  assert.match(String(found("key", "")), /must both be specified/);
});

Deno.test("allowedTopologies() puts the selected node's topology first, and stays within the StorageClass's topologies", () => {
  const places = new Map(["a", "b", "b", "c"].map((zone, i) => [`n${i}`, { zone }]));
  const storageClass = {
    provisioner: "d",
    allowedTopologies: [{ matchLabelExpressions: [{ key: "zone", values: ["a", "b"] }] }],
  };
  assert.deepEqual(allowedTopologies(places, storageClass, "n2", 0), [{ zone: "b" }, { zone: "a" }]);
  assert.match(String(allowedTopologies(places, storageClass, "n3", 0)), /"n3" is in no topology/);
  assert.equal(allowedTopologies(new Map(), storageClass, undefined, 0), "no available topology found");
});

Deno.test("a snapshot keeps its source claim until it is ready, and not for a content that is gone", () => {
  const cut = { ...snapshot, status: { creationTime: "2026-01-01T00:00:00Z", readyToUse: false } };
  assert.equal(needsSource(snapshot, undefined), true);
  assert.equal(needsSource(cut, content({}, { readyToUse: false })), true);
  assert.equal(needsSource(cut, content()), false);
  assert.equal(needsSource(cut, undefined), false);
});

function volumeRequest(more: Partial<ProvisionView>) {
  return buildVolumeRequest({
    claim,
    storageClass: { provisioner: "d" },
    attributesClass: undefined,
    origin: undefined,
    places: undefined,
    can: () => true,
    ...more,
  });
}

Deno.test("a provisioned volume has its class's mount options, file system and reclaim policy, and the driver's size", () => {
  function provisioned(more: Partial<ProvisionView>, bytes: number): unknown[] {
    const request = volumeRequest(more);
    assert.ok(typeof request !== "string");
    const { metadata, spec } = buildPersistentVolume(request, { handle: "h", bytes, attributes: {}, places: [] });
    return [spec?.mountOptions, spec?.csi?.fsType, spec?.capacity?.["storage"], metadata?.finalizers];
  }
  const storageClass = {
    provisioner: "d",
    mountOptions: ["noatime"],
    reclaimPolicy: "Retain",
    parameters: { "csi.storage.k8s.io/fstype": "xfs" },
  };
  assert.deepEqual(provisioned({}, 0), [undefined, undefined, "1Ki", [finalizers.reclaim]]);
  assert.deepEqual(provisioned({ storageClass }, 2048), [["noatime"], "xfs", "2Ki", undefined]);
  for (const key of ["fsType", "fstype"]) {
    assert.equal(provisioned({ storageClass: { provisioner: "d", parameters: { [key]: "xfs" } } }, 0)[1], "xfs");
  }
  const both = { ...storageClass, parameters: { ...storageClass.parameters, fsType: "ext4" } };
  assert.match(String(volumeRequest({ storageClass: both })), /fstype specified in parameters with both/);
  const block = { ...claim, spec: { ...claim.spec, volumeMode: "Block" } };
  assert.deepEqual(provisioned({ storageClass, claim: block }, 0), [["noatime"], undefined, "1Ki", undefined]);
});

Deno.test("a volume request needs exactly the driver capabilities that its claim uses", () => {
  const needed = (more: Partial<ProvisionView>) =>
    ["create", "clone", "snapshot", "modify"].filter((missing) =>
      typeof volumeRequest({ ...more, can: (ability) => ability !== missing }) === "string"
    );
  const fast = { ...claim, spec: { ...claim.spec, volumeAttributesClassName: "fast" } };
  assert.deepEqual(needed({}), ["create"]);
  assert.deepEqual(needed({ origin: { volume: { id: "v" } } }), ["create", "clone"]);
  assert.deepEqual(needed({ origin: { snapshot: { id: "s" } } }), ["create", "snapshot"]);
  assert.deepEqual(needed({ claim: fast, attributesClass: { driverName: "d" } }), ["create", "modify"]);
});
