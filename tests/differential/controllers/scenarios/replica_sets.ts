import {
  labels,
  object,
  pod,
  podSpec,
  quota,
  replicaSet,
  replicationController,
  running,
  slowToStop,
  template,
} from "../manifests.ts";
import {
  condition,
  count,
  create,
  gone,
  has,
  patch,
  remove,
  type Scenario,
  settle,
  status,
  tell,
} from "../scenario.ts";

function scenariosOf(kind: string, manifest: typeof replicaSet): Scenario[] {
  const web = `${kind}/web`;
  return [
    {
      name: `${kind} adopts and releases`,
      ...(kind === "ReplicaSet" ? { slice: true } : {}),
      steps: [
        create(pod("orphan")),
        settle(has("Pod/orphan", running)),
        create(manifest({ replicas: 2 })),
        settle(status(web, { availableReplicas: 2 })),
        patch("Pod/orphan", { metadata: { labels: { app: "other" } } }),
        settle(count("Pod/web-*", 2, running), status(web, { availableReplicas: 2 })),
      ],
    },
    {
      name: `${kind} meets a quota`,
      steps: [
        create(quota({ pods: "1" })),
        settle(status("ResourceQuota/quota", { used: true })),
        create(manifest({ replicas: 2 })),
        settle(condition(web, "ReplicaFailure"), status(web, { availableReplicas: 1 })),
        patch(web, { spec: { replicas: 1 } }),
        settle(status(web, { observedGeneration: 2, conditions: null })),
      ],
    },
    {
      name: `${kind} replaces failed and terminating pods`,
      steps: [
        create(manifest({ template: template("ready", slowToStop) })),
        settle(status(web, { availableReplicas: 1 })),
        tell("Pod/*", "exit-1"),
        settle(count("Pod/*", 2), has("Pod/*", running), status(web, { availableReplicas: 1 })),
        remove({ key: "Pod/*", where: running }),
        settle(count("Pod/*", 2, running), status(web, { availableReplicas: 1 })),
      ],
    },
  ];
}

const cost = (value: string) => ({ annotations: { "controller.kubernetes.io/pod-deletion-cost": value } });

export const replicaSets: Scenario[] = [
  ...scenariosOf("ReplicaSet", replicaSet),
  ...scenariosOf("ReplicationController", replicationController),
  {
    name: "deletes the least useful pods first",
    steps: [
      create(
        pod("gated", podSpec("ready", { schedulingGates: [{ name: "example.com/wait" }] })),
        pod("pending", podSpec("pending")),
        pod("crashing", podSpec("crash-5")),
        pod("unready", podSpec("unready")),
        pod("cheap", podSpec(), cost("-5")),
        pod("dear", podSpec(), cost("5")),
      ),
      settle(count("Pod/*", 4, running), status("Pod/pending", { startTime: true })),
      create(replicaSet({ replicas: 6 })),
      settle(status("ReplicaSet/web", { replicas: 6 })),
      ...["gated", "pending", "crashing", "unready", "cheap"].flatMap((name, i) => [
        patch("ReplicaSet/web", { spec: { replicas: 5 - i } }),
        settle(gone(`Pod/${name}`), status("ReplicaSet/web", { replicas: 5 - i, terminatingReplicas: 0 })),
      ]),
    ],
  },
  {
    name: "counts pods that lack a label of the template",
    steps: [
      create(pod("orphan")),
      settle(has("Pod/orphan", running)),
      create(
        replicaSet({ replicas: 2, template: { metadata: { labels: { ...labels, tier: "a" } }, spec: podSpec() } }),
      ),
      settle(status("ReplicaSet/web", { availableReplicas: 2, fullyLabeledReplicas: 1 })),
    ],
  },
  {
    name: "a template names a ServiceAccount that is missing",
    steps: [
      create(replicaSet({ template: template("ready", { serviceAccountName: "late" }) })),
      settle(condition("ReplicaSet/web", "ReplicaFailure")),
      create(object("ServiceAccount", "late")),
      settle(status("ReplicaSet/web", { availableReplicas: 1, conditions: null })),
    ],
  },
];
