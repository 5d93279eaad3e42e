import type { Json } from "../../../../api/json_value.ts";
import { claim, ownNode, pod, podSpec, running, slowToStop, terminating, volume } from "../manifests.ts";
import {
  count,
  create,
  event,
  gone,
  has,
  patch,
  remove,
  type Scenario,
  settle,
  status,
  type Step,
} from "../scenario.ts";

const own = "Node/$NS-a";
const tainted = (key: string, effect: string) =>
  has(own, { spec: { taints: [{ key: `node.kubernetes.io/${key}`, effect }] } });
const untainted = has(own, { spec: { taints: null } });
const tolerating = (key: string, fields: Json = {}) => ({
  tolerations: [{ key, operator: "Exists", effect: "NoExecute", ...fields }],
});

const notReady = ["NoSchedule", "NoExecute"].map((effect) => ({ key: "node.kubernetes.io/not-ready", effect }));

function reports(conditions: Readonly<Record<string, string>>): Step {
  const list = Object.entries({ Ready: "True", ...conditions }).map(([type, value]) => ({ type, status: value }));
  return patch(own, { status: { conditions: list } }, "status");
}

function nodeWith(pods: Readonly<Record<string, Json>>): Step[] {
  const manifests = Object.entries(pods).map(([name, fields]) =>
    pod(name, podSpec("ready", { nodeSelector: null, nodeName: "$NS-a", ...fields }))
  );
  return [
    create(ownNode("a", { "kubernetes.io/os": "linux" })),
    settle(untainted, event("RegisteredNode")),
    create(...manifests),
    settle(count("Pod/*", manifests.length, running)),
  ];
}

export const nodeLifecycle: Scenario[] = [
  {
    name: "conditions and cordons become taints",
    slice: true,
    steps: [
      ...nodeWith({}),
      reports({ MemoryPressure: "True", DiskPressure: "False" }),
      settle(tainted("memory-pressure", "NoSchedule")),
      reports({}),
      patch(own, { spec: { unschedulable: true } }),
      settle(tainted("unschedulable", "NoSchedule")),
      patch(own, { spec: { unschedulable: null } }),
      settle(untainted),
      remove(own),
      settle(event("RemovingNode")),
    ],
  },
  {
    name: "a NoExecute taint evicts, at once or later",
    steps: [
      ...nodeWith({
        now: slowToStop,
        later: tolerating("broken", { tolerationSeconds: 2 }),
        never: tolerating("broken"),
      }),
      patch(own, { spec: { taints: [{ key: "broken", effect: "NoExecute" }] } }),
      settle(has("Pod/now", terminating), gone("Pod/later")),
    ],
    // Kubernetes sets a timer for each pod, and tells of those that it drops after the pod has gone.
    races: /Cancelling deletion/,
  },
  {
    name: "a node is not ready, and recovers",
    steps: [
      ...nodeWith({ patient: {}, hasty: tolerating("node.kubernetes.io/not-ready", { tolerationSeconds: 2 }) }),
      reports({ Ready: "False" }),
      settle(tainted("not-ready", "NoExecute"), gone("Pod/hasty")),
      reports({}),
      settle(untainted, event("Cancelling deletion of Pod")),
    ],
    // As above.
    races: /Cancelling deletion of Pod .*hasty/,
  },
  {
    name: "the pods of a node that is out of service are removed",
    steps: [
      ...nodeWith({ stuck: { ...slowToStop, ...tolerating("node.kubernetes.io/not-ready") } }),
      reports({ Ready: "False" }),
      settle(tainted("not-ready", "NoExecute")),
      patch(own, {
        spec: { taints: [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" }, ...notReady] },
      }),
      settle(gone("Pod/stuck"), tainted("not-ready", "NoExecute")),
    ],
    // As above.
    races: /Cancelling deletion/,
  },
  {
    name: "a CSI volume is attached for its pod",
    steps: [
      create({
        ...ownNode("a"),
        metadata: { name: "$NS-a", annotations: { "volumes.kubernetes.io/controller-managed-attach-detach": "true" } },
      }, volume("data")),
      settle(untainted, status("PersistentVolume/*", { phase: "Available" })),
      create(claim("data")),
      settle(
        status("PersistentVolume/*", { phase: "Bound" }),
        status("PersistentVolumeClaim/data", { phase: "Bound" }),
      ),
      create(
        pod(
          "user",
          podSpec("ready", {
            nodeSelector: null,
            nodeName: "$NS-a",
            volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
          }, { volumeMounts: [{ name: "data", mountPath: "/data" }] }),
        ),
      ),
      settle(has("VolumeAttachment/*"), has("Pod/user", running)),
      patch("VolumeAttachment/*", { status: { attached: true } }, "status"),
      settle(status(own, { volumesAttached: true }), event("SuccessfulAttachVolume")),
      remove("Pod/user"),
      settle(gone("VolumeAttachment/*"), status(own, { volumesAttached: null })),
    ],
  },
];
