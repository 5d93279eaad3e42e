import { matchesSelector, trySelectorFromObject } from "../../api/labels.ts";
import { podCondition } from "../../api/pods.ts";
import { must } from "../../base/assert.ts";
import { adjustCount } from "../core/topology_counts.ts";
import { formatFitError } from "../core/diagnosis.ts";
import { headroomFields } from "../core/headroom.ts";
import { type NodeInfo, type PodInfo, podsByImportance } from "../core/node_info.ts";
import {
  type FailedAttempt,
  type Plugin,
  type PodFilters,
  type PostFilterResult,
  preemptionReason,
} from "../core/plugin.ts";
import { extendedRequest } from "../core/requests.ts";
import type { Listers } from "../core/listers.ts";
import { defaultFeatures } from "../../api/versions/mod.ts";
import { nodeResourcesFit } from "./node_resources_fit.ts";

const awaitsVictims = "a terminating pod on the nominated node";

const notHelpful = "Preemption is not helpful for scheduling";
const noVictims = "No preemption victims found for incoming pod";
/** A sentinel for a node rejected by resource totals alone. Getting the messages requires running the filters. */
const unexplained: readonly string[] = [];

/** The number of candidates to find: the larger of a percentage of the eligible nodes and an absolute count. */
export interface DefaultPreemptionArgs {
  readonly minCandidateNodesPercentage?: number;
  readonly minCandidateNodesAbsolute?: number;
}

interface Candidate {
  readonly node: NodeInfo;
  /** Sorted by importance, highest first. */
  readonly victims: readonly PodInfo[];
  /** The costs of preempting on this node, compared lexicographically. */
  readonly harm: readonly [budgetsBroken: number, ...number[]];
}

/** Frees resources by preempting the fewest and least important pods. It respects disruption budgets if possible. */
export function defaultPreemption(args: DefaultPreemptionArgs = {}, features = defaultFeatures): Plugin {
  const name = "DefaultPreemption";
  const triesSmallNodes = !features.has("preemptionSkipsSmallNodes");
  return {
    name,
    // A pod that waits for its victims may preempt again once they are gone, whichever plugins rejected it.
    hint: (_pod, event) => event.kind === "AssignedPodDelete",
    postFilter(attempt) {
      const ineligibility = ineligibilityReason(attempt);
      if (ineligibility === null) return search(attempt, args, triesSmallNodes);
      const obstacles = ineligibility === awaitsVictims ? [name] : [];
      return { kind: "wait", message: `preemption: not eligible due to ${ineligibility}.`, obstacles };
    },
  };
}

function ineligibilityReason({ filterRunner, evaluation }: FailedAttempt): string | null {
  const { pod, snapshot } = filterRunner;
  if (pod.pod.spec?.preemptionPolicy === "Never") return "preemptionPolicy=Never";
  const nomination = snapshot.nominations.of(pod.uid);
  const node = nomination && snapshot.node(nomination.node);
  if (node === undefined || !filterRunner.isPreemptible(evaluation.reason(node.index), node)) return null;
  const isTerminating = (other: PodInfo) =>
    nomination?.victims.includes(other.uid) ||
    (other.priority < pod.priority && other.isTerminating &&
      podCondition(other.pod, "DisruptionTarget")?.reason === preemptionReason);
  return node.pods.values().some(isTerminating) ? awaitsVictims : null;
}

/** @param triesSmallNodes whether a node is eligible even if the pod exceeds its allocatable resources */
function search(
  { filterRunner, evaluation, random }: FailedAttempt,
  args: DefaultPreemptionArgs,
  triesSmallNodes: boolean,
): PostFilterResult {
  const { minCandidateNodesPercentage = 10, minCandidateNodesAbsolute = 100 } = args;
  const { pod, snapshot } = filterRunner;
  const nodeAt = (index: number) => must(snapshot.nodes[index], "the nodes are dense");
  const isTriedAnyway = (code: number) => triesSmallNodes && filterRunner.pluginOf(code) === nodeResourcesFit.name;
  const counts = evaluation.groups().map(({ code, size, preemptible }) => isTriedAnyway(code) ? size : preemptible);
  const hasVictims = snapshot.hasBelow(pod.priority);
  // Without victims only the number of eligible nodes matters, which the groups usually tell.
  const listsNodes = hasVictims || counts.includes(null);
  // Iterate by index, because most node objects are not needed, and reading each would cost a CPU cache miss.
  const eligibleNodes: number[] = [];
  for (let index = 0; listsNodes && index < snapshot.nodes.length; index++) {
    const isEligible = evaluation.isPreemptible(index) ??
      filterRunner.isPreemptible(evaluation.reason(index), nodeAt(index));
    if (isEligible || (triesSmallNodes && isTriedAnyway(evaluation.reason(index)))) eligibleNodes.push(index);
  }
  const eligibleCount = listsNodes ? eligibleNodes.length : counts.reduce((sum: number, each) => sum + (each ?? 0), 0);
  const reasons = new Map<string, number>();
  adjustCount(reasons, notHelpful, snapshot.nodes.length - eligibleCount);
  let best: Candidate | null = null;
  const obstacles = new Set<string>();
  if (eligibleCount === 0 || !hasVictims) {
    adjustCount(reasons, noVictims, eligibleCount);
  } else {
    let wanted = Math.max(
      Math.floor(eligibleNodes.length * minCandidateNodesPercentage / 100),
      minCandidateNodesAbsolute,
    );
    const first = random.int(eligibleNodes.length);
    const sums = new TrialBySums();
    const isTooSmall = tooSmallFor(filterRunner);
    const tally = (texts: readonly string[]) => texts.forEach((text) => adjustCount(reasons, text, 1));
    const unexplainedNodes: number[] = [];
    for (let i = 0; i < eligibleNodes.length; i++) {
      const index = must(eligibleNodes[(first + i) % eligibleNodes.length], "the index is in range");
      const found = isTooSmall(index) ? unexplained : selectVictims(
        filterRunner,
        nodeAt(index),
        filterRunner.dependsOnlyOnSums(evaluation.reason(index), nodeAt(index)) ? sums : null,
        obstacles,
      );
      if (!("victims" in found)) {
        if (found === unexplained) unexplainedNodes.push(index);
        else tally(found);
        continue;
      }
      if (best === null || isBetterCandidate(found, best)) best = found;
      if (--wanted <= 0 && best.harm[0] === 0) break;
    }
    // The reasons are only reported if no candidate was found.
    for (const index of best === null ? unexplainedNodes : []) {
      const found = selectVictims(filterRunner, nodeAt(index), null, obstacles);
      if (!("victims" in found)) tally(found);
    }
  }
  if (best !== null) return { kind: "preempt", node: best.node.name, victims: best.victims };
  return {
    kind: "none",
    message: `preemption: ${formatFitError(snapshot.nodes.length, reasons)}`,
    obstacles: [...obstacles],
  };
}

/** Returns a quick test for nodes that are too small even after preempting all lower-priority pods. */
function tooSmallFor({ pod, snapshot }: PodFilters): (index: number) => boolean {
  const { cpu, memory } = pod.request;
  const read = snapshot.headroomOf(pod);
  return (index) =>
    cpu > Math.max(read(index, headroomFields.mostCpu), 0) ||
    memory > Math.max(read(index, headroomFields.mostMemory), 0);
}

/** Simulates removing pods from a node and adding them back, to test whether the preemptor fits. */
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

/** A faster trial for a node that only NodeResourcesFit rejects. It neither changes the snapshot nor runs filters. */
class TrialBySums implements Trial {
  // The resources left with the preemptor on the node. Those that it does not request are Infinity.
  #cpu = 0;
  #memory = 0;
  #ephemeral = 0;
  #pods = 0;
  #extended: { readonly name: string; left: number }[] = [];

  /** Resets the trial for a node. One instance is reused, because V8 heap-allocates each floating-point field. */
  start({ pod, snapshot }: PodFilters, { name, allocatable, used, pods }: NodeInfo): this {
    const { cpu, memory, ephemeral } = pod.request;
    this.#cpu = cpu > 0 ? allocatable.cpu - used.cpu - cpu : Infinity;
    this.#memory = memory > 0 ? allocatable.memory - used.memory - memory : Infinity;
    this.#ephemeral = ephemeral > 0 ? allocatable.ephemeral - used.ephemeral - ephemeral : Infinity;
    this.#pods = allocatable.pods - pods.size - 1;
    this.#extended = pod.request.extended.filter(([, amount]) => amount > 0).map(([name, amount]) => ({
      name,
      left: (allocatable.extended.get(name) ?? 0) - (used.extended.get(name) ?? 0) - amount,
    }));
    for (const other of snapshot.nominations.before(pod, name)) this.suppose(other, 1);
    return this;
  }

  suppose({ request }: PodInfo, sign: 1 | -1): void {
    this.#cpu -= sign * request.cpu;
    this.#memory -= sign * request.memory;
    this.#ephemeral -= sign * request.ephemeral;
    this.#pods -= sign;
    for (const each of this.#extended) each.left -= sign * extendedRequest(request, each.name);
  }

  fits(): boolean {
    return this.#cpu >= 0 && this.#memory >= 0 && this.#ephemeral >= 0 && this.#pods >= 0 &&
      this.#extended.every(({ left }) => left >= 0);
  }
}

/**
 * Removes all lower-priority pods, then adds back each that still fits.
 * @param obstacles gets the plugin that rejects the node even then @returns a candidate, or rejection reasons
 */
function selectVictims(
  filterRunner: PodFilters,
  node: NodeInfo,
  sums: TrialBySums | null,
  obstacles: Set<string>,
): Candidate | readonly string[] {
  const { pod, snapshot } = filterRunner;
  const lowerPriorityPods = podsByImportance(node).filter(({ priority }) => priority < pod.priority);
  if (lowerPriorityPods.length === 0) return [noVictims];
  const trial = sums?.start(filterRunner, node) ?? trialByFilters(filterRunner, node);
  for (const other of lowerPriorityPods) trial.suppose(other, -1);
  if (!trial.fits()) {
    if (sums !== null) return unexplained;
    const code = filterRunner.code(node);
    const texts = filterRunner.texts(code, node);
    const plugin = filterRunner.pluginOf(code);
    if (plugin !== undefined) obstacles.add(plugin);
    for (const other of lowerPriorityPods) trial.suppose(other, 1);
    return texts;
  }
  const budgetViolators = podsViolatingBudgets(lowerPriorityPods, snapshot.listers);
  const victims: PodInfo[] = [];
  for (
    const other of budgetViolators.length === 0
      ? lowerPriorityPods
      : [...budgetViolators, ...lowerPriorityPods.filter((each) => !budgetViolators.includes(each))]
  ) {
    trial.suppose(other, 1);
    if (trial.fits()) continue;
    trial.suppose(other, -1);
    victims.push(other);
  }
  for (const victim of victims) trial.suppose(victim, 1);
  if (budgetViolators.length > 0) victims.sort((a, b) => lowerPriorityPods.indexOf(a) - lowerPriorityPods.indexOf(b));
  const topVictim = victims[0];
  if (topVictim === undefined) return [noVictims];
  const violationCount = victims.filter((each) => budgetViolators.includes(each)).length;
  // Offset the priorities to be non-negative, so that each extra victim increases the sum.
  const priorities = victims.reduce((sum, { priority }) => sum + priority + 2 ** 31, 0);
  return {
    node,
    victims,
    harm: [violationCount, topVictim.priority, priorities, victims.length, -topVictim.startedAt],
  };
}

function isBetterCandidate({ harm }: Candidate, than: Candidate): boolean {
  let at = 0;
  while (at < harm.length - 1 && harm[at] === than.harm[at]) at++;
  return (harm[at] ?? 0) < (than.harm[at] ?? 0);
}

/** Returns the pods whose eviction would violate a disruption budget, if all pods were evicted in order. */
function podsViolatingBudgets(pods: readonly PodInfo[], listers: Listers): PodInfo[] {
  if (pods.every(({ namespace }) => listers.budgets(namespace).length === 0)) return [];
  const usedDisruptions = new Map<object, number>();
  return pods.filter(({ namespace, name, pod }) => {
    const exceeded = listers.budgets(namespace).filter((budget) => {
      const selector = trySelectorFromObject(budget.spec?.selector) ?? [];
      const { disruptedPods = {}, disruptionsAllowed = 0 } = budget.status ?? {};
      const isCharged = selector.length > 0 && matchesSelector(selector, pod.metadata?.labels) &&
        !Object.hasOwn(disruptedPods, name);
      return isCharged && adjustCount(usedDisruptions, budget, 1) > disruptionsAllowed;
    });
    return exceeded.length > 0;
  });
}
