/** Nodes and zones that stop their heartbeats, under both controller managers with a short grace period. */
import type { Json } from "../../../api/json_value.ts";
import { nodes } from "../../../api/resources.ts";
import { formatTime } from "../../../api/time.ts";
import { featuresOf } from "../../../api/versions/mod.ts";
import { startSauropod } from "../servers.ts";
import type { Result, SuiteOptions } from "../suite.ts";
import { startOurCluster, startTheirCluster } from "./cluster.ts";
import { sendHeartbeats } from "./heartbeats.ts";
import { node, object, pod, podSpec, running, service, slowToStop, terminating, zoneLabel } from "./manifests.ts";
import { play } from "./play.ts";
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
  type Step,
  tell,
} from "./scenario.ts";

const graceMs = 6_000;
const patienceMs = 30_000;

const unreachable = "node.kubernetes.io/unreachable";
const notReady = "node.kubernetes.io/not-ready";
const tainted = (effect: string, key = unreachable) => ({ spec: { taints: [{ key, effect }] } });
const ready = (status: string) => ({ status: { conditions: [{ type: "Ready", status }] } });
const tolerating = (key: string, tolerationSeconds?: number) => ({
  tolerations: [{ key, operator: "Exists", effect: "NoExecute", tolerationSeconds }],
});
const hasty = tolerating(unreachable, 2);

/** Creates nodes, each in the zone that its name begins with and with a pod for each of `specs`. */
function nodesWith(names: string, specs: Readonly<Record<string, Json>>, labels: Json = {}): Step[] {
  const all = names.split(" ");
  const pods = all.flatMap((name) =>
    Object.entries(specs).map(([kind, spec]) =>
      pod(`${kind}-${name}`, podSpec("ready", { nodeSelector: null, nodeName: `$NS-${name}`, ...slowToStop, ...spec }))
    )
  );
  const zoned = (name: string) =>
    node(`$NS-${name}`, { [zoneLabel]: `$NS-${name[0]}`, ...name.endsWith("x") && labels });
  return [
    create(object("ConfigMap", "silent"), ...all.map(zoned)),
    pause(count("Node/*", all.length, { spec: { taints: null } })),
    create(...pods),
    settle(count("Pod/*", pods.length, running)),
  ];
}

const silence = (names: string) => patch("ConfigMap/silent", { data: { nodes: names } });
let heartbeats = 0;

/** Posts a status as a kubelet does, with a new time of heartbeat. Without it, the node could be marked as lost again. */
function reports(name: string, status: string): Step {
  const conditions = [{ type: "Ready", status, lastHeartbeatTime: formatTime(++heartbeats * 1_000) }];
  return patch(`Node/$NS-${name}`, { status: { conditions } }, "status");
}

/** Kubernetes sets a timer for each pod, and tells of those that it drops after the pod has been deleted. */
const races = /Cancelling deletion of Pod .*hasty/;

/** These scenarios run side by side. Each keeps a healthy node, so that none of them sees all zones lost. */
const partialLosses: Scenario[] = [
  {
    name: "a node is lost, and returns",
    steps: [
      ...nodesWith("a1 a2", { hasty, patient: {}, forever: tolerating(unreachable) }),
      create(service()),
      silence("a1"),
      settle(has("Node/*", tainted("NoExecute")), has("Pod/*", terminating), count("Pod/*", 3, ready("False"))),
      silence(""),
      reports("a1", "True"),
      settle(count("Node/*", 2, { spec: { taints: null } }), event("Cancelling deletion of Pod")),
    ],
    // Either controller may put the changes of several pods into one write of the EndpointSlice.
    races: new RegExp(`${races.source}|^EndpointSlice.*metadata.generation`),
  },
  {
    name: "a node is lost with pods that are unready, pending and finished",
    steps: [
      ...nodesWith("a1 b1", { unready: hasty, pending: hasty, done: hasty }),
      tell("Pod/unready-a1", "unready"),
      tell("Pod/pending-a1", "pending"),
      tell("Pod/done-a1", "exit-0"),
      settle(count("Pod/*", 3, ready("False"))),
      silence("a1"),
      settle(has("Node/*", tainted("NoExecute")), count("Pod/*", 2, terminating), gone("Pod/done-a1")),
    ],
    races: /Cancelling deletion/,
  },
  {
    name: "a node that is not ready is lost, and returns as not ready",
    steps: [
      ...nodesWith("a1 a2", { patient: {} }),
      reports("a1", "False"),
      settle(has("Node/*", tainted("NoExecute", notReady))),
      silence("a1"),
      settle(has("Node/*", tainted("NoExecute")), count("Node/*", 0, tainted("NoExecute", notReady))),
      silence(""),
      reports("a1", "False"),
      settle(has("Node/*", tainted("NoExecute", notReady)), count("Node/*", 0, tainted("NoExecute"))),
    ],
  },
  {
    name: "a whole zone is lost",
    steps: [
      ...nodesWith("a1 a2 a3 b1", { hasty }),
      silence("a1 a2 a3"),
      settle(count("Node/*", 3, tainted("NoExecute")), count("Pod/*", 3, terminating)),
    ],
    races,
  },
  {
    name: "half of a zone is lost",
    steps: [
      ...nodesWith("a1 a2 a3 a4 a5 a6", { hasty }),
      silence("a1 a2 a3"),
      settle(count("Node/*", 3, tainted("NoExecute")), count("Pod/*", 3, terminating)),
    ],
    races,
  },
  {
    name: "most of a zone is lost, and eviction waits until one node returns",
    steps: [
      ...nodesWith("a1 a2 a3 a4", { hasty }),
      silence("a1 a2 a3"),
      settle(count("Node/*", 3, tainted("NoSchedule")), count("Node/*", 0, tainted("NoExecute"))),
      silence("a1 a2"),
      reports("a3", "True"),
      settle(count("Node/*", 2, tainted("NoExecute")), count("Pod/*", 2, terminating)),
    ],
    races,
  },
  {
    name: "nodes that are excluded from disruption do not stop eviction",
    steps: [
      ...nodesWith("a1 a2 a3x a4", { hasty }, { "node.kubernetes.io/exclude-disruption": "" }),
      silence("a1 a2 a3x"),
      settle(count("Node/*", 3, tainted("NoExecute")), count("Pod/*", 3, terminating)),
    ],
    races,
  },
];

const totalLoss: Scenario = {
  name: "all zones are lost, and one returns",
  steps: [
    ...nodesWith("a1 a2 b1", { patient: {} }),
    silence("a1 a2"),
    settle(count("Node/*", 2, tainted("NoExecute"))),
    silence("a1 a2 b1"),
    settle(count("Node/*", 3, tainted("NoSchedule")), count("Node/*-a*", 0, tainted("NoExecute"))),
    silence("a1 a2"),
    reports("b1", "True"),
    settle(count("Node/*", 2, tainted("NoExecute")), has("Node/*-b1", { spec: { taints: null } })),
    // A replay must find no healthy node.
    remove("Node/*"),
    pause(gone("Node/*")),
  ],
  // Kubernetes may taint the last node before it notices that none is left, and then keeps that taint.
  races: /^Node\/ns-b1\.spec\.taints|Cancelling deletion of Pod .*-b1/,
};

/** A scenario may silence a node before its first round of heartbeats, and only our controller warns of such a node. */
function withoutKubeletWarnings(scenario: Scenario): Scenario {
  const sources = ["Warning NoKubelet", ...scenario.races ? [scenario.races.source] : []];
  return { ...scenario, races: new RegExp(sources.join("|")) };
}

export async function compareLostNodes({ only, target }: SuiteOptions): Promise<Result[]> {
  const group = "lost nodes";
  const waves = [partialLosses, [totalLoss]].map((wave) => wave.filter(({ name }) => only.test(`${group}: ${name}`)));
  if (waves.flat().length === 0) return [];
  await using stack = new AsyncDisposableStack();
  const clusters = [
    await startTheirCluster(target, stack, { nodeGraceMs: graceMs }),
    await startOurCluster(stack.use(await startSauropod(target)), featuresOf(target), stack, { nodeGraceMs: graceMs }),
  ] as const;
  for (const cluster of clusters) stack.use(sendHeartbeats(cluster));
  const results: Result[] = [];
  let serial = 0;
  for (const wave of waves) {
    for (const { client } of clusters) {
      for (const { metadata } of (await client.list(nodes)).items) await client.delete(nodes, metadata?.name ?? "");
    }
    const plays = wave.map(withoutKubeletWarnings).map((scenario) =>
      play({ group, scenario, namespace: `s${++serial}`, clusters, patienceMs })
    );
    results.push(...await Promise.all(plays));
  }
  return results;
}
