/** Derives the answer to a question from the state in which a simulation has ended. */
import type { Node } from "../../api/gen/types.ts";
import { claimKeysOf } from "../../api/volume_binding.ts";
import { keyOf, splitKey } from "../../client/cache.ts";
import { missingPodsOf } from "../input/mod.ts";
import { requestsOf, resourcesOf, sumOf } from "../model/amounts.ts";
import {
  type CapacityAnswer,
  type NodeResult,
  type OutcomeCounts,
  outcomes,
  type PodOutcome,
  type PoolResult,
  type ResourceAmounts,
  type WorkloadResult,
} from "../model/answer_types.ts";
import type { ClusterPod } from "../model/contents.ts";
import { replacedInjectionRemarks } from "../model/injection_doubts.ts";
import { unreadKindsOf } from "../model/installation/unread_kinds.ts";
import {
  evictionPolicyRemarks,
  replacementPolicyRemarks,
  uncheckedAdmissionCodes,
  withoutDeniers,
} from "../model/installation/unmodelled_admission.ts";
import { budgetResultsOf } from "../model/placement/budgets.ts";
import { judgeControlPlane } from "../model/placement/control_plane.ts";
import { neighbourRemarks, temporaryUseRemarks } from "../model/placement/neighbours.ts";
import type { CapacityScenario, ScenarioResult } from "../model/placement/scenario.ts";
import type { PodState, Simulation } from "../model/placement/simulation.ts";
import { objectsOf, type Overcount, type Remark, remarkOn } from "../model/remark.ts";
import { defaultsRemarks } from "../model/uncertain_defaults.ts";
import { claimKeysWithStandInClass } from "../model/volumes.ts";
import { poolOf, zoneOf } from "../objects/nodes.ts";
import { nameOf, namespaceOf, objectText, ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { counted } from "../report/text.ts";
import { attachedDiskRemarks } from "./attached_disks.ts";
import type { FewestNodesResult } from "./fewest_nodes.ts";
import { sentenceOf } from "./report/sentences.ts";
import { sharedDiskRemarks } from "./shared_disks.ts";
import { uncheckedStorageRemarks } from "./unchecked_storage.ts";
import { volumeDriverRemarks } from "./volume_drivers.ts";

type Result = ScenarioResult & Partial<FewestNodesResult>;

interface JudgedPod extends PodState {
  readonly outcome: PodOutcome;
}

function outcomeOf({ source, state, node, isEvicted }: PodState, { excused, nodeBefore }: Result): PodOutcome {
  if (state === "gone" || state === "lost") return state;
  if (state !== "bound") return excused.has(source) ? "pending" : state === "unchecked" ? "unchecked" : "unfit";
  const from = nodeBefore(source);
  return from === null ? "placed" : from === node && !isEvicted ? "unchanged" : "moved";
}

/** Returns the input's pods that have yet to mount their volumes. With `--add`, only those count that belong to the application or use its claims. */
function waitingPodsOf({ added, applied }: CapacityScenario, pods: readonly JudgedPod[]): ClusterPod[] {
  if (applied.size === 0) return pods.filter(({ outcome }) => outcome === "placed").map(({ source }) => source);
  const isOfApplication = ({ pod, owner }: ClusterPod) =>
    applied.has(ownerText(owner)) ||
    claimKeysOf(pod).some((key) => applied.has(objectText("persistentvolumeclaim", splitKey(key))));
  return pods.filter(({ outcome, source }) =>
    outcome === "placed" || outcome === "unchanged" && source.pod.status?.phase === "Pending"
  )
    .map(({ source }) => source).filter((each) => !added.has(each) && isOfApplication(each));
}

/**
 * The simulation places other workloads' pending pods before the application's. The scheduler may retry an
 * unschedulable one only minutes later, and a pod with a claim of the stand-in class may start elsewhere or never.
 */
function unblockedPodRemarks({ applied, contents }: CapacityScenario, pods: readonly JudgedPod[]): Remark[] {
  const withStandInClass = claimKeysWithStandInClass(contents.objects);
  const placed = pods.filter(({ outcome }) => outcome === "placed").map(({ source }) => source)
    .filter(({ pod, owner }) => !applied.has(ownerText(owner)) && claimKeysOf(pod).length > 0);
  const { guessed = [], known = [] } = Object.groupBy(
    placed,
    ({ pod }) => claimKeysOf(pod).some((key) => withStandInClass.has(key)) ? "guessed" : "known",
  );
  const unschedulable = known.filter(({ pod }) =>
    pod.status?.conditions?.some(({ type, status }) => type === "PodScheduled" && status === "False")
  );
  const ownersOf = (all: readonly ClusterPod[]) => new Set(all.map(({ owner }) => ownerText(owner)));
  return [
    ...remarkOn("fits", "neighbour-placed-first", ownersOf(unschedulable)),
    ...remarkOn("fits", "neighbour-storage-lacking", ownersOf(guessed)),
  ].map((each) => ({ ...each, doubtsRefusal: "of pods" }));
}

function countOutcomes(pods: readonly JudgedPod[]): OutcomeCounts {
  // The cast is safe, because every outcome is mapped.
  const counts = Object.fromEntries(outcomes.map((outcome) => [outcome, 0])) as Record<PodOutcome, number>;
  for (const { outcome } of pods) counts[outcome]++;
  return counts;
}

export function answerOf(scenario: CapacityScenario, result: Result): CapacityAnswer {
  const { contents } = scenario;
  const { simulation, nodeBefore, fewestNodes = null } = result;
  const pods = simulation.pods.map((each) => ({
    ...each,
    reason: simulation.explain(each),
    outcome: outcomeOf(each, result),
  }));
  const counts = countOutcomes(pods);
  const nodes = nodeResultsOf(scenario, result);
  const details = {
    pods: { ...counts, finished: contents.finished.length },
    removedNodes: [...scenario.removedNodes],
    fewestNodes,
    workloads: workloadResultsOf(scenario, result, pods),
    changes: pods.filter(({ outcome }) => outcome !== "unchanged").map(({ source, outcome, node, reason }) => ({
      pod: keyOf(source.pod),
      workload: ownerText(source.owner),
      outcome,
      from: nodeBefore(source),
      to: node,
      reason,
    })),
    preemptions: simulation.victims.map(({ victim, node, by }) => ({
      pod: keyOf(victim.source.pod),
      workload: ownerText(victim.source.owner),
      node,
      by: keyOf(by.source.pod),
      outcome: outcomeOf(victim, result),
    })),
    budgets: budgetResultsOf(contents, simulation, result.blockingBudgets),
    pools: poolResultsOf(contents.nodes, nodes, result),
    nodes,
  };
  const replaced = pods.filter(({ isEvicted, state }) => isEvicted && state !== "gone");
  const replacements = replaced.filter(({ state }) => state === "bound");
  const created = pods.filter(({ isEvicted, source, state }) =>
    scenario.added.has(source) || scenario.rollouts.successors.has(source) || isEvicted && state !== "gone"
  );
  const added = [...scenario.added, ...[...scenario.rollouts.successors].map(([each, pod]) => ({ ...each, pod }))];
  const moved = new Set([...replaced, ...pods.filter(({ outcome }) => outcome === "moved")]);
  // A preempted pod is deleted, and not evicted.
  const drained = pods.filter(({ isEvicted, source }) => isEvicted && !simulation.nodes.has(source.from ?? ""));
  const starting = [...added, ...waitingPodsOf(scenario, pods)];
  const moving = [...moved].map(({ source, pod }) => ({ ...source, pod }));
  const uncheckedStorage = uncheckedStorageRemarks(scenario, [...starting, ...moving]);
  const allRemarks = [
    controlPlaneRemarks(scenario),
    scenario.remarks,
    simulation.provisioner.remarks,
    terminatingClaimRemarks(scenario, result, pods),
    replacementPolicyRemarks(contents.objects, replacements.map(({ pod }) => pod)),
    defaultsRemarks(contents, {
      replacements: replacements.map(({ source }) => source),
      created: created.map(({ source }) => source),
      added,
    }),
    replacedInjectionRemarks(contents.pods, replaced.map(({ source }) => source), scenario.remarks),
    evictionPolicyRemarks(contents.objects, drained.map(({ pod }) => pod)),
    unstatedDiskRemarks(scenario, result, pods),
    sharedDiskRemarks(scenario, simulation, added),
    volumeDriverRemarks(contents, simulation, starting, moving),
    attachedDiskRemarks(contents, simulation, [...starting, ...moving]),
    uncheckedStorage,
    remarkOn(
      "unknown",
      "rollout-may-stick",
      result.stuckRollouts ?? [],
    ),
    result.neighbours === undefined ? [] : neighbourRemarks(result.neighbours),
    counts.unfit > 0 && scenario.added.size > 0 ? temporaryUseRemarks(scenario) : [],
    counts.unfit > 0 && scenario.applied.size > 0 ? unblockedPodRemarks(scenario, pods) : [],
  ].flat();
  const hasRefusedPod = pods.some(({ outcome, heldBy }) => outcome === "unfit" && heldBy === "admission");
  const remarks = withoutDeniers(allRemarks, hasRefusedPod);
  const isRefused = remarks.some(({ verdict }) => verdict === "does not fit");
  const isUnfit = isRefused || counts.unfit + counts.lost > 0;
  const overcounts = isUnfit && !isRefused ? overcountsIn(remarks, pods) : [];
  const mayBeSpurious = overcounts.length > 0 && explainsFailures(overcounts, pods, contents.nodes, simulation);
  const doubts = remarks.filter(({ verdict, doubtsRefusal, overcount }) =>
    (doubtsRefusal === true || doubtsRefusal && !isRefused) && (isUnfit || verdict === "unknown") ||
    mayBeSpurious && overcount && overcounts.includes(overcount)
  );
  const textsOf = (verdict: Remark["verdict"], except = doubts) =>
    remarks.flatMap((each) => each.verdict === verdict && !except.includes(each) ? sentenceOf(each) : []);
  // Nodes with a UID are from a real cluster, whose pods were left out of the dump.
  const isEmpty = pods.length + contents.finished.length === 0 && scenario.removedNodes.size > 0 &&
    contents.nodes.some(({ metadata }) => metadata?.uid !== undefined);
  const scheduled = pods.filter(({ outcome }) => outcome === "placed" || outcome === "moved");
  const preemptors = new Set(simulation.victims.map(({ by }) => by.source));
  const unread = [
    ...missingPodsOf(contents),
    ...unreadKindsOf(scenario, scheduled.map(({ source }) => source), preemptors),
    ...isEmpty ? ["The input has no pod, so it cannot show what the nodes hold."] : [],
  ];
  const isUnknown = counts.unchecked + unread.length + textsOf("unknown").length > 0;
  const unsized = withoutRequests(scenario, pods, fewestNodes !== null);
  const uncheckedAdmission = remarks.filter(({ code }) => uncheckedAdmissionCodes.has(code)).map(sentenceOf);
  const verdict = doubts.length > 0 ? "unknown" : isUnfit ? "does not fit" : isUnknown ? "unknown" : "fits";
  // The text never leaves out the first sentence. A search keeps that place for its number of nodes.
  const opening = verdict === "fits" && fewestNodes === null ? uncheckedStorage : doubts;
  // The summary begins with what limits or decides the verdict.
  const sentences = [
    ...opening.map(sentenceOf),
    ...textsOf("does not fit"),
    ...reasonsOf(scenario, counts),
    ...textsOf("unknown"),
    ...unread,
    ...orderTextsOf(result),
    ...summaryOf(scenario, pods, details),
    ...warningsOf(result),
    ...unsized.texts,
    ...textsOf("fits", opening),
  ];
  return {
    verdict,
    summary: sentences.join(" "),
    sentences,
    ...uncheckedAdmission.length > 0 && { uncheckedAdmission },
    remarks: [...remarks, ...unsized.remarks].map((each) => ({
      code: each.code,
      verdict: each.verdict,
      objects: objectsOf(each),
    })),
    ...details,
  };
}

/** Returns the overcounts that may matter. Fewer replicas do not help a workload of which not even one has a node. */
function overcountsIn(remarks: readonly Remark[], pods: readonly JudgedPod[]): Overcount[] {
  return remarks.flatMap(({ overcount }) => overcount ?? [])
    .filter((each) => each.keepsOnePod ? takesRoom(each, pods) : each.workloads.length > 0);
}

/** Returns whether a pod that may not exist has a node. */
function takesRoom({ workloads, keepsOnePod }: Overcount, pods: readonly JudgedPod[]): boolean {
  const names = new Set(workloads.map(nameOf));
  return pods.some(({ source, node }) =>
    node !== null && (keepsOnePod || source.isNew) && names.has(ownerText(source.owner))
  );
}

/**
 * Returns whether each pod without a node belongs to one of the workloads, or may lack the quota or the room that they
 * take. If they take room, every preempted pod is excused, whoever has preempted it, because the preemptor may have
 * lacked only that room.
 */
function explainsFailures(
  overcounts: readonly Overcount[],
  pods: readonly JudgedPod[],
  nodes: readonly Node[],
  simulation: Simulation,
): boolean {
  const workloads = overcounts.flatMap((each) => each.workloads);
  const names = new Set(workloads.map(nameOf));
  const namespaces = new Set(workloads.map(namespaceOf));
  const isRoomTaken = overcounts.some((each) => takesRoom(each, pods));
  const sizes = isRoomTaken ? nodes.map(resourcesOf) : [];
  function isExplained({ source: { owner }, pod, heldBy }: JudgedPod): boolean {
    if (names.has(ownerText(owner))) return true;
    if (heldBy === "admission") return namespaces.has(owner.namespace);
    const requests = requestsOf(pod);
    return sizes.some((size) => !exceeds(requests, size));
  }
  const preempted = new Set(
    simulation.victims.filter(({ node }) => isRoomTaken && simulation.nodes.has(node)).map(({ victim }) =>
      victim.source
    ),
  );
  return pods.filter(({ source }) => !preempted.has(source))
    .every((each) => each.outcome === "unfit" ? isExplained(each) : each.outcome !== "lost");
}

/** The disk is left out, because a node may not state it. */
function exceeds(requests: ResourceAmounts, size: ResourceAmounts): boolean {
  return Object.entries(requests).some(([name, amount]) => name !== "ephemeral-storage" && amount > (size[name] ?? 0));
}

function controlPlaneRemarks({ contents, removedNodes }: CapacityScenario): Remark[] {
  const remark = judgeControlPlane(contents, removedNodes, "removed");
  if (remark === null) return [];
  if (remark.verdict === "fits") return [remark];
  return [remark, { code: "control-plane-assumed", verdict: remark.verdict, about: [] }];
}

/**
 * The model does not make a deleted claim again, as a StatefulSet does, so it cannot tell whether such a pod returns.
 * The claims of a stuck rollout are named too, because the advice to remove an old pod first would delete their data.
 */
function terminatingClaimRemarks(
  { contents }: CapacityScenario,
  { stuckRollouts = [] }: Result,
  pods: readonly JudgedPod[],
): Remark[] {
  const waiting = pods.filter(({ outcome, source }) => outcome === "unfit" && source.owner.kind === "StatefulSet");
  const needed = new Set(waiting.flatMap(({ source }) => claimKeysOf(source.pod)));
  const stuck = new Set(stuckRollouts);
  const ofStuck = [...contents.pods, ...contents.replaced].filter(({ owner }) => stuck.has(ownerText(owner)));
  const used = needed.union(new Set(ofStuck.flatMap(({ pod }) => claimKeysOf(pod))));
  const claims = ofKind(contents.objects, "PersistentVolumeClaim")
    .filter((each) => each.metadata?.deletionTimestamp !== undefined && used.has(keyOf(each)));
  const doubtsRefusal = claims.some((each) => needed.has(keyOf(each)));
  return remarkOn("unknown", "claim-made-again", claims.map(nameOf)).map((each) => ({ ...each, doubtsRefusal }));
}

/** Every real node has a disk, so generated or hand-written nodes that state none say nothing about it. */
function unstatedDiskRemarks(
  { contents }: CapacityScenario,
  { simulation, candidates }: Result,
  pods: readonly JudgedPod[],
): Remark[] {
  const sizes = (candidates ?? [...simulation.nodes.values()]).map(resourcesOf);
  if ([...contents.nodes.map(resourcesOf), ...sizes].some((size) => size["ephemeral-storage"])) return [];
  const unfit = pods.filter(({ outcome }) => outcome === "unfit");
  const needing = unfit.filter(({ pod }) => requestsOf(pod)["ephemeral-storage"]);
  if (needing.length === 0) return [];
  // A search can add nodes, and hooks run one at a time.
  const together = candidates === undefined ? unfit.filter(({ source }) => source.hook === undefined) : [];
  const failsAnyway = exceeds(sumOf(together.map(({ pod }) => requestsOf(pod))), sumOf(sizes)) ||
    unfit.some(({ pod, heldBy }) => heldBy === "admission" || sizes.every((size) => exceeds(requestsOf(pod), size)));
  return remarkOn("unknown", "disk-not-stated", needing.map(({ source }) => ownerText(source.owner)))
    .map((each) => ({ ...each, doubtsRefusal: !failsAnyway }));
}

/** Names the placed pods that request nothing, because the scheduler gives them a node however full it is. */
function withoutRequests(
  { added }: CapacityScenario,
  pods: readonly JudgedPod[],
  areAllPlaced: boolean,
): { texts: string[]; remarks: Remark[] } {
  const judged = pods.filter(({ source, outcome, node }) =>
    node !== null && (areAllPlaced || outcome !== "unchanged" || added.has(source))
  );
  // A pod that asks for a GPU needs room, whereas a little disk space hardly limits it.
  const limiting = ({ pods: _pods, "ephemeral-storage": _disk, ...others }: ResourceAmounts) => Object.values(others);
  const bare = judged.filter(({ pod }) => limiting(requestsOf(pod)).every((amount) => amount === 0));
  if (bare.length === 0) return { texts: [], remarks: [] };
  const workloads = new Set(bare.map(({ source }) => ownerText(source.owner)));
  const verb = bare.length === 1 ? "requests" : "request";
  const remarks = remarkOn("fits", "no-requests", workloads);
  const count = `${bare.length} of ${counted(judged.length, "placed pod")} ${verb} no CPU and no memory.`;
  return { texts: [count, ...remarks.map(sentenceOf)], remarks };
}

function orderTextsOf({ orders }: Result): string[] {
  if (orders === undefined || orders.failed === 0 || orders.failed === orders.tried) return [];
  return [
    `The answer depends on the order in which the pods arrive: in ${orders.failed} of ${orders.tried} orders, ` +
    "a pod finds no node.",
  ];
}

function workloadResultsOf(
  { contents }: CapacityScenario,
  { nodeBefore }: Result,
  pods: readonly JudgedPod[],
): WorkloadResult[] {
  const before = Map.groupBy(
    [...contents.pods, ...contents.replaced].filter((pod) => nodeBefore(pod) !== null),
    ({ owner }) => owner,
  );
  const results = [...Map.groupBy(pods, ({ source }) => source.owner)].map(([owner, own]) => {
    const { object: _object, ...identity } = owner;
    // A StatefulSet's later pods only wait for the first, whose reason is the one to show.
    const [first] = own.filter(({ reason }) => reason !== null)
      .sort((a, b) => keyOf(a.source.pod).localeCompare(keyOf(b.source.pod), "en", { numeric: true }));
    return {
      ...identity,
      before: before.get(owner)?.length ?? 0,
      after: own.filter(({ node }) => node !== null).length,
      pods: countOutcomes(own),
      reason: first?.reason ?? null,
    };
  });
  return results.sort((a, b) => `${a.namespace}/${a.name}` < `${b.namespace}/${b.name}` ? -1 : 1);
}

function nodeResultsOf({ contents }: CapacityScenario, { simulation, nodeBefore, poolsByNode }: Result): NodeResult[] {
  const before = Map.groupBy([...contents.pods, ...contents.replaced], nodeBefore);
  const after = Map.groupBy(simulation.pods, ({ node, hasFinished }) => hasFinished ? null : node);
  const { compare } = new Intl.Collator("en", { numeric: true });
  return [...simulation.nodes].sort(([a], [b]) => compare(a, b)).map(([name, node]) => ({
    name,
    pool: poolsByNode?.get(name) ?? poolOf(node),
    zone: zoneOf(node),
    allocatable: resourcesOf(node),
    requested: sumOf(after.get(name)?.map(({ pod }) => requestsOf(pod)) ?? []),
    requestedBefore: sumOf(before.get(name)?.map(({ pod }) => requestsOf(pod)) ?? []),
  }));
}

function poolResultsOf(given: readonly Node[], nodes: readonly NodeResult[], { boundsByPool }: Result): PoolResult[] {
  const after = Map.groupBy(nodes, ({ pool }) => pool);
  return [...Map.groupBy(given, poolOf)].sort(([a], [b]) => a < b ? -1 : 1).map(([name, before]) => {
    const own = after.get(name) ?? [];
    const zones = [...new Set(before.map(zoneOf))].sort();
    return {
      name,
      nodesBefore: before.length,
      nodes: own.length,
      nodesByZone: Object.fromEntries(zones.map((zone) => [zone, own.filter((each) => each.zone === zone).length])),
      allocatable: sumOf(own.map(({ allocatable }) => allocatable)),
      requested: sumOf(own.map(({ requested }) => requested)),
      lowerBound: boundsByPool?.get(name) ?? null,
    };
  });
}

/** Says which pods keep the verdict from being `fits`. */
function reasonsOf({ hasQuestion }: CapacityScenario, { unfit, lost, unchecked }: OutcomeCounts): string[] {
  return [
    hasQuestion && unfit > 0 && `${counted(unfit, "pod")} ${unfit === 1 ? "does" : "do"} not fit.`,
    lost > 0 && `${counted(lost, "pod")} without a controller ${lost === 1 ? "is" : "are"} lost.`,
    unchecked > 0 && `${counted(unchecked, "pod")} without a node could not be checked.`,
  ].filter((each) => each !== false);
}

/** Says what was done and what came of it. */
function summaryOf(
  { added, removedNodes, hasQuestion }: CapacityScenario,
  pods: readonly JudgedPod[],
  { pods: counts, fewestNodes, preemptions, nodes }: Omit<
    CapacityAnswer,
    "verdict" | "summary" | "sentences" | "remarks"
  >,
): string[] {
  const outOf = (some: readonly JudgedPod[]) => `${some.filter(({ node }) => node !== null).length} of ${some.length}`;
  const evicted = pods.filter(({ isEvicted }) => isEvicted);
  const waited = pods.filter(({ source, outcome }) => source.from === null && outcome !== "gone");
  const isScenario = fewestNodes === null;
  const isHopeless = fewestNodes?.nodes === 0 && pods.length > 0;
  const sentences = [
    !hasQuestion && `${counts.unchanged} pods stay where they are, on ${counted(nodes.length, "node")}.`,
    !hasQuestion && (waited.length === 0 ? "No pod is pending." : `${outOf(waited)} pending pods get a node.`),
    isHopeless && "Placed anew, no pod gets a node, however many nodes there are.",
    fewestNodes !== null && !isHopeless &&
    `Placed anew, ${outOf(pods)} pods have a node on ${counted(fewestNodes.nodes, "node")}. The input has ${
        counted(fewestNodes.nodesBefore, "node")
      }, ` +
      `and the lower bound by arithmetic is ${fewestNodes.lowerBound.nodes}.`,
    isScenario && added.size > 0 && `${outOf(pods.filter(({ source }) => added.has(source)))} added pods get a node.`,
    isScenario && hasQuestion && added.size + removedNodes.size === 0 &&
    "The manifests neither increase the number of pods nor move any.",
    isScenario && (added.size > 0 || preemptions.length > 0) && preemptedText(preemptions.length),
    isScenario && removedNodes.size > 0 && `${nodes.length} of ${nodes.length + removedNodes.size} nodes are left.`,
    isScenario && (removedNodes.size > 0 || evicted.length > 0) && `${outOf(evicted)} evicted pods get another node.`,
    counts.pending > 0 && `Pods that were pending before, and still are: ${counts.pending}.`,
  ];
  return sentences.filter((each) => each !== false);
}

function preemptedText(count: number): string {
  return count === 0 ? "No pod is preempted." : `${counted(count, "pod")} ${count === 1 ? "is" : "are"} preempted.`;
}

/** Says what may keep evicted pods from the nodes that the scheduler has given them. */
function warningsOf({ waitingForDeletion = [] }: Result): string[] {
  const workloads = waitingForDeletion.map(({ owner }) => ownerText(owner));
  return workloads.length === 0 ? [] : [
    "That holds once the Node objects are deleted. While they are only unreachable, as in an outage, a required " +
    `spread still counts them, and evicted pods stay Pending: ${workloads.length} (${namesText(workloads)}).`,
  ];
}

function namesText(names: readonly string[]): string {
  const [first, ...others] = [...new Set(names)].sort();
  return others.length === 0 ? `${first}` : `${first} and ${others.length} more`;
}
