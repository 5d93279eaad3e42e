/** Draws a story from a seed: a cast of objects, and then what goes wrong with them and their nodes. */
import type { Taint } from "../../../../api/gen/types.ts";
import { must } from "../../../../base/assert.ts";
import { type Prng, prng } from "../../../../base/prng.ts";
import { chance, pick, sample } from "../../../kit/random.ts";
import type { NodeState } from "../kubelet.ts";
import { hold, object } from "../manifests.ts";
import { create, patch, remove } from "../scenario.ts";
import * as cast from "./cast.ts";
import { barePod, brokenTaint, move, storyPodSpec, tolerating } from "./cast.ts";
import { diskMoves } from "./disks.ts";
import { becomes, evictionMs, orphanGcMs, outOfService, podGcMs } from "./node_steps.ts";
import { replacementMoves } from "./replacements.ts";
import { type Move, type NodeName, rest, type Setting, type Story, type StoryStep, wait } from "./story.ts";
import { timedMoves } from "./timed.ts";

/** So many consecutive seeds have the same setting. */
export const batchSize = 100;

const settings: readonly Setting[] = [
  { nodeGraceMs: 12_000, heartbeatMs: 4_000, quotaResyncMs: 3_000, excludesNodes: false },
  // No heartbeat at all arrives for more than half of the grace period.
  { nodeGraceMs: 18_000, heartbeatMs: 10_000, quotaResyncMs: 4_000, excludesNodes: false },
  { nodeGraceMs: 14_000, heartbeatMs: 5_000, quotaResyncMs: 2_000, excludesNodes: true },
];

export function generateStory(seed: number): Story {
  const random = prng(seed);
  const setting = must(settings[Math.floor(seed / batchSize) % settings.length], "seeds are not negative");
  // Four batches of every twelve have subjects of their own.
  const batch = Math.floor(seed / batchSize) % 12;
  if (batch === 5 || batch === 11) return { seed, setting, moves: replacementMoves(random) };
  if (batch === 6) return { seed, setting, moves: diskMoves(random, setting) };
  if (batch === 7) return { seed, setting, moves: timedMoves(seed, random, setting) };
  const isLimited = chance(random, 0.2);
  const workloads = sample(random, cast.workloads, 1 + random.int(2))
    .map((draw, i) => draw(random, isLimited && i === 0 ? { priorityClassName: "limited" } : {}));
  const owning = [...workloads, ...chance(random, 0.4) ? [cast.barePods(random)] : []];
  const app = () => pick(random, owning).app ?? "";
  const parts = [
    ...isLimited ? [cast.fullQuota()] : chance(random, 0.25) ? [cast.accounting()] : [],
    ...chance(random, 0.3) ? [cast.storage(random)] : [],
    ...owning,
    ...chance(random, 0.3) ? [cast.owners(random)] : [],
    ...chance(random, 0.4) ? [cast.service(random, app())] : [],
    ...chance(random, 0.3) ? [cast.budget(random, app())] : [],
  ];
  const movers = parts.filter(({ moves }) => moves.length > 0);
  const troubles = Array.from(
    { length: 3 + random.int(2) },
    () => chance(random, 0.4) ? nodeMove(random, setting) : pick(random, pick(random, movers).moves),
  );
  const retries = isLimited ? retrySteps(setting) : [];
  return {
    seed,
    setting,
    moves: [
      ...parts.map(({ entrance }) => entrance),
      ...[...troubles, ending(random, setting, parts)].map(({ name, steps }, i) =>
        move(name, ...i === 0 ? [rest(3_000)] : [], ...steps, ...retries)
      ),
    ],
  };
}

/** Wakes the owners of pods once the quota is recounted, because the back-off after a refusal differs from run to run. */
function retrySteps({ quotaResyncMs }: Setting): StoryStep[] {
  return [wait(quotaResyncMs + 1_000), {
    verb: "touch",
    key: "(ReplicaSet|ReplicationController|StatefulSet|DaemonSet|Job)/*",
  }, rest()];
}

/** The NoSchedule taint keeps pods that tolerate the others for a while from being placed and evicted endlessly. */
function taint(node: NodeName, ...keys: string[]): StoryStep {
  const evicting = keys.map((key): Taint => ({ key, effect: "NoExecute" }));
  const closed: Taint = { key: "example.com/closed", effect: "NoSchedule" };
  return { verb: "taint", node, taints: keys.length === 0 ? [] : [closed, ...evicting] };
}

function nodeMove(random: Prng, setting: Setting): Move {
  const node = pick(random, ["a", "a", "a", "b"]);
  const key = `Node/$NS-${node}`;
  const states = sample<NodeState>(random, ["ready", "not ready", "silent"], 2);
  const silence = becomes(node, "silent", setting);
  const guest = (name: string, keys: string[]) =>
    create(barePod(name, { nodeName: `$NS-${node}`, ...tolerating(keys, 9) }));
  const other = "example.com/other";
  return pick(random, [
    move(`${node} is silent`, ...silence),
    move(`${node} is ${states.join(", then ")}`, ...states.flatMap((state) => becomes(node, state, setting))),
    move(
      `${node} is not ready, then ready`,
      ...becomes(node, "not ready", setting),
      ...becomes(node, "ready", setting),
    ),
    move(`${node} is tainted`, taint(node, brokenTaint), rest(evictionMs)),
    move(`${node} is cordoned`, patch(key, { spec: { unschedulable: true } }), rest()),
    move(`${node} is held, deleted and silent`, patch(key, { metadata: hold }), remove(key), ...silence),
    move(
      `a pod arrives on ${node} late in a taint`,
      ...[taint(node, brokenTaint), rest(10_000), guest("late", [brokenTaint]), wait(2_000), taint(node), rest()],
    ),
    move(
      `a taint of ${node} gives way to another`,
      ...[guest("guest", [brokenTaint, other]), taint(node, brokenTaint), wait(7_000)],
      ...[taint(node, other), wait(6_000), taint(node), rest()],
    ),
    preemption(),
  ]);
}

function preemption(): Move {
  const slot = { resources: { limits: { "example.com/slot": "1" } } };
  const contender = (name: string) =>
    create(object("Pod", name, { spec: storyPodSpec({ priorityClassName: name }, slot) }));
  return move("an urgent pod needs another's place", contender("humble"), rest(), contender("urgent"), rest(3_000));
}

/** Every ending leaves time for a pass of the pod garbage collector. */
function ending(random: Prng, setting: Setting, parts: readonly cast.Part[]): Move {
  // Kubernetes deletes a collection in the order of names and stops at a refusal, where we go on
  // (tests/differential/DIFFERENCES.md).
  // So a namespace is deleted only if nothing but its last pod is protected.
  const hasProtected = JSON.stringify(parts).includes(JSON.stringify(cast.refusing("DELETE")).slice(1, -1));
  const last = create(barePod("zealot", {}, { labels: cast.refusing("DELETE") }));
  const removal = move("the namespace is deleted", remove("Namespace/$NS"), rest(podGcMs));
  const calm = move("nothing more", rest(podGcMs));
  const chosen = pick(random, [
    calm,
    calm,
    calm,
    move("a is deleted", { verb: "node", node: "a", state: "silent" }, remove("Node/$NS-a"), rest(orphanGcMs)),
    move("a is out of service", ...becomes("a", "silent", setting), outOfService("a"), rest(podGcMs)),
    hasProtected ? calm : removal,
  ]);
  const isHindered = chosen === removal && chance(random, 0.5);
  return isHindered ? move(`${removal.name} with a protected pod`, last, rest(), ...removal.steps) : chosen;
}
