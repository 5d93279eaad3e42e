import type { PodInfo } from "./node_info.ts";
import { type Placement, rejectedPlacement, undoPlacement } from "./placement.ts";
import type { PostFilterResult } from "./plugin.ts";
import type { Snapshot } from "./snapshot.ts";

export const gangPluginName = "GangScheduling";

/** Returns how many more pods of the gang need a node before any can be bound. */
export function missingGangPodCount({ listers, groups }: Snapshot, { group }: PodInfo): number {
  return group === null ? 0 : Math.max(0, (listers.quorumOf(group) ?? 0) - groups.placed(group));
}

/**
 * Places at least `needed` of a gang's pods, or none. It is synchronous, so two gangs can never deadlock holding half
 * of the resources each. It preempts only if enough members would then fit.
 */
export function placeGang(
  snapshot: Snapshot,
  pods: readonly PodInfo[],
  needed: number,
  place: (pod: PodInfo) => Placement,
): Placement[] {
  // Remove each member's nomination as it is placed, so that it is not counted twice.
  const savedNominations = pods.flatMap(({ uid }) => snapshot.nominations.of(uid) ?? []);
  const restore = () => savedNominations.forEach((each) => snapshot.nominations.set(each));
  const placeNext = (pod: PodInfo) => {
    const placement = place(pod);
    if (placement.decision.ok || preemptionOf(placement) !== null) snapshot.nominations.delete(pod.uid);
    return placement;
  };
  const plain = pods.map(placeNext);
  restore();
  if (plain.filter(({ decision }) => decision.ok).length >= needed) {
    // The remaining pods chose their victims independently from the same state, so retry them one at a time.
    return plain.map((each) =>
      preemptionOf(each) === null ? each : withPostFilterResult(each, { kind: "again", message: "" })
    );
  }
  for (const placement of plain) undoPlacement(snapshot, placement);
  const isWaiting = savedNominations.some(({ victims }) => victims.some((uid) => snapshot.pod(uid) !== undefined));
  const withPreemption = isWaiting || !plain.some(preemptionOf) ? [] : simulatePreemption(snapshot, pods, placeNext);
  restore();
  if (withPreemption.filter(preemptionOf).length >= needed) return withPreemption;
  return plain.map((each) => {
    const message = isWaiting ? waitingMessage : "pod group is unschedulable";
    if (!each.decision.ok && each.decision.remedy?.kind === "deallocate") return each;
    return withPostFilterResult(each.decision.ok ? rejectedPlacement(each, gangPluginName, message) : each, {
      kind: isWaiting ? "wait" : "none",
      message,
    });
  });
}

const waitingMessage = "pod group is waiting for preemption to complete";

/** Dry-runs placing each member after evicting earlier members' victims. Members without victims are nominated too. */
function simulatePreemption(
  snapshot: Snapshot,
  pods: readonly PodInfo[],
  place: (pod: PodInfo) => Placement,
): Placement[] {
  const undo: (() => void)[] = [];
  const placements = pods.map((pod) => {
    const placement = place(pod);
    const { decision } = placement;
    if (decision.ok) {
      undo.push(() => undoPlacement(snapshot, placement));
      return withPostFilterResult(rejectedPlacement(placement, gangPluginName, waitingMessage), {
        kind: "preempt",
        node: decision.node,
        victims: [],
      });
    }
    const remedy = preemptionOf(placement);
    if (remedy === null) return placement;
    for (const victim of remedy.victims) {
      const assumed = snapshot.placement(victim.uid)?.assumed;
      if (snapshot.removePod(victim.uid) === undefined) continue;
      undo.push(() => assumed ? snapshot.assume(victim, remedy.node) : snapshot.setPod(victim, remedy.node));
    }
    snapshot.assume(pod, remedy.node);
    undo.push(() => snapshot.forget(pod.uid));
    return placement;
  });
  for (const step of undo.reverse()) step();
  return placements;
}

function preemptionOf({ decision }: Placement): PostFilterResult & { kind: "preempt" } | null {
  return !decision.ok && decision.remedy?.kind === "preempt" ? decision.remedy : null;
}

function withPostFilterResult(placement: Placement, remedy: PostFilterResult): Placement {
  return placement.decision.ok ? placement : { ...placement, decision: { ...placement.decision, remedy } };
}
