/** Derives the answer to a question from the state in which a simulation has ended. */
import type { Node } from "../../api/gen/types.ts";
import { keyOf } from "../../client/cache.ts";
import { missingPodsOf } from "../input/mod.ts";
import { exceeds, requestsOf, resourcesOf, sumOf } from "../model/amounts.ts";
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
import { unreadKindsOf } from "../model/installation/unread_kinds.ts";
import { uncheckedAdmissionCodes } from "../model/installation/unmodelled_admission.ts";
import { budgetResultsOf } from "../model/placement/budgets.ts";
import type { CapacityScenario } from "../model/placement/scenario.ts";
import type { Simulation } from "../model/placement/simulation.ts";
import { losesData, objectsOf, type Overcount, type Remark, remarkOn } from "../model/remark.ts";
import { poolOf, zoneOf } from "../objects/nodes.ts";
import { nameOf, namespaceOf } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { counted } from "../report/text.ts";
import { type JudgedPod, judgedPodsOf, outcomeOf, type Result } from "./outcomes.ts";
import { sentenceOf } from "./report/sentences.ts";
import { limitsFit, remarksOnResult } from "./result_remarks.ts";

function countOutcomes(pods: readonly JudgedPod[]): OutcomeCounts {
  // The cast is safe, because every outcome is mapped.
  const counts = Object.fromEntries(outcomes.map((outcome) => [outcome, 0])) as Record<PodOutcome, number>;
  for (const { outcome } of pods) counts[outcome]++;
  return counts;
}

export function answerOf(scenario: CapacityScenario, result: Result): CapacityAnswer {
  const { contents } = scenario;
  const { simulation, nodeBefore, fewestNodes = null } = result;
  const pods = judgedPodsOf(result);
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
  const remarks = remarksOnResult(scenario, result, pods);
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
  const lostData = remarks.filter(losesData).map(sentenceOf);
  const verdict = doubts.length > 0 ? "unknown" : isUnfit ? "does not fit" : isUnknown ? "unknown" : "fits";
  // The text never leaves out the first sentence. A search keeps that place for its number of nodes.
  const opening = verdict === "fits" && fewestNodes === null ? remarks.filter(limitsFit) : doubts;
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
    ...lostData.length > 0 && { lostData },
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
