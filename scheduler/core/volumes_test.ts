import assert from "node:assert/strict";
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../api/gen/types.ts";
import { node, pod } from "../testing.ts";
import { podInfo } from "./node_info.ts";
import { emptyLister } from "./lister.ts";
import { emptyVolumeSources, volumeConflicts, volumeNeeds, type VolumeSources } from "./volumes.ts";

const info = podInfo(pod("web", { spec: { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data" } }] } }));

function sources(
  claim: PersistentVolumeClaim | undefined,
  volumes: readonly PersistentVolume[] = [],
  storageClass?: StorageClass,
): VolumeSources {
  return {
    ...emptyVolumeSources(),
    claims: { ...emptyLister, get: (key) => key === "default/data" ? claim : undefined },
    volumes: {
      ...emptyLister,
      get: (name) => volumes.find(({ metadata }) => metadata?.name === name),
      byIndex: () => volumes,
    },
    classes: { ...emptyLister, get: () => storageClass },
  };
}

const near: PersistentVolume = {
  metadata: { name: "near" },
  spec: {
    accessModes: ["ReadWriteOnce"],
    capacity: { storage: "1Gi" },
    storageClassName: "disk",
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [{ matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: ["a"] }] }],
      },
    },
  },
  status: { phase: "Available" },
};
const claim: PersistentVolumeClaim = {
  metadata: { name: "data", namespace: "default" },
  spec: {
    accessModes: ["ReadWriteOnce"],
    storageClassName: "disk",
    resources: { requests: { storage: "1Gi" } },
  },
  status: { phase: "Pending" },
};
const lazy = { provisioner: "kubernetes.io/no-provisioner", volumeBindingMode: "WaitForFirstConsumer" };

Deno.test("a pod is unschedulable while its PVCs are missing, terminating or unbound", () => {
  const reason = (claim?: PersistentVolumeClaim) => volumeNeeds(info, sources(claim)).reason;
  assert.equal(reason(), 'persistentvolumeclaim "data" not found');
  assert.equal(reason(claim), "pod has unbound immediate PersistentVolumeClaims");
  const leaving = { ...claim, metadata: { ...claim.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } };
  assert.equal(reason(leaving), 'persistentvolumeclaim "data" is being deleted');
});

Deno.test("a pod fits only on nodes that can reach its volume, whether that is bound or still to be bound", () => {
  const conflicts = (claim: PersistentVolumeClaim, name: string) =>
    volumeConflicts(volumeNeeds(info, sources(claim, [near], lazy)), node(name));
  const bound: PersistentVolumeClaim = {
    ...claim,
    spec: { ...claim.spec, volumeName: "near" },
    status: { phase: "Bound" },
  };
  assert.deepEqual(conflicts(bound, "a"), []);
  assert.deepEqual(conflicts(bound, "b"), ["node(s) didn't match PersistentVolume's node affinity"]);
  assert.deepEqual(conflicts(claim, "a"), []);
  assert.deepEqual(conflicts(claim, "b"), ["node(s) didn't find available persistent volumes to bind"]);
  const made = volumeNeeds(info, sources(claim, [], { ...lazy, provisioner: "example.com/disk" }));
  assert.deepEqual(volumeConflicts(made, node("b")), []);
});
