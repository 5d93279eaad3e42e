import assert from "node:assert/strict";
import type { Node, PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../api/gen/types.ts";
import { localProvisioner } from "../../api/volume_binding.ts";
import type { Action } from "./action.ts";
import { reconcileVolume } from "./volume.ts";
import { type ClaimView, reconcileClaim } from "./volume_claim.ts";

function claimOf(more: Partial<PersistentVolumeClaim["spec"]> = {}, annotations = {}): PersistentVolumeClaim {
  return {
    metadata: { name: "data", namespace: "d", uid: "c1", resourceVersion: "7", annotations },
    spec: {
      accessModes: ["ReadWriteOnce"],
      storageClassName: "disk",
      resources: { requests: { storage: "2Gi" } },
      volumeMode: "Filesystem",
      ...more,
    },
    status: { phase: "Pending" },
  };
}

function volumeOf(name: string, storage: string, more: Partial<PersistentVolume["spec"]> = {}): PersistentVolume {
  return {
    metadata: { name, uid: name },
    spec: {
      accessModes: ["ReadWriteOnce"],
      storageClassName: "disk",
      capacity: { storage },
      volumeMode: "Filesystem",
      hostPath: { path: `/${name}` },
      ...more,
    },
    status: { phase: "Available" },
  };
}

const disk: StorageClass = {
  metadata: { name: "disk" },
  provisioner: localProvisioner,
  volumeBindingMode: "Immediate",
};
const lazy: StorageClass = { ...disk, volumeBindingMode: "WaitForFirstConsumer" };

function decide(claim: PersistentVolumeClaim, more: Partial<ClaimView> = {}) {
  return reconcileClaim({
    claim,
    named: undefined,
    candidates: [],
    storageClass: disk,
    defaultClass: undefined,
    selectedNode: undefined,
    waitingPods: [],
    canProvision: true,
    ...more,
  });
}

/** `patch v1`, `create pvc-1`, `ProvisioningFailed: ...` */
function words(actions: readonly Action[]): string[] {
  return actions.map((action) => {
    if (action.kind === "announce") return `${action.event.reason}: ${action.event.message}`;
    if (action.kind === "patch") return `${action.object.metadata?.name} ${JSON.stringify(action.patch)}`;
    return action.kind;
  });
}

Deno.test("a PVC binds the smallest matching free PV, and the PV is updated first", () => {
  const volumes = [
    volumeOf("large", "10Gi"),
    volumeOf("small", "1Gi"),
    volumeOf("right", "2Gi"),
    volumeOf("other", "2Gi", { storageClassName: "slow" }),
    volumeOf("taken", "2Gi", { claimRef: { namespace: "d", name: "else", uid: "x" } }),
    volumeOf("shared", "2Gi", { accessModes: ["ReadOnlyMany"] }),
  ];
  const { actions } = decide(claimOf(), { candidates: volumes });
  const [volume, claim, status] = words(actions);
  assert.match(volume ?? "", /^right .*"claimRef":\{.*"name":"data","uid":"c1"/);
  assert.match(claim ?? "", /^data .*"volumeName":"right"/);
  assert.match(status ?? "", /^data .*"phase":"Bound".*"capacity":\{"storage":"2Gi"\}/);
});

Deno.test("a PVC binds the PV that is reserved for it, although a smaller one is free", () => {
  const kept = volumeOf("kept", "50Gi", { claimRef: { namespace: "d", name: "data" } });
  assert.match(words(decide(claimOf(), { candidates: [volumeOf("right", "2Gi"), kept] }).actions)[0] ?? "", /^kept /);
});

Deno.test("a PVC binds its reserved PV although the selected node cannot reach it, as with a clone", () => {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: "disk", operator: "In", values: ["other"] }] }];
  const clone = volumeOf("clone", "2Gi", {
    claimRef: { namespace: "d", name: "data" },
    nodeAffinity: { required: { nodeSelectorTerms } },
  });
  const selectedNode: Node = { metadata: { name: "n1", labels: { disk: "own" } } };
  const { actions } = decide(claimOf(), { storageClass: lazy, selectedNode, candidates: [clone] });
  assert.match(words(actions).join(), /"volumeName":"clone"/);
});

Deno.test("an unbound PVC reports what it waits for, with upstream's messages", () => {
  const said = (claim: PersistentVolumeClaim, more: Partial<ClaimView>) => words(decide(claim, more).actions).at(-1);
  assert.equal(
    said(claimOf({ storageClassName: "" }), { storageClass: undefined }),
    "FailedBinding: no persistent volumes available for this claim and no storage class is set",
  );
  assert.equal(
    said(claimOf(), { storageClass: undefined }),
    'ProvisioningFailed: storageclass.storage.k8s.io "disk" not found',
  );
  assert.equal(
    said(claimOf(), { storageClass: lazy }),
    "WaitForFirstConsumer: waiting for first consumer to be created before binding",
  );
  assert.equal(
    said(claimOf(), { storageClass: lazy, waitingPods: ["web-0"] }),
    "WaitForPodScheduled: waiting for pod web-0 to be scheduled",
  );
  assert.match(
    said(claimOf(), { storageClass: { ...disk, provisioner: "example.com/nfs" }, canProvision: false }) ?? "",
    /^ExternalProvisioning: Waiting for a volume to be created either by the external provisioner 'example.com\/nfs'/,
  );
  assert.match(
    said(claimOf({ volumeName: "small" }), { named: volumeOf("small", "1Gi") }) ?? "",
    /^VolumeMismatch: Cannot bind to requested volume "small": requested PV is too small$/,
  );
});

Deno.test("a PV is provisioned immediately or on the first consumer's node, and a free PV there is preferred", () => {
  const isOrdered = (more: Partial<ClaimView>) =>
    words(decide(claimOf(), more).actions).join().includes(`storage-provisioner":"${localProvisioner}`);
  assert.equal(isOrdered({}), true);
  assert.equal(isOrdered({ storageClass: lazy }), false);
  const node: Node = { metadata: { name: "n1", labels: { disk: "yes" } } };
  assert.equal(isOrdered({ storageClass: lazy, selectedNode: node }), true);
  const near = (value: string) => {
    const nodeSelectorTerms = [{ matchExpressions: [{ key: "disk", operator: "In", values: [value] }] }];
    return volumeOf(`near-${value}`, "2Gi", { nodeAffinity: { required: { nodeSelectorTerms } } });
  };
  const found = decide(claimOf(), { storageClass: lazy, selectedNode: node, candidates: [near("no"), near("yes")] });
  assert.match(words(found.actions)[0] ?? "", /^near-yes /);
});

Deno.test("a PVC without a StorageClass gets the default one, also when the default is created later", () => {
  const { storageClassName: _none, ...spec } = claimOf().spec ?? {};
  const { actions } = decide({ ...claimOf(), spec }, { storageClass: undefined, defaultClass: "standard" });
  assert.deepEqual(words(actions), ['data {"spec":{"storageClassName":"standard"}}']);
});

Deno.test("a bound PVC is left unchanged, and becomes Lost when its PV is gone", () => {
  const marks = { "pv.kubernetes.io/bind-completed": "yes" };
  const bound = (storage: string): PersistentVolumeClaim => ({
    ...claimOf({ volumeName: "v", resources: { requests: { storage } } }, marks),
    status: { phase: "Bound", accessModes: ["ReadWriteOnce"], capacity: { storage: "2Gi" } },
  });
  const volume = volumeOf("v", "2Gi", { claimRef: { namespace: "d", name: "data", uid: "c1" } });
  volume.metadata = { ...volume.metadata, annotations: { "pv.kubernetes.io/provisioned-by": localProvisioner } };
  const growing = { ...disk, allowVolumeExpansion: true };
  assert.deepEqual(decide(bound("2Gi"), { named: volume, storageClass: growing }).actions, []);
  assert.deepEqual(decide(bound("3Gi"), { named: volume }).actions, []);
  assert.match(
    words(decide(bound("2Gi")).actions).join(),
    /"phase":"Lost","accessModes":null,"capacity":null.*ClaimLost: Bound claim has lost its/,
  );
});

Deno.test("a PV whose PVC is deleted becomes Released, and Failed if no provisioner can delete it", () => {
  const claimRef = { namespace: "d", name: "data", uid: "c1" };
  const made = (policy: string, phase: string, provisionedBy?: string): PersistentVolume => {
    const volume = volumeOf("v", "2Gi", { claimRef, persistentVolumeReclaimPolicy: policy });
    const annotations = provisionedBy === undefined ? {} : { "pv.kubernetes.io/provisioned-by": provisionedBy };
    return { ...volume, metadata: { ...volume.metadata, annotations }, status: { phase } };
  };
  const bound = { ...claimOf({ volumeName: "v" }) };
  assert.deepEqual(words(reconcileVolume(made("Delete", "Available"), bound).actions), [
    'v {"status":{"phase":"Bound","message":null,"reason":null}}',
  ]);
  const released = reconcileVolume(made("Delete", "Bound", localProvisioner), null);
  assert.deepEqual(words(released.actions), ['v {"status":{"phase":"Released","message":null,"reason":null}}']);
  // Another claim of the same name is not the one that it belonged to.
  const namesake = { ...bound, metadata: { ...bound.metadata, uid: "c2" } };
  assert.deepEqual(reconcileVolume(made("Delete", "Bound", localProvisioner), namesake), released);
  for (const volume of [made("Retain", "Released", localProvisioner), made("Delete", "Released", "example.com/nfs")]) {
    assert.deepEqual(reconcileVolume(volume, null), { actions: [] });
  }
  const [failed] = words(reconcileVolume(made("Delete", "Released"), null).actions);
  assert.match(failed ?? "", /"phase":"Failed"/);
});

Deno.test("a provisioned PV whose PVC bound another PV is released only if its reclaim policy is Delete", () => {
  const outcome = (persistentVolumeReclaimPolicy: string) => {
    const volume = volumeOf("v", "2Gi", { claimRef: { name: "data", uid: "c1" }, persistentVolumeReclaimPolicy });
    volume.metadata = { annotations: { "pv.kubernetes.io/provisioned-by": localProvisioner } };
    return words(reconcileVolume(volume, claimOf({ volumeName: "other" })).actions).join();
  };
  assert.match(outcome("Delete"), /"phase":"Released"/);
  assert.match(outcome("Retain"), /"claimRef":\{"uid":null/);
});

Deno.test("a PVC prefers a PV with fewer access modes over a smaller PV", () => {
  const shared = volumeOf("shared", "2Gi", { accessModes: ["ReadWriteOnce", "ReadWriteMany"] });
  assert.match(words(decide(claimOf(), { candidates: [shared, volumeOf("plain", "9Gi")] }).actions).join(), /^plain /);
});

Deno.test("a claim is not bound to a volume that is being deleted, even by name", () => {
  const named = { ...volumeOf("v", "2Gi"), metadata: { name: "v", deletionTimestamp: "now" } };
  assert.match(words(decide(claimOf({ volumeName: "v" }), { named }).actions).join(), /^VolumeMismatch.*for deletion/);
});

Deno.test("a PVC that requests expansion reports ExternalExpanding", () => {
  const claim = {
    ...claimOf({ volumeName: "v" }, { "pv.kubernetes.io/bind-completed": "yes" }),
    status: { phase: "Bound", accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" } },
  };
  const named = volumeOf("v", "1Gi", { claimRef: { namespace: "d", name: "data", uid: "c1" } });
  assert.match(words(decide(claim, { named, canProvision: false }).actions).join(), /^ExternalExpanding/);
});
