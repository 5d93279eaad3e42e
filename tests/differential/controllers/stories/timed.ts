/**
 * Stories that measure how long a step takes which one of Kubernetes's timers decides. Each step starts at a known moment
 * of that timer, so that the phase of a periodic controller does not decide its time.
 */
import type { Prng } from "../../../../base/prng.ts";
import { hold, object, release, terminating } from "../manifests.ts";
import { create, patch, remove } from "../scenario.ts";
import { barePod, brokenTaint, move, storyPodSpec, tolerating } from "./cast.ts";
import { becomes, outOfService, podGcTimers } from "./node_steps.ts";
import { type Move, rest, type Setting, type StoryStep, wait } from "./story.ts";

const tolerant = { tolerations: [{ operator: "Exists" }] };
const podIsGone: StoryStep = { verb: "time", key: "Pod/p", until: null };

/** These steps end at a check of the pod garbage collector, which fails a terminating pod that has no node. */
const untilPodGcCheck: StoryStep[] = [
  create(object("Pod", "marker", { spec: storyPodSpec({ schedulerName: "absent" }) }, hold)),
  remove("Pod/marker"),
  { verb: "await", key: "Pod/marker", until: { status: { phase: "Failed" } } },
  patch("Pod/marker", release),
];

/** Each kind has the steps that prepare it, and then those that are timed. */
function kinds(random: Prng, setting: Setting): Record<string, readonly [StoryStep[], StoryStep[]]> {
  const lostPod = [create(barePod("p", tolerant)), rest(), ...becomes("a", "silent", setting)];
  const unknown = { status: { conditions: [{ type: "Ready", status: "Unknown" }] } };
  const phaseMs = 3_000 + random.int(10_000);
  // The marker may arm a timer in the right phase. After a period without work, a collector must know the phase itself.
  const idleMs = random.int(2) * podGcTimers.periodMs;
  const betweenChecks = [...untilPodGcCheck, wait(idleMs + phaseMs)];
  return {
    "a silent node becomes unknown": [
      // The report of the status is the node's last heartbeat.
      [rest(random.int(setting.heartbeatMs)), { verb: "node", node: "a", state: "ready" }],
      [{ verb: "node", node: "a", state: "silent" }, { verb: "time", key: "Node/*-a", until: unknown }],
    ],
    "a toleration ends": [
      [create(barePod("p", tolerating([brokenTaint], 15 + random.int(10)), hold)), rest()],
      [
        { verb: "taint", node: "a", taints: [{ key: brokenTaint, effect: "NoExecute" }] },
        { verb: "time", key: "Pod/p", until: terminating },
      ],
    ],
    "a terminating pod's node goes out of service": [
      [...lostPod, remove("Pod/p"), ...betweenChecks],
      [outOfService("a"), podIsGone],
    ],
    "a pod is deleted on a node that is out of service": [
      [...lostPod, outOfService("a"), ...betweenChecks],
      [remove("Pod/p"), podIsGone],
    ],
    "a pod's Node is deleted": [
      [create(barePod("p")), ...betweenChecks],
      [remove("Node/$NS-a"), podIsGone],
    ],
    "a pod is created for an absent Node": [
      betweenChecks,
      [create(barePod("p", { nodeName: "$NS-absent" })), podIsGone],
    ],
  };
}

/** The kinds take turns, so that a range of seeds has equally many of each. */
export function timedMoves(seed: number, random: Prng, setting: Setting): Move[] {
  const all = Object.entries(kinds(random, setting));
  return all.slice(seed % all.length).slice(0, 1).flatMap(([name, [before, timed]]) => [
    move("it is prepared", ...before),
    move(name, ...timed),
  ]);
}

const timeLine = /^(time: .*) = (\d+) ms$/;

export function formatTimeLine(name: string, ms: number): string {
  return `time: ${name} = ${Math.round(ms)} ms`;
}

export function isTimeLine(line: string): boolean {
  return timeLine.test(line);
}

/** The node monitor's period of a second, polling and a busy machine may shift a time by this much. */
const slackMs = 1_500;

/** Returns whether two lines of outcomes give the same step the same time, within the slack. */
export function isSameTime(a: string, b: string): boolean {
  const [, stepOfA, msOfA] = timeLine.exec(a) ?? [];
  const [, stepOfB, msOfB] = timeLine.exec(b) ?? [];
  return stepOfA !== undefined && stepOfA === stepOfB && Math.abs(Number(msOfA) - Number(msOfB)) <= slackMs;
}
