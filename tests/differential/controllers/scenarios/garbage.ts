import type { Json } from "../../../../api/json_value.ts";
import {
  deployment,
  hold,
  object,
  ownedBy,
  pod,
  podSpec,
  release,
  running,
  service,
  slowToStop,
  template,
  terminating,
} from "../manifests.ts";
import {
  condition,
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
  tell,
} from "../scenario.ts";

const owner = object("ConfigMap", "owner");
const owned = (name: string, ownerReferences: Json[], metadata: Json = {}) =>
  object("Secret", name, {}, { ownerReferences, ...metadata });
const slowDeployment = [
  create(deployment({ template: template("ready", slowToStop) })),
  settle(status("Deployment/web", { availableReplicas: 1 })),
];

export const garbage: Scenario[] = [
  {
    name: "background",
    steps: [
      ...slowDeployment,
      remove("Deployment/web"),
      settle(gone("ReplicaSet/*"), has("Pod/*", terminating)),
    ],
  },
  {
    name: "foreground waits for a pod that is slow to stop",
    slice: true,
    steps: [
      ...slowDeployment,
      remove("Deployment/web", { propagationPolicy: "Foreground" }),
      settle(
        has("ReplicaSet/*", terminating),
        given("DeploymentReplicaSetTerminatingReplicas", status("Deployment/web", { terminatingReplicas: 1 })),
      ),
      tell("Pod/*", "exit-0"),
      settle(gone("Deployment/web")),
    ],
  },
  {
    name: "orphan",
    steps: [
      ...slowDeployment,
      remove("Deployment/web", { propagationPolicy: "Orphan" }),
      settle(gone("Deployment/web"), has("ReplicaSet/*", { metadata: { ownerReferences: null } })),
    ],
  },
  {
    name: "one of two owners goes",
    steps: [
      create(
        owner,
        object("ConfigMap", "other"),
        owned("a", [ownedBy("ConfigMap", "owner"), ownedBy("ConfigMap", "other")]),
      ),
      settle(has("Secret/a")),
      remove("ConfigMap/owner"),
      settle(count("Secret/a", 0, { metadata: { ownerReferences: [{ name: "owner" }] } })),
      remove("ConfigMap/other"),
      settle(gone("Secret/a")),
    ],
  },
  {
    name: "only a blocking dependent holds its owner",
    steps: [
      create(
        owner,
        owned("blocking", [ownedBy("ConfigMap", "owner", { blockOwnerDeletion: true })], hold),
        owned("other", [ownedBy("ConfigMap", "owner")], hold),
      ),
      settle(count("Secret/*", 2)),
      remove("ConfigMap/owner", { propagationPolicy: "Foreground" }),
      settle(count("Secret/*", 2, terminating), has("ConfigMap/owner")),
      patch("Secret/blocking", release),
      settle(gone("ConfigMap/owner")),
    ],
  },
  {
    name: "owners that never were",
    steps: [
      create(
        owned("unknown-kind", [{ apiVersion: "example.com/v1", kind: "Thing", name: "a", uid: "$NS-1" }]),
        owned("absent", [ownedBy("ConfigMap", "absent", { uid: "$NS-2" })]),
        owned("other-uid", [ownedBy("ServiceAccount", "default", { uid: "$NS-3" })]),
      ),
      settle(count("Secret/*", 1), has("Secret/unknown-kind")),
    ],
  },
  {
    name: "a namespaced owner of a cluster-scoped object",
    steps: [
      create(owner),
      settle(has("ConfigMap/owner")),
      create(object("ClusterRole", "$NS-role", {}, { ownerReferences: [ownedBy("ConfigMap", "owner")] })),
      settle(event("OwnerRefInvalidNamespace")),
    ],
  },
  {
    name: "a namespace waits for a pod that is slow to stop",
    steps: [
      create(pod("slow", podSpec("ready", slowToStop)), object("Secret", "held", {}, hold)),
      settle(has("Pod/slow", running)),
      remove("Namespace/$NS"),
      settle(has("Pod/slow", terminating), status("Namespace/$NS", { conditions: true })),
    ],
  },
  {
    name: "a namespace waits for a finalizer",
    steps: [
      create(object("Secret", "held", {}, hold), service()),
      settle(has("Endpoints/web"), has("EndpointSlice/*")),
      remove("Namespace/$NS"),
      settle(condition("Namespace/$NS", "NamespaceFinalizersRemaining"), gone("Service/*")),
      patch("Secret/held", release),
      settle(gone("Namespace/$NS")),
    ],
  },
  {
    name: "a cluster-scoped owner",
    steps: [
      create(owned("a", [{ apiVersion: "v1", kind: "Namespace", name: "$NS", uid: "$UID(Namespace/$NS)" }])),
      settle(has("Secret/a")),
    ],
  },
  {
    name: "owners of each other",
    steps: [
      create(owner, owned("a", [ownedBy("ConfigMap", "owner", { blockOwnerDeletion: true })])),
      settle(has("Secret/a")),
      patch("ConfigMap/owner", {
        metadata: { ownerReferences: [ownedBy("Secret", "a", { blockOwnerDeletion: true })] },
      }),
      settle(),
      remove("ConfigMap/owner", { propagationPolicy: "Foreground" }),
      settle(gone("Secret/a"), gone("ConfigMap/owner")),
    ],
  },
  {
    name: "a pod that is deleted before it is scheduled",
    steps: [
      create(pod("a", podSpec("ready", { schedulerName: "other" }), hold)),
      settle(has("Pod/a")),
      remove("Pod/a"),
      settle(status("Pod/a", { phase: "Failed" })),
    ],
  },
  {
    name: "a namespace with a finalizer of its user's",
    steps: [
      patch("Namespace/$NS", { metadata: hold }),
      remove("Namespace/$NS"),
      settle(has("Namespace/$NS", { spec: { finalizers: null } }), gone("ServiceAccount/*")),
    ],
  },
];
