import {
  deployment,
  labels,
  object,
  quota,
  running,
  selector,
  slowToStop,
  staying,
  template,
  withImage,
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
  pause,
  remove,
  type Scenario,
  settle,
  status,
  tell,
} from "../scenario.ts";

const web = "Deployment/web";
/** Any other pair of bounds leaves the sizes in between, and so the Events, to timing. */
const oneByOne = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };

function complete(generation: number, replicas: number) {
  return settle(
    status(web, { observedGeneration: generation, updatedReplicas: replicas, availableReplicas: replicas }),
    condition(web, "Progressing", { reason: "NewReplicaSetAvailable" }),
    count("Pod/*", replicas),
    count("Pod/*", replicas, staying),
  );
}

const scenarios: Scenario[] = [
  {
    name: "rolling update and rollback",
    slice: true,
    steps: [
      create(deployment({ replicas: 2, strategy: oneByOne }, { annotations: { "kubernetes.io/change-cause": "one" } })),
      complete(1, 2),
      patch(web, { metadata: { annotations: { "kubernetes.io/change-cause": "two" } }, ...withImage("ready:2") }),
      complete(2, 2),
      patch(web, withImage("ready")),
      complete(3, 2),
    ],
  },
  {
    name: "scaling up, down and to zero",
    steps: [
      create(deployment()),
      complete(1, 1),
      patch(web, { spec: { replicas: 3 } }, "scale"),
      complete(2, 3),
      patch(web, { spec: { replicas: 0 } }),
      complete(3, 0),
      patch(web, withImage("ready:2")),
      complete(4, 0),
    ],
  },
  {
    name: "recreate waits for pods that are slow to stop",
    slice: true,
    steps: [
      create(deployment({ replicas: 2, strategy: { type: "Recreate" }, template: template("ready", slowToStop) })),
      complete(1, 2),
      patch(web, withImage("ready:2")),
      settle(
        status(web, { replicas: 0 }),
        given("DeploymentReplicaSetTerminatingReplicas", status(web, { terminatingReplicas: 2 })),
        count("ReplicaSet/*", 1),
      ),
      tell("Pod/*", "exit-0"),
      complete(2, 2),
    ],
  },
  {
    name: "a rolling update does not wait for pods that are slow to stop",
    steps: [
      create(deployment({ replicas: 2, strategy: oneByOne, template: template("ready", slowToStop) })),
      complete(1, 2),
      patch(web, withImage("ready:2")),
      settle(
        status(web, { replicas: 2, updatedReplicas: 2, availableReplicas: 2 }),
        given("DeploymentReplicaSetTerminatingReplicas", status(web, { terminatingReplicas: 2 })),
      ),
    ],
  },
  {
    name: "paused, scaled and resumed",
    steps: [
      create(deployment({ strategy: oneByOne })),
      complete(1, 1),
      patch(web, withImage("ready:2", { paused: true })),
      settle(condition(web, "Progressing", { status: "Unknown" }), status(web, { observedGeneration: 2 })),
      patch(web, { spec: { replicas: 2 } }),
      settle(status(web, { availableReplicas: 2, updatedReplicas: 0 })),
      patch(web, { spec: { paused: false } }),
      complete(4, 2),
    ],
  },
  {
    name: "created paused",
    steps: [
      create(deployment({ paused: true })),
      settle(condition(web, "Available", { status: "False" })),
      patch(web, { spec: { paused: false } }),
      complete(2, 1),
    ],
  },
  {
    name: "the progress deadline passes while pods are slow to start",
    slice: true,
    steps: [
      create(deployment({ replicas: 2, progressDeadlineSeconds: 2, template: template("pending") })),
      settle(condition(web, "Progressing", { status: "False" }), count("Pod/*", 2, { status: { startTime: true } })),
      tell("Pod/*", "ready"),
      complete(1, 2),
    ],
  },
  {
    name: "no progress deadline",
    steps: [
      create(deployment({ progressDeadlineSeconds: 2 ** 31 - 1, paused: true })),
      settle(status(web, { observedGeneration: 1 })),
      patch(web, { spec: { paused: false } }),
      settle(status(web, { availableReplicas: 1 })),
      patch(web, { spec: { paused: true, replicas: 2 } }),
      settle(status(web, { availableReplicas: 2 })),
    ],
  },
  {
    name: "the history is cut to its limit",
    steps: [
      create(deployment({ revisionHistoryLimit: 1, strategy: oneByOne })),
      complete(1, 1),
      patch(web, withImage("ready:2")),
      complete(2, 1),
      patch(web, withImage("ready:3")),
      complete(3, 1),
      settle(count("ReplicaSet/*", 2)),
      patch(web, { spec: { revisionHistoryLimit: 0 } }),
      settle(count("ReplicaSet/*", 1), status(web, { observedGeneration: 4 })),
    ],
  },
  {
    name: "proportional scaling of a stuck rollout",
    steps: [
      create(deployment({ replicas: 4, strategy: { rollingUpdate: { maxSurge: 2, maxUnavailable: 0 } } })),
      complete(1, 4),
      patch(web, withImage("unready")),
      settle(status(web, { replicas: 6, updatedReplicas: 2 }), count("Pod/*", 6, running)),
      patch(web, { spec: { replicas: 7 } }),
      settle(status(web, { replicas: 9, updatedReplicas: 3, availableReplicas: 6 }), count("Pod/*", 9, running)),
    ],
  },
  {
    name: "a stuck rollout is overtaken",
    steps: [
      create(deployment({ strategy: oneByOne })),
      complete(1, 1),
      patch(web, withImage("crash-3")),
      settle(status(web, { replicas: 2, updatedReplicas: 1 }), count("Pod/*", 2, running)),
      patch(web, withImage("ready:3")),
      complete(3, 1),
    ],
  },
  {
    name: "minReadySeconds",
    steps: [
      create(deployment({ minReadySeconds: 500 })),
      settle(status(web, { readyReplicas: 1, availableReplicas: 0 })),
      patch(web, { spec: { minReadySeconds: 3 } }),
      complete(2, 1),
      tell("Pod/*", "unready"),
      settle(condition(web, "Available", { status: "False" })),
    ],
  },
  {
    name: "a quota refuses pods",
    steps: [
      create(quota({ pods: "0" })),
      settle(status("ResourceQuota/quota", { used: { pods: "0" } })),
      create(deployment()),
      settle(condition(web, "ReplicaFailure"), status(web, { unavailableReplicas: 1 })),
      remove("ResourceQuota/quota"),
      complete(1, 1),
    ],
  },
  {
    name: "a quota refuses the ReplicaSet",
    steps: [
      create(quota({ "count/replicasets.apps": "0" })),
      settle(status("ResourceQuota/quota", { used: true })),
      create(deployment()),
      settle(condition(web, "Progressing", { status: "False", reason: "ReplicaSetCreateError" })),
    ],
  },
  {
    name: "adopts a ReplicaSet of its template",
    steps: [
      create(object("ReplicaSet", "old", { spec: { selector, template: template() } }, { labels })),
      settle(status("ReplicaSet/old", { availableReplicas: 1 })),
      create(deployment({ replicas: 2 })),
      complete(1, 2),
    ],
  },
  {
    name: "a change of strategy and annotations makes no revision",
    steps: [
      create(deployment({ replicas: 2 })),
      complete(1, 2),
      patch(web, { metadata: { annotations: { note: "a" } }, spec: { strategy: { rollingUpdate: { maxSurge: 5 } } } }),
      complete(2, 2),
    ],
  },
  {
    name: "no surge",
    steps: [
      create(deployment({ replicas: 2, strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } })),
      complete(1, 2),
      patch(web, withImage("unready")),
      settle(status(web, { replicas: 2, updatedReplicas: 1, availableReplicas: 1 }), count("Pod/*", 2, staying)),
      patch(web, withImage("ready")),
      complete(3, 2),
    ],
  },
  {
    name: "its ReplicaSet is scaled by hand, then deleted",
    steps: [
      create(deployment()),
      complete(1, 1),
      patch("ReplicaSet/*", { spec: { replicas: 0 } }),
      pause(event("from 0 to 1"), has("ReplicaSet/*", { metadata: { generation: 3 } })),
      complete(1, 1),
      remove("ReplicaSet/*"),
      settle(has("ReplicaSet/*", { metadata: { generation: 1 } })),
      complete(1, 1),
    ],
    // Whether the ReplicaSet's controller sees the size in between.
    races: /SuccessfulDelete/,
  },
  {
    name: "recreate rolls back",
    steps: [
      create(deployment({ strategy: { type: "Recreate" } })),
      complete(1, 1),
      patch(web, withImage("ready:2")),
      complete(2, 1),
      patch(web, withImage("ready")),
      complete(3, 1),
    ],
  },
  {
    name: "a rollout misses its deadline and is paused",
    steps: [
      create(deployment({ strategy: oneByOne })),
      complete(1, 1),
      patch(web, withImage("unready", { progressDeadlineSeconds: 2 })),
      settle(condition(web, "Progressing", { status: "False" }), count("Pod/*", 2, running)),
      patch(web, { spec: { paused: true, replicas: 0 } }),
      settle(gone("Pod/*"), status(web, { replicas: 0, terminatingReplicas: 0 })),
    ],
  },
  {
    name: "a name that leaves no room for the hash",
    steps: [
      create(deployment({ replicas: 0 }, { name: "a".repeat(250) })),
      settle(
        status("Deployment/*", { conditions: [{ type: "Progressing" }] }),
        given(
          "replicaSetNamesAreTruncated",
          status("Deployment/*", { conditions: [{ reason: "NewReplicaSetAvailable" }] }),
        ),
      ),
    ],
  },
];

/** Until a rollout ends, its reason depends on whether Kubernetes saw the new ReplicaSet before that had pods. */
const underWay =
  '"(NewReplicaSetCreated|FoundNewReplicaSet|ReplicaSetUpdated|(Created|Found) new .*|.* is progressing\\.)"';
const races = new RegExp(`^Deployment/web.status.conditions.*: ${underWay} <there \\| here> ${underWay}$`);

export const deployments = scenarios.map((scenario): Scenario => ({ races, ...scenario }));
