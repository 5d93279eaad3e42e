/** Replays a cluster as it is, and then adds an application to it and removes nodes from it. */
import { type Prng, prng } from "../../../base/prng.ts";
import { keyOf } from "../../../client/cache.ts";
import { ownerText } from "../input/owners.ts";
import type { ClusterContents, ClusterPod } from "./contents.ts";
import type { Remark } from "./remark.ts";
import { Replacements } from "./replacements.ts";
import { type RolloutPlan, Rollouts } from "./rollouts.ts";
import { type PodState, Simulation, type SimulationDeps } from "./simulation.ts";

export interface Scenario {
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
}

const unreachableTaint = { key: "node.kubernetes.io/unreachable", effect: "NoSchedule" };

export function shuffled<T>(items: readonly T[], random: Prng): T[] {
  return items.map((item) => ({ item, key: random.next() })).sort((a, b) => a.key - b.key).map(({ item }) => item);
}

/** Returns a test of whether a pod without a node lacked one before, so that it does not count against the question. */
export function pendingTestOf({ contents, added, applied }: Scenario): (pod: ClusterPod) => boolean {
  const hasPods = contents.finishedCount > 0 || contents.pods.some(({ isNew }) => !isNew);
  // The pods that are made for a real cluster's workload stand for running ones only if the input leaves pods out.
  const isAbsent = ({ owner, refusal }: ClusterPod) =>
    owner.object?.metadata?.uid !== undefined && (hasPods || refusal !== undefined);
  return (pod) => (!pod.isNew || isAbsent(pod)) && !added.has(pod) && !applied.has(ownerText(pod.owner));
}

export async function playScenario(scenario: Scenario, deps: SimulationDeps): Promise<ScenarioResult> {
  const final = await play(scenario, deps, "deleted");
  const result = { ...final, stuckRollouts: await stuckRolloutsOf(scenario, final.simulation, deps) };
  const spreading = new Set(
    result.simulation.pods.filter(({ source, state, isEvicted }) =>
      isEvicted && state === "bound" &&
      source.pod.spec?.topologySpreadConstraints?.some(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule")
    ).map(({ source }) => source),
  );
  if (scenario.removedNodes.size === 0 || spreading.size === 0) return result;
  const { simulation: { pods } } = await play(scenario, deps, "unreachable");
  const waiting = pods.filter(({ source, state }) => state === "waiting" && spreading.has(source));
  return { ...result, waitingForDeletion: waiting.map(({ source }) => source) };
}

/** @param final the simulation of the final placement, whose own failures need no second mention */
async function stuckRolloutsOf(scenario: Scenario, final: Simulation, deps: SimulationDeps): Promise<string[]> {
  const { contents, rollouts, added } = scenario;
  if (rollouts.workloads.size === 0) return [];
  const { simulation } = await replay(scenario, deps);
  const stuck = await new Rollouts(simulation, contents, rollouts, deps.features).run(added);
  const ownersOf = (pods: readonly PodState[]) => pods.map(({ source }) => ownerText(source.owner));
  const preemptors = simulation.victims.length > final.victims.length ? simulation.victims.map(({ by }) => by) : [];
  const unfit = new Set(ownersOf(final.pods.filter(({ state }) => state === "waiting")));
  return [...stuck, ...ownersOf(preemptors)].filter((name) => !unfit.has(name));
}

/** Returns the cluster as it is before the question, with the pods that stay and those that an update replaces. */
async function replay({ contents, added }: Scenario, deps: SimulationDeps) {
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

/** @param fate what becomes of the Node objects of the removed nodes */
async function play(
  scenario: Scenario,
  deps: SimulationDeps,
  fate: "deleted" | "unreachable",
): Promise<ScenarioResult> {
  const { contents, removedNodes, hasQuestion } = scenario;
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

  const random = prng(deps.seed);
  await addPods(simulation, scenario, replaced, random);
  if (removedNodes.size > 0) {
    simulation.removeNodes(removedNodes, (pods) => shuffled(pods, random));
    for (const node of fate === "unreachable" ? contents.nodes : []) {
      if (!removedNodes.has(keyOf(node))) continue;
      simulation.addNode({ ...node, spec: { ...node.spec, taints: [...node.spec?.taints ?? [], unreachableTaint] } });
    }
    await simulation.settle();
  }
  return { simulation, excused, nodeBefore: (pod) => pod.from ?? firstNodes.get(pod) ?? null };
}

/** Puts the added pods in place of the replaced ones, between their hooks. */
async function addPods(
  simulation: Simulation,
  { added }: Scenario,
  replaced: readonly PodState[],
  random: Prng,
): Promise<void> {
  const { pre = [], main = [], post = [] } = Object.groupBy(added, ({ hook }) => hook ?? "main");
  // Helm deletes what is left of a hook's last run.
  const hooks = new Set(pre.map(({ owner }) => ownerText(owner)));
  for (const pod of replaced) if (hooks.has(ownerText(pod.source.owner))) simulation.end(pod);
  for (const pod of pre) await simulation.runToCompletion(pod);
  for (const pod of replaced) simulation.end(pod);
  // The controllers of several workloads create their pods at the same time, in no fixed order.
  for (const pod of shuffled(main, random)) simulation.addWaiting(pod);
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
