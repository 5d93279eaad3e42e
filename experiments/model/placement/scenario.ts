/** Replays a cluster as it is, and then adds an application to it and removes nodes from it. */
import { must } from "../../../base/assert.ts";
import { ownerText } from "../../objects/owners.ts";
import type { ClusterContents, ClusterPod } from "../contents.ts";
import type { Remark } from "../remark.ts";
import { Replacements } from "../replacements.ts";
import { type Order, ordersOf } from "./arrival_orders.ts";
import { budgetsOf, type TrackedBudget } from "./budgets.ts";
import { Disks } from "./disks.ts";
import { drain } from "./drain.ts";
import { unreachable } from "./hung_nodes.ts";
import { neighboursThatMayStart } from "./neighbours.ts";
import { type RolloutPlan, Rollouts } from "./rollouts.ts";
import { type PodState, Simulation, type SimulationDeps } from "./simulation.ts";

export interface CapacityScenario {
  readonly contents: ClusterContents;
  /** The pods that `--add` brings. */
  readonly added: ReadonlySet<ClusterPod>;
  /** The names of the objects of `--add`. Their pods must have nodes, even those that were pending before. */
  readonly applied: ReadonlySet<string>;
  readonly rollouts: RolloutPlan;
  /** The summary says these about the application, besides the fate of its pods. */
  readonly remarks: readonly Remark[];
  /** The resources that decide whether the API takes the application. */
  readonly decidingResources: ReadonlySet<string>;
  readonly removedNodes: ReadonlySet<string>;
  /** Whether anything but the replay is asked for. */
  readonly hasQuestion: boolean;
}

export interface ScenarioResult {
  readonly simulation: Simulation;
  /** The pods that have no node whatever the question is, and so do not count against it. */
  readonly excused: ReadonlySet<ClusterPod>;
  /** Returns the node that a pod had before the question, or null. */
  readonly nodeBefore: (pod: ClusterPod) => string | null;
  /** The evicted pods that get a node only once the removed Nodes are deleted, because their spread counts those. */
  readonly waitingForDeletion?: readonly ClusterPod[];
  /** The names of the workloads that fit in the end, but not at some step on the way. */
  readonly stuckRollouts?: readonly string[];
  /** The names of the other workloads whose missing pods may start. */
  readonly neighbours?: readonly string[];
  /** The budgets that stop a drain of the removed nodes. */
  readonly blockingBudgets?: ReadonlySet<TrackedBudget["object"]> | undefined;
  /** The number of orders of arrival that were tried, and of those that left a pod without a node. */
  readonly orders?: { readonly tried: number; readonly failed: number };
}

/** Returns a test of whether a pod without a node lacked one before, so that it does not count against the question. */
export function pendingTestOf({ contents, added, applied }: CapacityScenario): (pod: ClusterPod) => boolean {
  const hasPods = contents.finished.length > 0 || contents.pods.some(({ isNew }) => !isNew);
  // The pods that are made for a real cluster's workload stand for running ones only if the input leaves pods out.
  const isAbsent = ({ owner, refusal }: ClusterPod) =>
    owner.object?.metadata?.uid !== undefined && (hasPods || refusal !== undefined);
  return (pod) => (!pod.isNew || isAbsent(pod)) && !added.has(pod) && !applied.has(ownerText(pod.owner));
}

export async function playScenario(scenario: CapacityScenario, deps: SimulationDeps): Promise<ScenarioResult> {
  const { added, removedNodes, hasQuestion } = scenario;
  const { simulation, present, replaced } = await replay(scenario, deps);
  const wasPending = pendingTestOf(scenario);
  const stillPending = present.filter(({ source, state, isEvicted }) =>
    state !== "bound" && !isEvicted && wasPending(source)
  );
  const excused = new Set(hasQuestion ? stillPending.map(({ source }) => source) : []);
  // The pods that stand in for those which the input lacks count as running where they have just been placed.
  const firstNodes = new Map(
    hasQuestion ? present.filter(({ source }) => source.isNew).map((each) => [each.source, each.node]) : [],
  );
  const remove = async (order: Order) => {
    simulation.removeNodes(removedNodes, order);
    await simulation.settle();
  };
  const hasFailed = () => simulation.pods.some(({ source, state }) => state === "waiting" && !excused.has(source));
  const [first, ...others] = ordersOf(deps.seed, added.size + simulation.podsOn(removedNodes).length);
  const order = must(first, "there are several orders");
  const failures: boolean[] = [];
  for (const [i, other] of others.entries()) {
    const isContended = await simulation.trial(async (trial) => {
      await addPods(simulation, scenario, replaced, other);
      await remove(other);
      failures.push(hasFailed());
      return trial.isContended;
    }, i + 1);
    if (!isContended) break;
  }
  await addPods(simulation, scenario, replaced, order);
  const blockingBudgets = await blockingBudgetsOf(simulation, scenario, order);
  const unspread = await unspreadWhileUnreachable(simulation, removedNodes, order);
  await remove(order);
  failures.push(hasFailed());
  const unblocked = stillPending.filter(({ state }) => state === "bound").map(({ source }) => source);
  return {
    simulation,
    excused,
    nodeBefore: (pod) => pod.from ?? firstNodes.get(pod) ?? null,
    stuckRollouts: await stuckRolloutsOf(scenario, simulation, deps),
    neighbours: neighboursThatMayStart(scenario, unblocked),
    waitingForDeletion: unspread.filter(({ state }) => state === "bound").map(({ source }) => source),
    blockingBudgets,
    orders: { tried: failures.length, failed: failures.filter(Boolean).length },
  };
}

async function blockingBudgetsOf(
  simulation: Simulation,
  { contents, removedNodes }: CapacityScenario,
  order: Order,
): Promise<ScenarioResult["blockingBudgets"]> {
  if (removedNodes.size === 0) return undefined;
  const present = simulation.pods.filter(({ state }) => state !== "gone");
  const budgets = budgetsOf(contents, present, (pod) => simulation.isReady(pod));
  if (!simulation.podsOn(removedNodes).some((pod) => budgets.has(pod))) return new Set();
  const disks = new Disks(contents, simulation);
  const refusals = await simulation.trial(() => drain(simulation, removedNodes, { budgets, disks, order }));
  return new Set(refusals.flatMap((each) => each.budgets).map(({ object }) => object));
}

/** Returns the pods with a required spread whose replacements stay pending while the lost Nodes exist. */
async function unspreadWhileUnreachable(
  simulation: Simulation,
  names: ReadonlySet<string>,
  order: Order,
): Promise<PodState[]> {
  const spreading = simulation.podsOn(names).filter(({ pod }) =>
    pod.spec?.topologySpreadConstraints?.some(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule")
  );
  if (spreading.length === 0) return [];
  return await simulation.trial(async () => {
    simulation.evict(order(simulation.podsOn(names)));
    for (const name of names) simulation.changeNode(name, unreachable);
    await simulation.settle();
    return spreading.filter(({ state }) => state === "waiting");
  });
}

/** @param final the simulation of the final placement, whose own failures need no second mention */
async function stuckRolloutsOf(
  scenario: CapacityScenario,
  final: Simulation,
  deps: SimulationDeps,
): Promise<string[]> {
  const { contents, rollouts, added } = scenario;
  const ownersOf = (pods: readonly PodState[]) => pods.map(({ source }) => ownerText(source.owner));
  const unfit = new Set(ownersOf(final.pods.filter(({ state }) => state === "waiting")));
  if (rollouts.workloads.size === 0) return [];
  const { simulation } = await replay(scenario, deps);
  const stuck = await new Rollouts(simulation, contents, rollouts, deps.features).run(added);
  const preemptors = simulation.victims.length > final.victims.length ? simulation.victims.map(({ by }) => by) : [];
  return [...stuck, ...ownersOf(preemptors)].filter((name) => !unfit.has(name));
}

/** Returns the cluster as it is before the question, with the pods that stay and those that an update replaces. */
export async function replay({ contents, added }: Pick<CapacityScenario, "contents" | "added">, deps: SimulationDeps) {
  const simulation = await Simulation.create(contents, deps);
  simulation.replacements = new Replacements(contents, deps.features);
  for (const node of contents.nodes) simulation.addNode(node);
  const load = (pod: ClusterPod) => pod.from === null ? simulation.addWaiting(pod) : simulation.addBound(pod, pod.from);
  const present = contents.pods.filter((pod) => !added.has(pod)).map(load);
  const replaced = contents.replaced.map(load);
  endTerminating(simulation, present);
  await simulation.settle();
  return { simulation, present, replaced };
}

/** Puts the added pods in place of the replaced ones, between their hooks. */
async function addPods(
  simulation: Simulation,
  { added }: CapacityScenario,
  replaced: readonly PodState[],
  order: Order,
): Promise<void> {
  const { pre = [], main = [], post = [] } = Object.groupBy(added, ({ hook }) => hook ?? "main");
  // Helm deletes what is left of a hook's last run.
  const hooks = new Set(pre.map(({ owner }) => ownerText(owner)));
  for (const pod of replaced) if (hooks.has(ownerText(pod.source.owner))) simulation.end(pod);
  for (const pod of pre) await simulation.runToCompletion(pod);
  for (const pod of replaced) simulation.end(pod);
  // The controllers of several workloads create their pods at the same time, in no fixed order.
  for (const pod of order(main)) simulation.addWaiting(pod);
  await simulation.settle();
  for (const pod of post) await simulation.runToCompletion(pod);
  // A pod that a hook has preempted may return.
  if (post.length > 0) await simulation.settle();
}

/** Ends the terminating pods that have no node, and those that a pending pod has preempted and now waits for. */
function endTerminating(simulation: Simulation, pods: readonly PodState[]): void {
  const nominated = new Set(pods.map(({ source, node }) => node === null && source.pod.status?.nominatedNodeName));
  for (const each of pods) {
    const isTerminating = each.source.pod.metadata?.deletionTimestamp !== undefined;
    if (isTerminating && (each.node === null || nominated.has(each.node))) simulation.end(each);
  }
}
