/** Draws stories about when and how one workload replaces its pods, under the options of its spec that decide this. */
import type { Json } from "../../../../api/json_value.ts";
import type { Prng } from "../../../../base/prng.ts";
import { chance, pick, sample } from "../../../kit/random.ts";
import { claimSpec, object, running, slowToStop, staying, terminating, withImage } from "../manifests.ts";
import { create, evict, patch, remove, type Target, tell } from "../scenario.ts";
import { move, storyPodSpec } from "./cast.ts";
import { type Move, rest, type StoryStep, wait } from "./story.ts";

const allPods: Target = { key: "Pod/*", where: staying };
const firstPod: Target = { key: "Pod/*", where: staying, limit: 1 };
const terminatingPodsEnd = tell({ key: "Pod/*", where: { ...running, ...terminating } }, "exit-143");

export function replacementMoves(random: Prng): Move[] {
  return pick(random, [jobMoves, jobMoves, daemonSetMoves, statefulSetMoves])(random);
}

function templateOf(app: string, fields: Json): Json {
  return { metadata: { labels: { app } }, spec: storyPodSpec(fields, {}) };
}

/** The story ends between two of the times at which a back-off can end, which are 10, 20 and 40 s after the failure. */
function jobMoves(random: Prng): Move[] {
  const indexed = { completions: 5, completionMode: "Indexed" };
  const size = pick<Json>(random, [{}, { completions: 5 }, indexed, { ...indexed, backoffLimitPerIndex: 2 }]);
  const action = pick(random, ["no policy", "Ignore", "Ignore", "Count"]);
  const rules = [
    { action, onPodConditions: [{ type: "DisruptionTarget" }] },
    { action, onExitCodes: { operator: "In", values: [42] } },
  ];
  const options = { ...size, ...action !== "no policy" && { podFailurePolicy: { rules } } };
  const template = templateOf("work", { restartPolicy: "Never" });
  const parallelism = (count: number) => [patch("Job/work", { spec: { parallelism: count } }), rest()];
  const second = { key: "completionMode" in size ? "Pod/work-1-*" : "Pod/*", limit: 1 };
  const cheap = { metadata: { annotations: { "controller.kubernetes.io/pod-deletion-cost": "-1" } } };
  const success = move("a pod succeeds, and parallelism is 0", tell(firstPod, "exit-0"), rest(), ...parallelism(0));
  const prelude = pick(random, [
    move("nothing happens", rest()),
    move("a pod fails and is replaced", tell(firstPod, "exit-42"), rest(14_000)),
    success,
    move(
      "one pod is cheap, one was unready, and parallelism is 1",
      ...[patch(firstPod, cheap), tell(second, "unready"), rest(), tell(second, "ready"), rest(), ...parallelism(1)],
    ),
  ]);
  const isEvicted = pick(random, [true, false]);
  const drawnSeconds = pick(random, [1, 12, 24]);
  const victims = chance(random, 0.25) ? firstPod : allPods;
  // While another pod is ready, Kubernetes's status stands still until the back-off is over
  // (tests/differential/DIFFERENCES.md).
  const seconds = victims === allPods ? drawnSeconds : 24;
  const failure = move(
    `${victims === allPods ? "its pods" : "one pod"}: ${
      isEvicted ? "eviction" : "exit code 42"
    }, and ${seconds} s pass`,
    isEvicted ? evict(victims) : tell(victims, "exit-42"),
    wait(seconds * 1_000),
  );
  return [
    move(
      `Job/work ${JSON.stringify(size)} (${action})`,
      create(object("Job", "work", { spec: { template, parallelism: 2, ...options } })),
      rest(5_000),
    ),
    prelude,
    // Whether a work queue counts its last pod's failure or completes first is a race.
    ...prelude === success ? [] : [failure],
  ];
}

/** An update may take both nodes at once, since chance would decide which goes first. */
function daemonSetMoves(random: Prng): Move[] {
  const rollingUpdate = chance(random, 0.75) ? { maxSurge: 2, maxUnavailable: 0 } : { maxUnavailable: 2 };
  const isSlow = chance(random, 0.6);
  const template = templateOf("agent", isSlow ? slowToStop : {});
  const spec = { selector: { matchLabels: { app: "agent" } }, template, updateStrategy: { rollingUpdate } };
  const onA: Target = { key: "Pod/*", where: { ...staying, spec: { nodeName: "$NS-a" } } };
  const closeA: StoryStep = { verb: "taint", node: "a", taints: [{ key: "example.com/closed", effect: "NoSchedule" }] };
  const image = pick(random, ["ready:2", "unready:2"]);
  const update = patch("DaemonSet/agent", withImage(image));
  return [
    move(
      `DaemonSet/agent ${JSON.stringify(rollingUpdate)}${isSlow ? " (slow)" : ""}`,
      create(object("DaemonSet", "agent", { spec })),
      rest(5_000),
    ),
    ...sample(random, [
      move("its pods are deleted", remove(allPods), rest()),
      move("the pod on a fails", tell(onA, "exit-1"), rest(5_000)),
      move(`update to ${image}`, update, rest()),
      move(
        `a is closed, its pod unready, and an update to ${image}`,
        closeA,
        tell(onA, "unready"),
        rest(),
        update,
        rest(),
      ),
    ], 2),
  ];
}

/** The pods name their node, so they run although their claims stay pending. */
function statefulSetMoves(random: Prng): Move[] {
  const options = {
    podManagementPolicy: pick(random, ["OrderedReady", "Parallel"]),
    updateStrategy: pick(random, [{}, { type: "RollingUpdate" }, { rollingUpdate: { partition: 1 } }]),
  };
  const selector = { matchLabels: { app: "db" } };
  const spec = {
    replicas: 3,
    selector,
    template: templateOf("db", { nodeName: "$NS-a", ...slowToStop }),
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimSpec({ storageClassName: "" }) }],
    persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" },
    ...options,
  };
  const scale = (replicas: number) => [patch("StatefulSet/db", { spec: { replicas } }), rest()];
  const ending = [terminatingPodsEnd, rest()];
  const replicas = pick(random, [1, 4]);
  return [
    move(
      `StatefulSet/db ${JSON.stringify(options)} with a budget`,
      create(
        object("StatefulSet", "db", { spec }),
        object("PodDisruptionBudget", "db", { spec: { selector, maxUnavailable: 1 } }),
      ),
      rest(),
    ),
    pick(random, [
      move("it shrinks, and grows before its pods have ended", ...scale(1), ...scale(3)),
      move(
        "an update hangs, and db-0 is replaced",
        ...[patch("StatefulSet/db", withImage("unready:2")), rest(), ...ending, remove("Pod/db-0"), rest(), ...ending],
      ),
      move(
        `db-0 is unready, the set is scaled to ${replicas}, and db-1 evicted`,
        ...[tell("Pod/db-0", "unready"), rest(), ...scale(replicas), evict("Pod/db-1"), rest()],
      ),
    ]),
  ];
}
