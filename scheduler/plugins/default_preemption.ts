import { lenientSelector, matchesSelector } from "../../api/labels.ts";
import { podCondition } from "../../api/pods.ts";
import { must } from "../../base/assert.ts";
import { adjust } from "../core/topology_counts.ts";
import { noneAvailable } from "../core/diagnosis.ts";
import { headroom } from "../core/headroom.ts";
import { type NodeInfo, type PodInfo, podsByImportance } from "../core/node_info.ts";
import {
  type FailedAttempt,
  type Plugin,
  type PodFilters,
  type PostFilterResult,
  preemptionReason,
} from "../core/plugin.ts";
import type { Listers } from "../core/listers.ts";

const notHelpful = "Preemption is not helpful for scheduling";
const noVictims = "No preemption victims found for incoming pod";
/** Sums show that a pod does not fit, but the words for it are the filters'. */
const unexplained: readonly string[] = [];

/** The search ends with so many nodes to choose from: the larger of a share of those where it might help, and a number. */
export interface DefaultPreemptionArgs {
  readonly minCandidateNodesPercentage?: number;
  readonly minCandidateNodesAbsolute?: number;
}

interface Candidate {
  readonly node: NodeInfo;
  /** The most important first. */
  readonly victims: readonly PodInfo[];
  /** The costs of preempting on this node, the weightiest first. */
  readonly harm: readonly [budgetsBroken: number, ...number[]];
}

/** Frees resources by preempting as few and as unimportant pods as will do. Disruption budgets are kept where there is a choice. */
export function defaultPreemption(args: DefaultPreemptionArgs = {}): Plugin {
  return {
    name: "DefaultPreemption",
    postFilter(attempt) {
      const obstacle = whyNot(attempt);
      return obstacle === null
        ? search(attempt, args)
        : { kind: "wait", message: `preemption: not eligible due to ${obstacle}.` };
    },
  };
}

function whyNot({ filterRunner, evaluation }: FailedAttempt): string | null {
  const { pod, snapshot } = filterRunner;
  if (pod.pod.spec?.preemptionPolicy === "Never") return "preemptionPolicy=Never";
  const nomination = snapshot.nominations.of(pod.uid);
  const node = nomination && snapshot.node(nomination.node);
  if (node === undefined || !filterRunner.isPreemptible(evaluation.reason(node.index), node)) return null;
  const isLeaving = (other: PodInfo) =>
    nomination?.victims.includes(other.uid) ||
    (other.priority < pod.priority && other.isTerminating &&
      podCondition(other.pod, "DisruptionTarget")?.reason === preemptionReason);
  return node.pods.values().some(isLeaving) ? "a terminating pod on the nominated node" : null;
}

function search({ filterRunner, evaluation, random }: FailedAttempt, args: DefaultPreemptionArgs): PostFilterResult {
  const { minCandidateNodesPercentage = 10, minCandidateNodesAbsolute = 100 } = args;
  const { pod, snapshot } = filterRunner;
  const nodeAt = (index: number) => must(snapshot.nodes[index], "the nodes are dense");
  // The loop goes by index, because most nodes' objects are never needed, and each is a cache miss.
  const hopeful: number[] = [];
  for (let index = 0; index < snapshot.nodes.length; index++) {
    const isHopeful = evaluation.isPreemptible(index) ??
      filterRunner.isPreemptible(evaluation.reason(index), nodeAt(index));
    if (isHopeful) hopeful.push(index);
  }
  const reasons = new Map<string, number>();
  adjust(reasons, notHelpful, snapshot.nodes.length - hopeful.length);
  let best: Candidate | null = null;
  if (hopeful.length === 0 || !snapshot.hasBelow(pod.priority)) adjust(reasons, noVictims, hopeful.length);
  else {
    let wanted = Math.max(Math.floor(hopeful.length * minCandidateNodesPercentage / 100), minCandidateNodesAbsolute);
    const first = random.int(hopeful.length);
    const sums = new TrialBySums();
    const isTooSmall = tooSmallFor(filterRunner);
    const tally = (texts: readonly string[]) => texts.forEach((text) => adjust(reasons, text, 1));
    const unexplainedNodes: number[] = [];
    for (let i = 0; i < hopeful.length; i++) {
      const index = must(hopeful[(first + i) % hopeful.length], "the index is in range");
      const found = isTooSmall(index) ? unexplained : selectVictims(
        filterRunner,
        nodeAt(index),
        filterRunner.dependsOnlyOnSums(evaluation.reason(index), nodeAt(index)) ? sums : null,
      );
      if (!("victims" in found)) {
        if (found === unexplained) unexplainedNodes.push(index);
        else tally(found);
        continue;
      }
      if (best === null || isMilder(found, best)) best = found;
      if (--wanted <= 0 && best.harm[0] === 0) break;
    }
    // The reasons are only reported if no candidate was found.
    for (const index of best === null ? unexplainedNodes : []) {
      const found = selectVictims(filterRunner, nodeAt(index), null);
      if (!("victims" in found)) tally(found);
    }
  }
  if (best !== null) return { kind: "preempt", node: best.node.name, victims: best.victims };
  return { kind: "none", message: `preemption: ${noneAvailable(snapshot.nodes.length, reasons)}` };
}

/** Whether the remaining and the nominated pods leave too little of a node: known without asking the filters. */
function tooSmallFor({ pod, snapshot }: PodFilters): (index: number) => boolean {
  const { cpu, memory } = pod.request;
  const read = snapshot.headroomOf(pod);
  return (index) =>
    cpu > Math.max(read(index, headroom.mostCpu), 0) || memory > Math.max(read(index, headroom.mostMemory), 0);
}

/** A node from which pods are taken, and to which they are returned, to see whether the pod would fit. */
interface Trial {
  suppose(other: PodInfo, sign: 1 | -1): void;
  fits(): boolean;
}

function trialByFilters(filterRunner: PodFilters, node: NodeInfo): Trial {
  return {
    suppose: (other, sign) => filterRunner.snapshot.suppose(node, other, sign),
    fits: () => filterRunner.code(node) === 0,
  };
}

/** The same for a node that only NodeResourcesFit objects to, without changing the snapshot or calling a filter. */
class TrialBySums implements Trial {
  // These fields hold the resources that are left with the pod on the node. One that it does not request is never
  // short.
  #cpu = 0;
  #memory = 0;
  #ephemeral = 0;
  #pods = 0;

  /** One object serves all nodes of a search, because V8 allocates each floating-point field by itself. */
  start({ pod, snapshot }: PodFilters, { name, allocatable, used, pods }: NodeInfo): this {
    const { cpu, memory, ephemeral } = pod.request;
    this.#cpu = cpu > 0 ? allocatable.cpu - used.cpu - cpu : Infinity;
    this.#memory = memory > 0 ? allocatable.memory - used.memory - memory : Infinity;
    this.#ephemeral = ephemeral > 0 ? allocatable.ephemeral - used.ephemeral - ephemeral : Infinity;
    this.#pods = allocatable.pods - pods.size - 1;
    for (const other of snapshot.nominations.before(pod, name)) this.suppose(other, 1);
    return this;
  }

  suppose({ request }: PodInfo, sign: 1 | -1): void {
    this.#cpu -= sign * request.cpu;
    this.#memory -= sign * request.memory;
    this.#ephemeral -= sign * request.ephemeral;
    this.#pods -= sign;
  }

  fits(): boolean {
    return this.#cpu >= 0 && this.#memory >= 0 && this.#ephemeral >= 0 && this.#pods >= 0;
  }
}

/** Supposes all weaker pods gone, then lets each stay that can. @returns or why that would not do */
function selectVictims(
  filterRunner: PodFilters,
  node: NodeInfo,
  sums: TrialBySums | null,
): Candidate | readonly string[] {
  const { pod, snapshot } = filterRunner;
  const weaker = podsByImportance(node).filter(({ priority }) => priority < pod.priority);
  if (weaker.length === 0) return [noVictims];
  const trial = sums?.start(filterRunner, node) ?? trialByFilters(filterRunner, node);
  for (const other of weaker) trial.suppose(other, -1);
  if (!trial.fits()) {
    if (sums !== null) return unexplained;
    const texts = filterRunner.texts(filterRunner.code(node), node);
    for (const other of weaker) trial.suppose(other, 1);
    return texts;
  }
  const guarded = beyondBudgets(weaker, snapshot.listers);
  const victims: PodInfo[] = [];
  for (
    const other of guarded.length === 0 ? weaker : [...guarded, ...weaker.filter((each) => !guarded.includes(each))]
  ) {
    trial.suppose(other, 1);
    if (trial.fits()) continue;
    trial.suppose(other, -1);
    victims.push(other);
  }
  for (const victim of victims) trial.suppose(victim, 1);
  if (guarded.length > 0) victims.sort((a, b) => weaker.indexOf(a) - weaker.indexOf(b));
  const foremost = victims[0];
  if (foremost === undefined) return [noVictims];
  const broken = victims.filter((each) => guarded.includes(each)).length;
  // Shifted, so that one more victim is worse even when its priority is negative.
  const priorities = victims.reduce((sum, { priority }) => sum + priority + 2 ** 31, 0);
  return { node, victims, harm: [broken, foremost.priority, priorities, victims.length, -foremost.startedAt] };
}

function isMilder({ harm }: Candidate, than: Candidate): boolean {
  let at = 0;
  while (at < harm.length - 1 && harm[at] === than.harm[at]) at++;
  return (harm[at] ?? 0) < (than.harm[at] ?? 0);
}

/** Returns the pods that a disruption budget could not spare if all went, in their order. */
function beyondBudgets(pods: readonly PodInfo[], listers: Listers): PodInfo[] {
  if (pods.every(({ namespace }) => listers.budgets(namespace).length === 0)) return [];
  const spent = new Map<object, number>();
  return pods.filter(({ namespace, name, pod }) => {
    const exceeded = listers.budgets(namespace).filter((budget) => {
      const selector = lenientSelector(budget.spec?.selector) ?? [];
      const { disruptedPods = {}, disruptionsAllowed = 0 } = budget.status ?? {};
      const isCharged = selector.length > 0 && matchesSelector(selector, pod.metadata?.labels) &&
        !Object.hasOwn(disruptedPods, name);
      return isCharged && adjust(spent, budget, 1) > disruptionsAllowed;
    });
    return exceeded.length > 0;
  });
}
