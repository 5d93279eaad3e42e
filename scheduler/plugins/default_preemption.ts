import { lenientSelector, matchesSelector } from "../../api/labels.ts";
import { podCondition } from "../../api/pods.ts";
import { adjust } from "../core/topology_counts.ts";
import { noneAvailable } from "../core/diagnosis.ts";
import type { NodeInfo, PodInfo } from "../core/node_info.ts";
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

/** The search ends with so many nodes to choose from: the larger of a share of those where it might help, and a number. */
export interface DefaultPreemptionArgs {
  readonly minCandidateNodesPercentage?: number;
  readonly minCandidateNodesAbsolute?: number;
}

interface Candidate {
  readonly node: NodeInfo;
  /** The most important first. */
  readonly victims: readonly PodInfo[];
  /** What speaks against it, the weightiest first. */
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
  const hopeful = snapshot.nodes.filter((node) => filterRunner.isPreemptible(evaluation.reason(node.index), node));
  const reasons = new Map<string, number>();
  adjust(reasons, notHelpful, snapshot.nodes.length - hopeful.length);
  let best: Candidate | null = null;
  if (hopeful.length === 0 || !snapshot.hasBelow(pod.priority)) adjust(reasons, noVictims, hopeful.length);
  else {
    let wanted = Math.max(Math.floor(hopeful.length * minCandidateNodesPercentage / 100), minCandidateNodesAbsolute);
    const first = random.int(hopeful.length);
    for (const node of hopeful.slice(first).concat(hopeful.slice(0, first))) {
      // Why the others will not do only matters while none does.
      if (best !== null && isTooSmall(filterRunner, node)) continue;
      const found = selectVictims(filterRunner, node);
      if (!("victims" in found)) {
        for (const text of found) adjust(reasons, text, 1);
        continue;
      }
      if (best === null || isMilder(found, best)) best = found;
      if (--wanted <= 0 && best.harm[0] === 0) break;
    }
  }
  if (best !== null) return { kind: "preempt", node: best.node.name, victims: best.victims };
  return { kind: "none", message: `preemption: ${noneAvailable(snapshot.nodes.length, reasons)}` };
}

/** Whether the remaining and the nominated pods leave too little: known without asking the filters. */
function isTooSmall({ pod, snapshot }: PodFilters, node: NodeInfo): boolean {
  let { cpu, memory } = node.allocatable;
  for (const { priority, request } of [...node.pods.values(), ...snapshot.nominations.before(pod, node.name)]) {
    if (priority < pod.priority) continue;
    cpu -= request.cpu;
    memory -= request.memory;
  }
  return pod.request.cpu > Math.max(cpu, 0) || pod.request.memory > Math.max(memory, 0);
}

/** Supposes all weaker pods gone, then lets each stay that can. @returns or why that would not do */
function selectVictims(filterRunner: PodFilters, node: NodeInfo): Candidate | readonly string[] {
  const { pod, snapshot } = filterRunner;
  const weaker = [...node.pods.values()].filter(({ priority }) => priority < pod.priority).sort(byImportance);
  if (weaker.length === 0) return [noVictims];
  for (const other of weaker) snapshot.suppose(node, other, -1);
  const code = filterRunner.code(node);
  if (code !== 0) {
    const texts = filterRunner.texts(code, node);
    for (const other of weaker) snapshot.suppose(node, other, 1);
    return texts;
  }
  const guarded = beyondBudgets(weaker, snapshot.listers);
  const victims: PodInfo[] = [];
  for (const other of [...guarded, ...weaker.filter((each) => !guarded.includes(each))]) {
    snapshot.suppose(node, other, 1);
    if (filterRunner.code(node) === 0) continue;
    snapshot.suppose(node, other, -1);
    victims.push(other);
  }
  for (const victim of victims) snapshot.suppose(node, victim, 1);
  const [foremost] = victims.sort(byImportance);
  if (foremost === undefined) return [noVictims];
  const broken = victims.filter((each) => guarded.includes(each)).length;
  // Shifted, so that one more victim is worse even when its priority is negative.
  const priorities = victims.reduce((sum, { priority }) => sum + priority + 2 ** 31, 0);
  return { node, victims, harm: [broken, foremost.priority, priorities, victims.length, -foremost.startedAt] };
}

function isMilder({ harm }: Candidate, than: Candidate): boolean {
  const at = harm.findIndex((value, i) => value !== than.harm[i]);
  return (harm[at] ?? 0) < (than.harm[at] ?? 0);
}

function byImportance(a: PodInfo, b: PodInfo): number {
  return b.priority - a.priority || a.startedAt - b.startedAt || (a.key < b.key ? -1 : 1);
}

/** Those that a disruption budget could not spare if all went, in their order. */
function beyondBudgets(pods: readonly PodInfo[], listers: Listers): PodInfo[] {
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
