/** Stories that measure how long a step takes which one of Kubernetes's timers decides, and the judge of those times. */
import type { Prng } from "../../../../base/prng.ts";
import { terminating } from "../manifests.ts";
import { create, remove } from "../scenario.ts";
import { barePod, brokenTaint, move, tolerating } from "./cast.ts";
import { becomes, outOfService, podGcTimers } from "./node_steps.ts";
import { type Move, rest, type Setting, type StoryStep, wait } from "./story.ts";

const tolerant = { tolerations: [{ operator: "Exists" }] };
const podIsGone: StoryStep = { verb: "time", key: "Pod/p", until: null };

/** Each kind has the steps that prepare it, and then those that are timed. */
function kinds(setting: Setting): Record<string, readonly [StoryStep[], StoryStep[]]> {
  const lostPod = [create(barePod("p", tolerant)), rest(), ...becomes("a", "silent", setting)];
  const unknown = { status: { conditions: [{ type: "Ready", status: "Unknown" }] } };
  return {
    "a silent node becomes unknown": [
      [],
      [{ verb: "node", node: "a", state: "silent" }, { verb: "time", key: "Node/*-a", until: unknown }],
    ],
    "a toleration of 7 s ends": [
      [create(barePod("p", tolerating([brokenTaint], 7), { finalizers: ["example.com/hold"] })), rest()],
      [
        { verb: "taint", node: "a", taints: [{ key: brokenTaint, effect: "NoExecute" }] },
        { verb: "time", key: "Pod/p", until: terminating },
      ],
    ],
    "a terminating pod's node goes out of service": [[...lostPod, remove("Pod/p"), rest()], [
      outOfService("a"),
      podIsGone,
    ]],
    "a pod is deleted on a node that is out of service": [[...lostPod, outOfService("a"), rest()], [
      remove("Pod/p"),
      podIsGone,
    ]],
    "a pod's Node is deleted": [[create(barePod("p")), rest()], [remove("Node/$NS-a"), podIsGone]],
    "a pod is created for an absent Node": [[], [create(barePod("p", { nodeName: "$NS-absent" })), podIsGone]],
  };
}

/** The kinds take turns, so that a range of seeds has equally many of each. */
export function timedMoves(seed: number, random: Prng, setting: Setting): Move[] {
  const all = Object.entries(kinds(setting));
  return all.slice(seed % all.length).slice(0, 1).flatMap(([name, [before, timed]]) => [
    // The wait spreads the stories over the phases of the periodic controllers.
    move("it is prepared", ...before, wait(podGcTimers.periodMs + random.int(podGcTimers.periodMs))),
    move(name, ...timed),
  ]);
}

const timeLine = /^time: (.*) = (\d+) ms$/;

export function formatTimeLine(name: string, ms: number): string {
  return `time: ${name} = ${Math.round(ms)} ms`;
}

export function isTimeLine(line: string): boolean {
  return timeLine.test(line);
}

/** Polling and a busy machine may shift any time by this much. */
const slackMs = 1_500;
/** The factor of the two-sample Kolmogorov-Smirnov test at which one comparison in a thousand fails by chance. */
const criticalFactor = 1.95;

export interface TimeComparison {
  /** It is `undecided` if there are too few samples for any difference to count. */
  readonly kind: "alike" | "earlier" | "later" | "undecided";
  readonly text: string;
}

/** Compares the distributions of each kind of time, since a periodic controller's phase decides a single one. */
export function compareTimes(ourLines: readonly string[], theirLines: readonly string[]): TimeComparison[] {
  const byName = (lines: readonly string[]) =>
    Map.groupBy(lines.flatMap((line) => [timeLine.exec(line) ?? []]), ([, name]) => name);
  const theirsByName = byName(theirLines);
  return [...byName(ourLines)].flatMap(([name, matches]) => {
    if (name === undefined) return [];
    const [ours = [], theirs = []] = [matches, theirsByName.get(name) ?? []]
      .map((all) => all.map(([, , ms]) => Number(ms)).sort((a, b) => a - b));
    const critical = criticalFactor * Math.sqrt(1 / ours.length + 1 / theirs.length);
    const kind = critical >= 1
      ? "undecided"
      : leadOf(ours, theirs) > critical
      ? "earlier"
      : leadOf(theirs, ours) > critical
      ? "later"
      : "alike";
    return [{ kind, text: `${name}: ${rangeText(ours)} here, ${rangeText(theirs)} in Kubernetes` }];
  });
}

/** Returns the greatest share by which the sorted times `a` are ahead of `b`, beyond the slack. */
function leadOf(a: readonly number[], b: readonly number[]): number {
  return Math.max(...a.map((ms, i) => (i + 1) / a.length - b.filter((each) => each <= ms + slackMs).length / b.length));
}

function rangeText(sorted: readonly number[]): string {
  const [least, median, most] = [0, sorted.length >> 1, -1].map((i) => ((sorted.at(i) ?? NaN) / 1_000).toFixed(1));
  return `${least} to ${most} s (median ${median} of ${sorted.length})`;
}
