/** Derives the answer to a question from the state in which a simulation has ended. */
import type { Node } from "../../api/gen/types.ts";
import { keyOf } from "../../client/cache.ts";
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
import { unreadKindsOf } from "../model/installation/unread_kinds.ts";
import { uncheckedAdmissionCodes } from "../model/installation/unmodelled_admission.ts";
import { budgetResultsOf } from "../model/placement/budgets.ts";
import type { CapacityScenario } from "../model/placement/scenario.ts";
import { losesData, objectsOf, type Remark, remarkAbout, remarkOn } from "../model/remark.ts";
import { poolOf, zoneOf } from "../objects/nodes.ts";
import { ownerText } from "../objects/owners.ts";
import { openDoubts } from "../report/doubts.ts";
import { counted } from "../report/text.ts";
import { type JudgedPod, judgedPodsOf, outcomeOf, type Result } from "./outcomes.ts";
import { sentencesOf } from "./report/sentences.ts";
import { remarksOnResult } from "./result_remarks.ts";

function countOutcomes(pods: readonly JudgedPod[]): OutcomeCounts {
  // The cast is safe, because every outcome is mapped.
  const counts = Object.fromEntries(outcomes.map((outcome) => [outcome, 0])) as Record<PodOutcome, number>;
  for (const { outcome } of pods) counts[outcome]++;
  return counts;
}

/** @param accepted the codes of `--accept` */
export function answerOf(scenario: CapacityScenario, result: Result, accepted: readonly string[] = []): CapacityAnswer {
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
  const remarks = [...remarksOnResult(scenario, result, pods), ...remarksOnPods(scenario, result, pods)];
  const refusals = remarks.filter(({ verdict }) => verdict === "does not fit");
  const others = remarks.filter((each) => !refusals.includes(each));
  const open = openDoubts(others, accepted);
  const isUnfit = refusals.length + counts.unfit + counts.lost > 0;
  // A failure is not certain either if it may be that of other objects than the cluster would have.
  const doubting = (isUnfit ? others : open).filter(({ code, doubtsRefusal }) =>
    !accepted.includes(code) && (doubtsRefusal === true || doubtsRefusal && refusals.length === 0)
  );
  const verdict = doubting.length > 0 ? "unknown" : isUnfit ? "does not fit" : open.length > 0 ? "unknown" : "fits";
  const textsOf = (some: readonly Remark[], ...except: readonly Remark[]) =>
    some.filter((each) => !except.includes(each)).flatMap(sentencesOf);
  const uncheckedAdmission = textsOf(remarks.filter(({ code }) => uncheckedAdmissionCodes.has(code)));
  const lostData = textsOf(remarks.filter(losesData));
  // The summary begins with what decides the verdict.
  const sentences = [
    ...textsOf([...doubting, ...refusals]),
    ...reasonsOf(scenario, counts),
    ...textsOf(open, ...doubting),
    ...summaryOf(scenario, pods, details),
    ...textsOf(others, ...open, ...doubting),
  ];
  return {
    verdict,
    summary: sentences.join(" "),
    sentences,
    ...uncheckedAdmission.length > 0 && { uncheckedAdmission },
    ...lostData.length > 0 && { lostData },
    remarks: remarks.map((each) => ({
      code: each.code,
      verdict: each.verdict === "unknown" && accepted.includes(each.code) ? "fits" : each.verdict,
      objects: objectsOf(each),
    })),
    ...details,
  };
}

/** A survey has findings of its own for these, so they are not among the remarks on a result. */
function remarksOnPods(scenario: CapacityScenario, result: Result, pods: readonly JudgedPod[]): Remark[] {
  const { contents, added, removedNodes, hasQuestion } = scenario;
  const { simulation, orders, waitingForDeletion = [], fewestNodes } = result;
  const ownersOf = (some: readonly ClusterPod[]) => new Set(some.map(({ owner }) => ownerText(owner)));
  const sourcesOf = (some: readonly JudgedPod[]) => some.map(({ source }) => source);
  // Nodes with a UID are from a real cluster, whose pods were left out of the dump.
  const isEmpty = pods.length + contents.finished.length === 0 && removedNodes.size > 0 &&
    contents.nodes.some(({ metadata }) => metadata?.uid !== undefined);
  const scheduled = sourcesOf(pods.filter(({ outcome }) => outcome === "placed" || outcome === "moved"));
  const onPods = [
    ...missingPodsOf(contents),
    ...isEmpty ? ["The input has no pod, so it cannot show what the nodes hold."] : [],
  ];
  const onKinds = [
    ...unreadKindsOf(scenario, scheduled, new Set(simulation.victims.map(({ by }) => by.source))),
    // Such a gap stands for several kinds, of which some can refuse any new pod.
    ...hasQuestion && scheduled.length > 0 ? contents.gaps.flatMap(({ resource, text }) => resource ? [] : text) : [],
  ];
  const unchecked = sourcesOf(pods.filter(({ outcome }) => outcome === "unchecked"));
  const placed = pods.filter(({ source, outcome, node }) =>
    node !== null && (fewestNodes !== undefined || outcome !== "unchanged" || added.has(source))
  );
  // A pod that asks for a GPU needs room, whereas a little disk space hardly limits it.
  const limiting = ({ pods: _pods, "ephemeral-storage": _disk, ...others }: ResourceAmounts) => Object.values(others);
  const bare = sourcesOf(placed.filter(({ pod }) => limiting(requestsOf(pod)).every((amount) => amount === 0)));
  return [
    ...remarkOn("pods-unchecked", ownersOf(unchecked), { count: unchecked.length }),
    ...onPods.length > 0 ? [remarkAbout("dump-lacks-pods", [], { sentences: onPods })] : [],
    ...onKinds.length > 0 ? [remarkAbout("dump-incomplete", [], { sentences: onKinds })] : [],
    ...orders && orders.failed > 0 && orders.failed < orders.tried ? [remarkAbout("order-matters", [], orders)] : [],
    ...remarkOn("spread-counts-lost-nodes", ownersOf(waitingForDeletion)),
    ...remarkOn("no-requests", ownersOf(bare), { count: bare.length, placed: placed.length }),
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
function reasonsOf({ hasQuestion }: CapacityScenario, { unfit, lost }: OutcomeCounts): string[] {
  return [
    hasQuestion && unfit > 0 && `${counted(unfit, "pod")} ${unfit === 1 ? "does" : "do"} not fit.`,
    lost > 0 && `${counted(lost, "pod")} without a controller ${lost === 1 ? "is" : "are"} lost.`,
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
