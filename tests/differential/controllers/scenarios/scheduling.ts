import type { Json } from "../../../../api/json_value.ts";
import { object, on, pod, podSpec, running, selector, slowToStop, terminating, zoneLabel } from "../manifests.ts";
import {
  condition,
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
  tell,
} from "../scenario.ts";

const anywhere = { nodeSelector: null };
const unschedulable = (name: string) => condition(`Pod/${name}`, "PodScheduled", { status: "False" });
/** Each node has two. */
const needing = (units: number, fields: Json = {}) =>
  podSpec("ready", fields, { resources: { limits: { "example.com/$NS": units } } });
const priorityClass = (name: string, value: number, fields: Json = {}) =>
  object("PriorityClass", `$NS-${name}`, { value, ...fields });
const important = { priorityClassName: "$NS-high" };
const near = { requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector: selector, topologyKey: zoneLabel }] };

/** Placed one after the other, each as it is the only choice. */
function placed(...pods: [string, Json, Json?][]): Step[] {
  return pods.flatMap((
    [name, spec, metadata],
  ) => [create(pod(name, spec, metadata)), settle(has(`Pod/${name}`, running))]);
}

function refused(name: string, spec: Json): Step[] {
  return [create(pod(name, spec)), settle(unschedulable(name), event(`${name} Warning FailedScheduling`))];
}

export const scheduling: Scenario[] = [
  { name: "no node matches the selector", steps: refused("a", podSpec("ready", on("z"))) },
  {
    name: "too little of several resources",
    slice: true,
    steps: refused("a", podSpec("ready", anywhere, { resources: { requests: { cpu: "2000", memory: "2Pi" } } })),
  },
  {
    name: "a taint, until it is tolerated",
    steps: [
      ...refused("a", podSpec("ready", on("c"))),
      patch("Pod/a", {
        spec: {
          tolerations: [
            { key: "dedicated", operator: "Exists" },
            ...["not-ready", "unreachable"].map((name) => (
              { key: `node.kubernetes.io/${name}`, operator: "Exists", effect: "NoExecute", tolerationSeconds: 300 }
            )),
          ],
        },
      }),
      settle(has("Pod/a", running)),
    ],
  },
  {
    name: "a host port, until it is free",
    steps: [
      ...placed(["a", podSpec("ready", {}, { ports: [{ containerPort: 80, hostPort: 8080 }] })]),
      ...refused("b", podSpec("ready", {}, { ports: [{ containerPort: 80, hostPort: 8080 }] })),
      remove("Pod/a"),
      settle(has("Pod/b", running)),
    ],
  },
  {
    name: "anti-affinity",
    steps: [
      ...placed(["a", podSpec()], ["b", podSpec("ready", { ...anywhere, affinity: { podAntiAffinity: near } })]),
      ...refused("c", podSpec("ready", { ...anywhere, affinity: { podAntiAffinity: near } })),
      ...refused("d", podSpec("ready", on("b"))),
    ],
  },
  {
    name: "affinity, until its pod comes",
    steps: [
      create(pod("a", podSpec("ready", { ...anywhere, affinity: { podAffinity: near } }), { labels: {} })),
      settle(unschedulable("a")),
      create(pod("b", podSpec("ready", on("b")))),
      settle(count("Pod/*", 2, running)),
    ],
  },
  {
    name: "topology spread",
    steps: [
      ...placed(["a", podSpec()], ["b", podSpec("ready", on("b"))]),
      ...["c", "d"].flatMap((name) =>
        refused(
          name,
          podSpec("ready", {
            ...anywhere,
            topologySpreadConstraints: [
              {
                maxSkew: 1,
                topologyKey: name === "c" ? zoneLabel : "rack",
                whenUnsatisfiable: "DoNotSchedule",
                labelSelector: selector,
              },
            ],
          }),
        )
      ),
    ],
  },
  {
    name: "a scheduling gate, and another scheduler",
    steps: [
      create(
        pod("a", podSpec("ready", { schedulingGates: [{ name: "example.com/wait" }] })),
        pod("b", podSpec("ready", { schedulerName: "other" })),
      ),
      settle(unschedulable("a")),
      patch("Pod/a", { spec: { schedulingGates: null } }),
      settle(has("Pod/a", running)),
    ],
  },
  {
    name: "preemption of a pod that is slow to stop",
    slice: true,
    steps: [
      create(priorityClass("high", 100), priorityClass("middle", 50)),
      settle(),
      ...placed(["low", needing(1, slowToStop)], ["middle", needing(1, { priorityClassName: "$NS-middle" })]),
      create(pod("high", needing(1, important))),
      settle(has("Pod/low", terminating), status("Pod/high", { nominatedNodeName: "node-a" })),
      tell("Pod/low", "exit-0"),
      settle(has("Pod/high", running)),
    ],
    // While the victim stops, any other change in the cluster may have the pod tried again, with other words.
    races: /^Event Pod\/high .*FailedScheduling|^Pod\/high.status.conditions\[0\].message/,
  },
  {
    name: "preemption spares what a budget protects",
    steps: [
      create(priorityClass("high", 100)),
      ...placed(["protected", needing(1)], ["other", needing(1), { labels: {} }]),
      create(object("PodDisruptionBudget", "budget", { spec: { selector, minAvailable: 1 } })),
      settle(status("PodDisruptionBudget/budget", { currentHealthy: 1 })),
      create(pod("high", needing(1, important), { labels: {} })),
      settle(gone("Pod/other"), has("Pod/high", running)),
    ],
    // As above.
    races: /^Event Pod\/high .*FailedScheduling/,
  },
  {
    name: "no preemption by policy, or of equals",
    steps: [
      create(priorityClass("high", 100, { preemptionPolicy: "Never" })),
      ...placed(["low", needing(2)]),
      ...refused("polite", needing(1, important)),
      ...refused("equal", needing(1)),
    ],
  },
];
