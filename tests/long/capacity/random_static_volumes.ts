/** Generates manifests that bring or change a static volume, and claims that already wait for their provisioner. */
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { bindingAnnotations } from "../../../api/volume_binding.ts";
import { must } from "../../../base/assert.ts";
import { ofKind } from "../../../experiments/objects/objects.ts";
import { hostLabel, zoneLabel } from "../../kit/objects.ts";
import { pick } from "../../kit/random.ts";
import { Draft, type Installation, installationOf } from "./random_installation.ts";
import { diskDriver } from "./real_storage.ts";

export const firstStaticVolumeSeed = 39_001;

function volumeOf({ namespace: name }: Draft, labels: Record<string, string> = {}): PersistentVolume {
  const capacity = { storage: "1Ti" };
  const spec = { accessModes: ["ReadWriteOnce"], capacity, storageClassName: name, hostPath: { path: "/data" } };
  return { apiVersion: "v1", kind: "PersistentVolume", metadata: { name, labels }, spec };
}

function waitingClassOf({ namespace: name }: Draft, provisioner: string): StorageClass {
  const volumeBindingMode = "WaitForFirstConsumer";
  return { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name }, provisioner, volumeBindingMode };
}

/** The cluster has a pending claim that no provisioner serves. It gets the new volume only if it has no selected node. */
function stuckClaim(draft: Draft): Installation {
  const { namespace: name, random } = draft;
  const hasNode = random.int(3) > 0;
  // The scheduler would turn to a provisioner, and wait for it, if it saw the pod before the volume is available.
  const storageClass = waitingClassOf(draft, hasNode ? "stuck.example.com" : "kubernetes.io/no-provisioner");
  const annotations = hasNode ? { [bindingAnnotations.selectedNode]: `${name}-${random.int(draft.nodes.length)}` } : {};
  const metadata = { namespace: name, name: "data", annotations };
  draft.present.push(
    storageClass,
    draft.object("v1 PersistentVolumeClaim", "data", { metadata, spec: draft.claimSpec("2Gi") }),
  );
  draft.others.push(volumeOf(draft));
  draft.claim = "named";
  return installationOf(draft);
}

/** A claim's selected node is not its pod's. The pod runs once the disk is made, if both nodes are in one zone. */
function claimOnOtherNode(draft: Draft): Installation {
  const { namespace: name, random } = draft;
  draft.present.push(waitingClassOf(draft, diskDriver));
  draft.pod.nodeSelector = { [hostLabel]: `${name}-${pick(random, [1, 1, 2])}` };
  draft.claim = "own";
  const installation = installationOf(draft);
  for (const { metadata = {} } of ofKind(installation.application, "PersistentVolumeClaim")) {
    metadata.annotations = { [bindingAnnotations.selectedNode]: `${name}-0` };
  }
  return installation;
}

/** Returns a copy of the draft's workload and claim under the name `old`. */
function neighbourOf(draft: Draft): KubeObject[] {
  const text = JSON.stringify(draft.objectsOf({ ...draft.shape, app: "old" }, {}));
  return JSON.parse(text.replaceAll('"name":"app"', '"name":"old"').replaceAll('"data"', '"old"'));
}

/** The manifests bring the volume for which another workload's pod waits, and the node has room for only one pod. */
function unblockedNeighbour(draft: Draft): Installation {
  draft.pod.nodeSelector = { [hostLabel]: `${draft.namespace}-0` };
  draft.shape = { ...draft.shape, cpu: "2500m" };
  draft.claim = "own";
  draft.present.push(waitingClassOf(draft, "kubernetes.io/no-provisioner"), ...neighbourOf(draft));
  draft.claim = undefined;
  draft.others.push(volumeOf(draft));
  return installationOf(draft);
}

/** Another workload's pod waits for a volume. Either it or the application gets the only one. */
function contestedVolume(draft: Draft): Installation {
  draft.claim = "own";
  draft.present.push(waitingClassOf(draft, "kubernetes.io/no-provisioner"), ...neighbourOf(draft));
  const form = pick(draft.random, ["new", "named", "present"]);
  // A volume of the cluster comes after the waiting pod, which the scheduler may not have retried when the dump is made.
  (form === "present" ? draft.rules : draft.others).push(volumeOf(draft));
  const installation = installationOf(draft);
  for (const claim of ofKind<PersistentVolumeClaim>(installation.application, "PersistentVolumeClaim")) {
    if (form === "named") claim.spec = { ...claim.spec, volumeName: draft.namespace };
  }
  return installation;
}

/** A claim binds at once to one of two equal volumes, and its pod may use only the zone of one. */
function equalVolumes(draft: Draft): Installation {
  for (const zone of pick(draft.random, [["zone-a", "zone-b"], ["zone-b", "zone-a"]])) {
    const volume = volumeOf(draft, { [zoneLabel]: zone });
    draft.present.push({ ...volume, metadata: { ...volume.metadata, name: `${draft.namespace}-${zone}` } });
  }
  draft.pod.nodeSelector = { [hostLabel]: `${draft.namespace}-${pick(draft.random, [0, 2])}` };
  draft.claim = "own";
  return installationOf(draft);
}

/** The earlier manifest gave a volume a zone, perhaps one without nodes. The new one keeps, changes or omits that label. */
function relabelledVolume(draft: Draft): Installation {
  const before = pick(draft.random, ["zone-a", "zone-z", "zone-z"]);
  const after = pick(draft.random, [before, before, "zone-b", undefined, undefined]);
  draft.others.push(volumeOf(draft, after === undefined ? {} : { [zoneLabel]: after }));
  draft.claim = "own";
  draft.earlierShape = draft.shape;
  const installation = installationOf(draft);
  const { earlier, application } = installation;
  for (const { metadata = {} } of ofKind(earlier, "PersistentVolume")) metadata.labels = { [zoneLabel]: before };
  for (const claim of ofKind<PersistentVolumeClaim>([...earlier, ...application], "PersistentVolumeClaim")) {
    claim.spec = { ...claim.spec, volumeName: draft.namespace };
  }
  return installation;
}

export function randomStaticVolume(seed: number): Installation {
  const draft = new Draft(seed, undefined, "Deployment");
  draft.shape = { ...draft.shape, cpu: "500m", replicas: 1 };
  const kinds = [claimOnOtherNode, equalVolumes, stuckClaim, contestedVolume, relabelledVolume, unblockedNeighbour];
  return must(kinds[seed % kinds.length], "the index is in range")(draft);
}
