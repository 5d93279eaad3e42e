import type { Json } from "../../../../api/json_value.ts";
import {
  claimSpec,
  hold,
  object,
  pod,
  quota,
  running,
  slowToStop,
  statefulSet,
  staying,
  template,
  terminating,
  withImage,
} from "../manifests.ts";
import { count, create, event, gone, has, patch, remove, type Scenario, settle, status, tell } from "../scenario.ts";

const web = "StatefulSet/web";
/** Kubernetes may create or delete a pod a second time before its cache shows the first, and tells of the refusal. */
const races =
  /^Event StatefulSet.*(already exists|not found|object has been modified|RecreatingFailedPod|RecreatingTerminatedPod)/;

function available(generation: number, replicas: number, more: Json = {}) {
  const counts = { observedGeneration: generation, replicas, availableReplicas: replicas };
  return settle(status(web, { ...counts, ...more }), count("Pod/*", replicas), count("Pod/*", replicas, staying));
}

/** The set's pods are placed by name, so that they need not wait for volumes. */
function withClaims(spec: Json): Json {
  const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claimSpec({ storageClassName: "" }) }];
  return statefulSet({ volumeClaimTemplates, template: template("ready", { nodeName: "node-a" }), ...spec });
}

const scenarios: Scenario[] = [
  {
    name: "ordered start and stop of slow pods",
    slice: true,
    steps: [
      create(statefulSet({ replicas: 3, template: template("pending", slowToStop) })),
      ...[0, 1, 2].flatMap((ordinal) => [
        settle(status(web, { replicas: ordinal + 1 }), status(`Pod/web-${ordinal}`, { startTime: true })),
        tell(`Pod/web-${ordinal}`, "ready"),
      ]),
      available(1, 3),
      patch(web, { spec: { replicas: 1 } }),
      settle(has("Pod/web-2", terminating), status(web, { currentReplicas: 2 })),
      tell("Pod/web-2", "exit-0"),
      settle(has("Pod/web-1", terminating), status(web, { replicas: 2, currentReplicas: 1 })),
    ],
  },
  {
    name: "parallel start and stop",
    steps: [
      create(statefulSet({ replicas: 3, podManagementPolicy: "Parallel", template: template("unready", slowToStop) })),
      settle(count("Pod/*", 3, running), status(web, { replicas: 3 })),
      patch(web, { spec: { replicas: 1 } }),
      settle(count("Pod/*", 2, terminating), status(web, { currentReplicas: 1 })),
    ],
  },
  {
    name: "rolling update, rollback and history limit",
    steps: [
      create(statefulSet({ replicas: 2, revisionHistoryLimit: 1 }, { annotations: { note: "first" } })),
      available(1, 2),
      patch(web, withImage("ready:2")),
      available(2, 2, { currentRevision: "web-HASH2" }),
      patch(web, withImage("ready")),
      available(3, 2, { currentRevision: "web-HASH1" }),
      patch(web, withImage("ready:3")),
      available(4, 2, { currentRevision: "web-HASH3" }),
    ],
  },
  {
    name: "partition",
    steps: [
      create(statefulSet({ replicas: 3, updateStrategy: { rollingUpdate: { partition: 2 } } })),
      available(1, 3),
      patch(web, withImage("ready:2")),
      available(2, 3, { updatedReplicas: 1 }),
      remove("Pod/web-0"),
      available(2, 3, { currentReplicas: 2 }),
      patch(web, { spec: { updateStrategy: { rollingUpdate: { partition: 0 } } } }),
      available(3, 3, { currentRevision: "web-HASH2" }),
    ],
  },
  {
    name: "OnDelete",
    steps: [
      create(statefulSet({ replicas: 2, updateStrategy: { type: "OnDelete" } })),
      available(1, 2),
      patch(web, withImage("ready:2")),
      available(2, 2, { updatedReplicas: 0 }),
      remove("Pod/web-0"),
      available(2, 2, { updatedReplicas: 1 }),
      remove("Pod/web-1"),
      available(2, 2, { updatedReplicas: 2 }),
    ],
  },
  {
    name: "an update stops at a pod that never becomes ready",
    steps: [
      create(statefulSet({ replicas: 2 })),
      available(1, 2),
      patch(web, withImage("unready")),
      settle(status(web, { updatedReplicas: 1, readyReplicas: 1 }), count("Pod/*", 2, running)),
      patch(web, withImage("ready:3")),
      settle(status(web, { observedGeneration: 3, updatedReplicas: 0 })),
      remove("Pod/web-1"),
      available(3, 2, { currentRevision: "web-HASH3" }),
    ],
  },
  {
    name: "a failed pod is replaced",
    steps: [
      create(statefulSet()),
      available(1, 1),
      tell("Pod/web-0", "exit-1"),
      settle(event("SuccessfulDelete"), has("Pod/web-0", running), status(web, { availableReplicas: 1 })),
    ],
  },
  {
    name: "ordinals move",
    steps: [
      create(statefulSet({ replicas: 2, ordinals: { start: 3 } })),
      available(1, 2),
      patch(web, { spec: { ordinals: { start: 4 } } }),
      available(2, 2),
    ],
  },
  {
    name: "minReadySeconds",
    steps: [
      create(statefulSet({ replicas: 2, minReadySeconds: 500 })),
      settle(status(web, { readyReplicas: 1, availableReplicas: 0 })),
      patch(web, { spec: { minReadySeconds: 2 } }),
      available(2, 2),
    ],
  },
  {
    name: "claims are retained",
    steps: [
      create(withClaims({ replicas: 2 })),
      available(1, 2),
      patch(web, { spec: { replicas: 1 } }),
      available(2, 1),
      remove(web),
      settle(gone("Pod/*"), gone("ControllerRevision/*"), count("PersistentVolumeClaim/*", 2)),
    ],
  },
  {
    name: "claims go with their pods and with the set",
    steps: [
      create(withClaims({ replicas: 2, persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } })),
      available(1, 2),
      patch(web, { spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } } }),
      settle(count("PersistentVolumeClaim/*", 2, { metadata: { ownerReferences: true } })),
      patch(web, { spec: { replicas: 1 } }),
      settle(count("PersistentVolumeClaim/*", 1), status(web, { replicas: 1 })),
      remove(web),
      settle(gone("Pod/*"), gone("ControllerRevision/*"), gone("PersistentVolumeClaim/*")),
    ],
  },
  {
    name: "a new set adopts the orphans of the old one",
    steps: [
      create(statefulSet({ replicas: 2 })),
      available(1, 2),
      remove(web, { propagationPolicy: "Orphan" }),
      settle(gone(web)),
      create(statefulSet({ replicas: 2 })),
      available(1, 2),
    ],
  },
  {
    name: "a quota refuses a pod",
    steps: [
      create(quota({ pods: "1" })),
      settle(status("ResourceQuota/quota", { used: true })),
      create(statefulSet({ replicas: 2 })),
      settle(event("exceeded quota"), has("Pod/web-0", running)),
    ],
  },
  {
    name: "a parallel set is updated, and scaled to zero",
    steps: [
      create(statefulSet({ replicas: 2, podManagementPolicy: "Parallel", serviceName: null })),
      available(1, 2),
      patch(web, withImage("ready:2")),
      available(2, 2, { currentRevision: "web-HASH2" }),
      patch(web, withImage("ready:3", { replicas: 0 })),
      available(3, 0),
    ],
  },
  {
    name: "adopts a pod of its name, and releases one that is relabelled",
    steps: [
      create(pod("web-0"), pod("stranger")),
      settle(count("Pod/*", 2, running)),
      create(statefulSet({ updateStrategy: { type: "OnDelete" } })),
      settle(status(web, { availableReplicas: 1 })),
      patch("Pod/web-0", { metadata: { labels: { app: null } } }),
      settle(has("Pod/web-0", { metadata: { ownerReferences: null } })),
    ],
  },
  {
    name: "a claim that is being deleted holds its pod up",
    steps: [
      create(object("PersistentVolumeClaim", "data-web-0", { spec: claimSpec({ storageClassName: "" }) }, hold)),
      settle(event("FailedBinding")),
      remove("PersistentVolumeClaim/*"),
      settle(has("PersistentVolumeClaim/*", { metadata: { finalizers: hold.finalizers } })),
      create(withClaims({})),
      settle(event("is being deleted")),
    ],
  },
];

export const statefulSets = scenarios.map((scenario): Scenario => ({ races, ...scenario }));
