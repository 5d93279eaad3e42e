import type { Json } from "../../../../api/json_value.ts";
import {
  claim,
  claimSpec,
  hold,
  labels,
  object,
  on,
  pod,
  podSpec,
  release,
  running,
  selector,
  slowToStop,
  terminating,
  volume,
  zoneLabel,
} from "../manifests.ts";
import {
  count,
  create,
  event,
  given,
  gone,
  has,
  patch,
  remove,
  type Scenario,
  settle,
  status,
  type Step,
  tell,
} from "../scenario.ts";

const data = "PersistentVolumeClaim/data";
const phase = (key: string, value: string) => status(key, { phase: value });
const storageClass = (fields: Json = {}) =>
  object("StorageClass", "$NS-class", { provisioner: "kubernetes.io/no-provisioner", ...fields });
const user = (fields: Json = {}) =>
  pod(
    "user",
    podSpec("ready", { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }], ...fields }),
  );
const hostPath = { csi: null, hostPath: { path: "/nowhere" } };
const inZone = (zone: string) => ({
  ...hostPath,
  nodeAffinity: {
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: zoneLabel, operator: "In", values: [zone] }] }] },
  },
});

function offered(...volumes: Json[]): Step[] {
  return [create(...volumes), settle(count("PersistentVolume/*", volumes.length, { status: { phase: "Available" } }))];
}

const bound = settle(phase(data, "Bound"), phase("PersistentVolume/*", "Bound"));

export const volumes: Scenario[] = [
  {
    name: "the smallest volume that fits is bound, and retained",
    slice: true,
    steps: [
      ...offered(volume("small", "500Mi"), volume("right", "2Gi"), volume("large", "5Gi")),
      create(claim("data")),
      bound,
      remove(data),
      settle(phase("PersistentVolume/$NS-right", "Released")),
      patch("PersistentVolume/$NS-right", { spec: { claimRef: null } }),
      settle(phase("PersistentVolume/$NS-right", "Available")),
    ],
  },
  {
    name: "a claim waits for its class, then for a provisioner, then gets a volume",
    steps: [
      create(claim("data")),
      settle(event("ProvisioningFailed")),
      create(storageClass({ provisioner: "example.com" })),
      settle(event("ExternalProvisioning")),
      create(volume("late")),
      bound,
    ],
  },
  {
    name: "a class that provisions nothing",
    steps: [
      create(storageClass()),
      settle(has("StorageClass/*")),
      create(claim("data")),
      settle(event("ProvisioningFailed")),
    ],
  },
  {
    name: "claims that name a volume",
    steps: [
      ...offered(volume("a")),
      create(
        claim("greedy", { volumeName: "$NS-a", resources: { requests: { storage: "9Gi" } } }),
        claim("shared", { volumeName: "$NS-a", accessModes: ["ReadWriteMany"] }),
        claim("block", { volumeName: "$NS-a", volumeMode: "Block" }),
        claim("classless", { volumeName: "$NS-a", storageClassName: "" }),
      ),
      settle(...["greedy", "shared", "block", "classless"].map((name) => event(`${name} Warning VolumeMismatch`))),
      create(claim("data", { volumeName: "$NS-a" })),
      settle(phase(data, "Bound"), event("greedy Warning FailedBinding")),
    ],
  },
  {
    name: "a volume that names a claim",
    steps: [
      ...offered(volume("kept", "5Gi", { claimRef: { namespace: "$NS", name: "data" } }), volume("free")),
      create(claim("data")),
      bound,
    ],
  },
  {
    name: "claim and volume are protected while in use",
    steps: [
      ...offered(volume("a", "1Gi", hostPath)),
      create(claim("data")),
      bound,
      create(user(slowToStop)),
      settle(has("Pod/user", running)),
      remove(data),
      remove("PersistentVolume/*"),
      remove("Pod/user"),
      settle(has(data, terminating), has("PersistentVolume/*", terminating), has("Pod/user", terminating)),
      tell("Pod/user", "exit-0"),
      settle(gone(data), gone("PersistentVolume/*")),
    ],
  },
  {
    name: "a claim loses its volume",
    steps: [
      ...offered(volume("a")),
      create(claim("data")),
      bound,
      remove("PersistentVolume/*"),
      patch("PersistentVolume/*", release),
      settle(phase(data, "Lost")),
    ],
  },
  {
    name: "a volume that nothing can delete",
    steps: [
      ...offered(
        volume("a", "1Gi", {
          csi: null,
          nfs: { server: "192.0.2.1", path: "/" },
          persistentVolumeReclaimPolicy: "Delete",
        }),
      ),
      create(claim("data")),
      bound,
      remove(data),
      settle(phase("PersistentVolume/*", "Failed")),
      patch("PersistentVolume/*", { spec: { claimRef: null } }),
      settle(phase("PersistentVolume/*", "Available")),
    ],
  },
  {
    name: "binding waits for the first consumer",
    steps: [
      create(storageClass({ volumeBindingMode: "WaitForFirstConsumer" })),
      ...offered(volume("a", "1Gi", inZone("a")), volume("b", "1Gi", inZone("b"))),
      create(claim("data")),
      settle(event("WaitForFirstConsumer")),
      create(user(on("b"))),
      settle(has("Pod/user", running), phase("PersistentVolume/$NS-b", "Bound")),
    ],
    // Kubernetes tells of the pod if its periodic pass comes before the scheduler.
    races: /WaitForPodScheduled/,
  },
  {
    name: "no volume where the pod may run",
    steps: [
      create(storageClass({ volumeBindingMode: "WaitForFirstConsumer" })),
      ...offered(volume("b", "1Gi", inZone("b"))),
      create(claim("data")),
      settle(event("WaitForFirstConsumer")),
      create(user()),
      settle(event("FailedScheduling"), event("WaitForPodScheduled")),
    ],
  },
  {
    name: "a pod waits for a claim that is missing, then unbound",
    steps: [
      create(user()),
      settle(event("FailedScheduling")),
      create(claim("data", { storageClassName: "" })),
      settle(event("unbound immediate")),
    ],
    // Two caches of claims in kube-scheduler overtake each other.
    races: /error getting PVC/,
  },
  {
    name: "an ephemeral volume goes with its pod",
    steps: [
      ...offered(volume("a", "1Gi", hostPath)),
      create(pod(
        "user",
        podSpec("ready", {
          nodeName: "node-a",
          volumes: [{ name: "data", ephemeral: { volumeClaimTemplate: { metadata: { labels }, spec: claimSpec() } } }],
        }),
      )),
      settle(phase("PersistentVolumeClaim/user-data", "Bound"), has("Pod/user", running)),
      remove("Pod/user"),
      settle(phase("PersistentVolume/*", "Released")),
    ],
  },
  {
    name: "an ephemeral volume meets a stranger's claim",
    steps: [
      create(claim("user-data", { storageClassName: "" })),
      settle(event("FailedBinding")),
      create(pod(
        "user",
        podSpec("pending", {
          nodeName: "node-a",
          volumes: [{ name: "data", ephemeral: { volumeClaimTemplate: { spec: claimSpec() } } }],
        }),
      )),
      settle(event("pod is not owner"), status("Pod/user", { startTime: true })),
    ],
  },
  {
    name: "the fewest access modes come before the smallest size",
    steps: [
      ...offered(volume("shared", "1Gi", { accessModes: ["ReadWriteOnce", "ReadWriteMany"] }), volume("plain", "3Gi")),
      create(claim("data")),
      bound,
    ],
  },
  {
    name: "a claim with a selector",
    steps: [
      ...offered(volume("a"), volume("b", "2Gi")),
      create(claim("data", { selector })),
      settle(event("ProvisioningFailed")),
      patch("PersistentVolume/$NS-b", { metadata: { labels } }),
      bound,
    ],
  },
  {
    name: "a claim names a volume that is being deleted",
    steps: [
      ...offered({ ...volume("a"), metadata: { name: "$NS-a", ...hold } }),
      remove("PersistentVolume/*"),
      settle(has("PersistentVolume/*", terminating)),
      create(claim("data", { volumeName: "$NS-a" })),
      settle(event("VolumeMismatch")),
    ],
  },
  {
    name: "a default class comes later",
    steps: [
      create(claim("data", { storageClassName: null })),
      settle(event("FailedBinding")),
      create({
        ...storageClass({ provisioner: "example.com" }),
        metadata: { name: "$NS-class", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
      }),
      settle(event("ExternalProvisioning")),
    ],
  },
  {
    name: "a provisioner is told the node, and makes the volume",
    steps: [
      create(storageClass({ provisioner: "example.com", volumeBindingMode: "WaitForFirstConsumer" })),
      settle(has("StorageClass/*")),
      create(claim("data")),
      settle(event("WaitForFirstConsumer")),
      create(user()),
      settle(
        event("ExternalProvisioning"),
        given("NominatedNodeNameForExpectation", status("Pod/user", { nominatedNodeName: true })),
      ),
      create(
        volume("made", "1Gi", {
          ...hostPath,
          claimRef: { namespace: "$NS", name: "data", uid: "$UID(PersistentVolumeClaim/data)" },
        }),
      ),
      settle(has("Pod/user", running), phase("PersistentVolume/*", "Bound")),
    ],
    // As above.
    races: /WaitForPodScheduled/,
  },
  {
    name: "a claim grows",
    steps: [
      create(storageClass({ provisioner: "example.com", allowVolumeExpansion: true })),
      ...offered(volume("a")),
      create(claim("data")),
      bound,
      patch(data, { spec: { resources: { requests: { storage: "2Gi" } } } }),
      settle(event("ExternalExpanding")),
    ],
  },
  {
    name: "a volume that its driver is to delete",
    steps: [
      ...offered({
        ...volume("a", "1Gi", { persistentVolumeReclaimPolicy: "Delete" }),
        metadata: { name: "$NS-a", annotations: { "pv.kubernetes.io/provisioned-by": "example.com" } },
      }),
      create(claim("data")),
      bound,
      remove(data),
      settle(phase("PersistentVolume/*", "Released")),
    ],
  },
  {
    name: "a claim for one pod at a time",
    steps: [
      ...offered(volume("a", "1Gi", { accessModes: ["ReadWriteOncePod"] })),
      create(claim("data", { accessModes: ["ReadWriteOncePod"] })),
      bound,
      create(user()),
      settle(has("Pod/user", running)),
      create({ ...user(), metadata: { name: "second" } }),
      settle(event("FailedScheduling")),
    ],
  },
  {
    name: "a bound volume that the pod's node cannot reach",
    steps: [
      ...offered(volume("b", "1Gi", inZone("b"))),
      create(claim("data")),
      bound,
      create(user()),
      settle(event("FailedScheduling")),
    ],
  },
  {
    name: "an attributes class is protected while a claim names it",
    needs: "VolumeAttributesClass",
    steps: [
      create(
        object("VolumeAttributesClass", "$NS-fast", { driverName: "example.com", parameters: { iops: "9" } }),
        claim("data", { volumeAttributesClassName: "$NS-fast" }),
      ),
      settle(event("ProvisioningFailed")),
      remove("VolumeAttributesClass/*"),
      settle(has("VolumeAttributesClass/*", terminating)),
      remove(data),
      settle(gone("VolumeAttributesClass/*")),
    ],
  },
];
