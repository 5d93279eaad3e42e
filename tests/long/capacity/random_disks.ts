/** Generates a workload whose pods may wait for a volume: one that another node holds, or that lacks its driver or class. */
import { ofKind } from "../../../experiments/objects/objects.ts";
import { hostLabel } from "../../kit/objects.ts";
import { pick } from "../../kit/random.ts";
import { Draft, type Installation, installationOf } from "./random_installation.ts";
import { releaseOf } from "./random_release.ts";
import {
  attachesAnnotation,
  diskDriver,
  driversChoiceAnnotation,
  hostDrivers,
  regionalDriver,
} from "./real_storage.ts";
import { annotated, ReleaseDraft } from "./release_draft.ts";

export const firstDiskSeed = 35_001;

/** An upgrade adds a replica to a StatefulSet, and its chart no longer has the class of the claims. */
function droppedClass(seed: number): Installation {
  const draft = new ReleaseDraft(seed, "StatefulSet");
  const [storageClass = {}] = draft.present.splice(draft.present.findIndex(({ kind }) => kind === "StorageClass"), 1);
  const isKept = draft.random.int(3) === 0;
  draft.dropped.push(isKept ? annotated(storageClass, { "helm.sh/resource-policy": "keep" }) : storageClass);
  draft.claim = "template";
  draft.shape = { ...draft.shape, cpu: "500m", replicas: 2 };
  draft.earlierShape = { ...draft.shape, replicas: 1 };
  draft.isNeverPiped = true;
  return releaseOf(draft);
}

/** An update gives a pod a new ephemeral claim, for which a class without a provisioner may have no second volume. */
function renewedClaim(seed: number): Installation {
  const draft = new Draft(seed, undefined, "Deployment");
  const { namespace: name, random } = draft;
  const fields = { provisioner: "kubernetes.io/no-provisioner", volumeBindingMode: "WaitForFirstConsumer" };
  draft.present.push({ apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name }, ...fields });
  const spec = {
    accessModes: ["ReadWriteOnce"],
    capacity: { storage: "1Ti" },
    storageClassName: name,
    hostPath: { path: "/data" },
  };
  for (let i = random.int(2); i >= 0; i--) {
    draft.present.push(
      Object.assign({ apiVersion: "v1", kind: "PersistentVolume", metadata: { name: `${name}-${i}` } }, { spec }),
    );
  }
  draft.claim = "ephemeral";
  draft.shape = { ...draft.shape, cpu: "500m", replicas: 1 };
  draft.earlierShape = draft.shape;
  return installationOf(draft);
}

/** The manifests bring a volume for a pending claim of a class that binds at once, and it may be too small. */
function lateVolume(seed: number): Installation {
  const draft = new Draft(seed, undefined, "Deployment");
  const { namespace: name, random } = draft;
  const fields = { provisioner: "kubernetes.io/no-provisioner" };
  draft.present.push(
    { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name }, ...fields },
    draft.object("v1 PersistentVolumeClaim", "data", { spec: draft.claimSpec("2Gi") }),
  );
  const capacity = { storage: pick(random, ["1Gi", "4Gi", "4Gi"]) };
  const spec = { accessModes: ["ReadWriteOnce"], capacity, storageClassName: name, hostPath: { path: "/data" } };
  draft.others.push(Object.assign({ apiVersion: "v1", kind: "PersistentVolume", metadata: { name } }, { spec }));
  draft.claim = "named";
  draft.shape = { ...draft.shape, cpu: "500m", replicas: 1 };
  return installationOf(draft);
}

export function randomDisks(seed: number): Installation {
  if (seed % 10 === 9) return lateVolume(seed);
  if (seed % 10 === 3) return renewedClaim(seed);
  if (seed % 10 === 7) return droppedClass(seed);
  // A regional disk gets one node in each zone, where a zonal disk could never part its pods.
  const isRegional = seed % 5 === 0;
  // In three of four other cases one node has a zone to itself, so that it matters where a new disk is made.
  const zones = isRegional
    ? ["zone-a", "zone-b", "zone-c"]
    : [0, 1, 2].map((i) => i === seed % 4 ? "zone-b" : "zone-a");
  const draft = new Draft(seed, zones, "Deployment");
  const { random, namespace, nodes } = draft;
  const provisioner = isRegional
    ? regionalDriver
    : pick(random, [diskDriver, diskDriver, diskDriver, hostDrivers.unlimited]);
  const isDisk = provisioner !== hostDrivers.unlimited;
  const metadata = { name: namespace };
  // The scheduler gives one node to the pods that wait for a volume together, so only a volume made at once parts them.
  const isImmediate = isDisk && random.int(3) === 0;
  // Some regional cases install one replica, and at most the last node has its driver.
  const lacksDriver = seed % 15 === 0;
  // Two in three of those get a volume that exists, and in one of the two no node has the driver.
  const isStatic = lacksDriver && seed % 45 !== 0;
  const hasDriver = (node: number) => node === nodes.length - 1 && seed % 45 !== 30;
  const fields = {
    provisioner: isStatic ? "kubernetes.io/no-provisioner" : provisioner,
    volumeBindingMode: isImmediate ? "Immediate" : "WaitForFirstConsumer",
  };
  draft.present.push({ apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata, ...fields });
  if (isDisk) {
    for (const { metadata = {} } of nodes) metadata.annotations = { [attachesAnnotation]: "true" };
  }
  draft.claim = "own";
  const replicas = lacksDriver ? 1 : isImmediate ? 2 : pick(random, [1, 1, 2]);
  draft.shape = { ...draft.shape, cpu: "500m", replicas };
  if (!isImmediate && !lacksDriver && random.int(4) > 0) {
    draft.earlierShape = { ...draft.shape, replicas: 1, cpu: pick(random, ["250m", "500m"]) };
  }
  draft.keepsAnnotation = random.int(4) === 0;
  draft.surges = random.int(3) > 0;
  const isPinned = random.int(5) === 0;
  if (isPinned) draft.pod.nodeSelector = { [hostLabel]: `${namespace}-0` };
  if (lacksDriver) {
    for (const [i, { metadata: { name = "" } = {} }] of nodes.entries()) {
      const spec = { drivers: hasDriver(i) ? [{ name: provisioner, nodeID: name }] : [] };
      draft.present.push(
        Object.assign({ apiVersion: "storage.k8s.io/v1", kind: "CSINode", metadata: { name } }, { spec }),
      );
    }
  }
  if (isStatic) {
    const spec = {
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "1Ti" },
      storageClassName: namespace,
      csi: { driver: provisioner, volumeHandle: namespace },
    };
    draft.present.push(Object.assign({ apiVersion: "v1", kind: "PersistentVolume", metadata }, { spec }));
  }
  const installation = installationOf(draft);
  const claims = ofKind(installation.application, "PersistentVolumeClaim");
  for (const { metadata = {} } of isImmediate ? claims : []) {
    metadata.annotations = { [driversChoiceAnnotation]: `${namespace}-${zones.indexOf("zone-a")}` };
  }
  return installation;
}
