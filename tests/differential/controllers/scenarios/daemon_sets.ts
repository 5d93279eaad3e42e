import type { Json } from "../../../../api/json_value.ts";
import {
  daemonSet,
  labels,
  onOwnNodes,
  ownNode,
  quota,
  running,
  slowToStop,
  staying,
  template,
  terminating,
  withImage,
} from "../manifests.ts";
import {
  count,
  create,
  event,
  gone,
  has,
  patch,
  pause,
  remove,
  type Scenario,
  settle,
  status,
  type Step,
  tell,
} from "../scenario.ts";

const web = "DaemonSet/web";

function onTwoNodes(spec: Json = {}, podFields: Json = {}): Step[] {
  return [
    create(ownNode("a", { disk: "ssd" }), ownNode("b")),
    settle(count("Node/*", 2, { spec: { taints: null } })),
    create(daemonSet({ template: template("ready", { ...onOwnNodes, ...podFields }), ...spec })),
    available(1, 2),
  ];
}

function available(generation: number, nodes: number, more: Json = { updatedNumberScheduled: nodes }): Step {
  const counts = { observedGeneration: generation, desiredNumberScheduled: nodes, numberAvailable: nodes };
  return settle(status(web, { ...counts, ...more }), count("Pod/*", nodes), count("Pod/*", nodes, staying));
}

const taint = (effect: string) => ({ spec: { taints: [{ key: "example.com/broken", effect }] } });
const onNode = (name: string) => ({ key: "Pod/*", where: { spec: { nodeName: `$NS-${name}` } } });

export const daemonSets: Scenario[] = [
  {
    name: "follows the labels of nodes",
    slice: true,
    steps: [
      ...onTwoNodes(),
      patch("Node/$NS-b", { metadata: { labels: { scenario: null } } }),
      available(1, 1),
      patch("Node/$NS-b", { metadata: { labels: { scenario: "$NS" } } }),
      available(1, 2),
    ],
    // The scheduler may see the pod before the node's new label.
    races: /FailedScheduling/,
  },
  {
    name: "NoSchedule keeps a pod, and a cordon changes nothing",
    steps: [
      ...onTwoNodes(),
      patch("Node/$NS-a", { spec: { unschedulable: true } }),
      patch("Node/$NS-b", taint("NoSchedule")),
      // Kubernetes does not count anew for a taint that moves no pod.
      pause(has("Node/$NS-a", { spec: { taints: true } })),
      patch(web, { metadata: { labels } }),
      settle(status(web, { desiredNumberScheduled: 1, numberMisscheduled: 1 })),
      remove(onNode("b")),
      available(1, 1, { numberMisscheduled: 0 }),
    ],
  },
  {
    name: "rolling update and rollback",
    steps: [
      ...onTwoNodes({ revisionHistoryLimit: 1 }),
      patch(web, withImage("ready:2")),
      available(2, 2),
      patch(web, withImage("ready")),
      available(3, 2),
      patch(web, withImage("ready:3")),
      available(4, 2),
    ],
  },
  {
    name: "an update waits for pods that are slow to stop",
    steps: [
      ...onTwoNodes({ updateStrategy: { rollingUpdate: { maxUnavailable: "100%" } } }, slowToStop),
      patch(web, withImage("ready:2")),
      settle(count("Pod/*", 2, terminating), status(web, { observedGeneration: 2 })),
      tell("Pod/*", "exit-0"),
      available(2, 2),
    ],
  },
  {
    name: "surge",
    steps: [
      ...onTwoNodes({ updateStrategy: { rollingUpdate: { maxSurge: 2, maxUnavailable: 0 } } }),
      patch(web, withImage("unready")),
      settle(count("Pod/*", 4, running), status(web, { observedGeneration: 2 })),
      tell("Pod/*", "ready"),
      available(2, 2),
    ],
  },
  {
    name: "OnDelete and a narrower selector",
    steps: [
      ...onTwoNodes({ updateStrategy: { type: "OnDelete" } }, { hostNetwork: true }),
      patch(web, { spec: { template: { spec: { nodeSelector: { disk: "ssd" } } } } }),
      available(2, 1, { updatedNumberScheduled: 0 }),
      remove("Pod/*"),
      available(2, 1),
    ],
  },
  {
    name: "finished pods are replaced",
    steps: [
      ...onTwoNodes(),
      tell(onNode("a"), "exit-1"),
      tell(onNode("b"), "exit-0"),
      settle(event("FailedDaemonPod"), event("SucceededDaemonPod"), count("Pod/*", 2, running)),
    ],
  },
  {
    name: "a quota refuses its pods",
    steps: [
      create(ownNode("a"), quota({ pods: "0" })),
      settle(has("Node/*", { spec: { taints: null } }), status("ResourceQuota/quota", { used: true })),
      create(daemonSet({ template: template("ready", onOwnNodes) })),
      settle(event("FailedCreate"), status(web, { desiredNumberScheduled: 1 })),
    ],
  },
  {
    name: "a new node gets a pod",
    steps: [...onTwoNodes({ minReadySeconds: 1 }), create(ownNode("c")), available(1, 3)],
    // The scheduler may see the pod before the node has lost its first taint.
    races: /FailedScheduling/,
  },
  {
    name: "a new set adopts the orphans of the old one",
    steps: [
      ...onTwoNodes(),
      remove(web, { propagationPolicy: "Orphan" }),
      settle(gone(web)),
      create(daemonSet({ template: template("ready", onOwnNodes) })),
      available(1, 2),
    ],
  },
  {
    name: "a template that names its node",
    steps: [
      create(ownNode("a")),
      settle(has("Node/*", { spec: { taints: null } })),
      create(daemonSet({ template: template("ready", { nodeSelector: null, nodeName: "$NS-a" }) })),
      available(1, 1),
    ],
  },
];
