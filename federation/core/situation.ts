/** Defines the inputs of a placement, and decides which members must be evacuated and which can take new replicas. */
import type { Taint, Toleration } from "../../api/gen/types.ts";
import { findUntoleratedTaint, tolerates } from "../../api/pods.ts";
import { parseTime } from "../../api/time.ts";
import { applicationTolerationSeconds, failbackAfterSeconds, failoverMs } from "../limits.ts";
import type { Assignment, BindingSpec, Cluster, EvictionTask, PropagationSettings } from "../types.ts";
import type { ClaimUse, Mobility } from "./kinds.ts";
import { isHealthTaint, notReadyTaint, unreachableTaint } from "./names.ts";

export interface MemberView {
  readonly name: string;
  readonly cluster: Readonly<Cluster>;
  readonly isReady: boolean;
  /** How long the member has been unresponsive (see `Liveness`), excluding announced maintenance. */
  readonly silentMs: number;
  readonly readyMs: number;
  /** The number of additional replicas that fit on the member. */
  readonly room: number;
  /** The replica count at which the member reported healthy (0 for kinds without replicas); otherwise undefined. */
  readonly healthyAt: number | undefined;
  /** For how long the member has reported the template as unhealthy; undefined if it does not. */
  readonly unhealthyMs: number | undefined;
}

export interface PlacementContext {
  readonly settings: PropagationSettings;
  /** Undefined for an object without replicas. */
  readonly replicas: number | undefined;
  readonly mobility: Mobility;
  /** Undefined unless the template is a workload with claims. */
  readonly claims?: ClaimUse | undefined;
  /** Whether the template is itself a claim or a volume. */
  readonly isStorage?: boolean;
  /** Why the object cannot be divided among several members, if it cannot. */
  readonly indivisible?: string | undefined;
  readonly salt: number;
  /** The previous decision, including the `placement` and `replicas` that it was computed for. */
  readonly previous: Omit<BindingSpec, "resource">;
  /** Sorted by name. */
  readonly members: readonly MemberView[];
  readonly hasQuorum: boolean;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

/** Whether to evict replicas from a member with a problem, or leave them for at least `waitMs` (possibly Infinity). */
export type EvictionDecision =
  | { readonly evicts: EvictionTask["reason"]; readonly message: string }
  | { readonly stays: string; readonly message: string; readonly waitMs: number };

/** Every member that has the object, or is about to get it. */
export function assignedMembers(
  { clusters = [], gracefulEvictionTasks = [], retainedClusters = [] }: Assignment,
): string[] {
  const names = [...clusters.map(({ name }) => name), ...gracefulEvictionTasks.map(({ fromCluster }) => fromCluster)];
  return [...new Set([...names, ...retainedClusters])];
}

/** The replicas that a member is to run now: its share, or more while they are moving away. */
export function effectiveReplicas({ clusters, gracefulEvictionTasks }: Assignment, member: string): number {
  return Math.max(
    clusters?.find(({ name }) => name === member)?.replicas ?? 0,
    gracefulEvictionTasks?.find(({ fromCluster }) => fromCluster === member)?.replicas ?? 0,
  );
}

export function mayMove({ mobility, settings }: PlacementContext): boolean {
  return mobility === "free" || (mobility === "stateful" && settings.failover?.cluster?.moveStateful === true);
}

export function failsBack(situation: PlacementContext): boolean {
  const { cluster } = situation.settings.failover ?? {};
  return cluster !== undefined && cluster.failback !== false && mayMove(situation);
}

/** Returns how long the taints are tolerated: the shortest matching toleration, Infinity if unlimited, 0 if none. */
function toleratedMs(tolerations: readonly Toleration[], taints: readonly Taint[]): number {
  const matching = tolerations.filter((toleration) => taints.some((taint) => tolerates(toleration, taint)));
  return matching.length === 0
    ? 0
    : Math.min(...matching.map(({ tolerationSeconds = Infinity }) => tolerationSeconds * 1000));
}

function healthTaints(effect: string): Taint[] {
  return [notReadyTaint, unreachableTaint].map((key) => ({ key, effect }));
}

/** Decides whether to evict replicas from a member. Returns undefined if the member has no problem. */
export function evictionDecisionFor(member: MemberView, situation: PlacementContext): EvictionDecision | undefined {
  const verdict = problemOf(member, situation);
  if (verdict === undefined || ("stays" in verdict && verdict.waitMs === Infinity)) return verdict;
  const stay = (stays: string, why: string) => ({ stays, message: `${verdict.message}, ${why}`, waitMs: Infinity });
  if (situation.mobility === "fixed") return stay("NotMovable", "but objects of this kind never move");
  if (!mayMove(situation)) {
    return stay("Stateful", "but the workload has state and failover.cluster.moveStateful is not set");
  }
  return situation.hasQuorum ? verdict : stay("NoQuorum", "but nothing moves while most members are silent");
}

function problemOf(member: MemberView, { settings, now }: PlacementContext): EvictionDecision | undefined {
  const { failover, placement } = settings;
  const tolerations = placement?.clusterTolerations ?? [];
  const problems: EvictionDecision[] = [];
  const judge = (evicts: EvictionTask["reason"], problem: string, sinceMs: number, limitMs: number) => {
    const message = `${member.name} ${problem}`;
    problems.push(
      sinceMs >= limitMs ? { evicts, message } : { stays: "Tolerated", message, waitMs: limitMs - sinceMs },
    );
  };
  for (const taint of member.cluster.spec.taints?.filter(({ effect }) => effect === "NoExecute") ?? []) {
    const sinceMs = Math.max(0, now - (parseTime(taint.timeAdded ?? "") ?? now));
    const limitMs = toleratedMs(tolerations, [taint]);
    if (limitMs < Infinity) judge("TaintUntolerated", `has the taint ${taint.key}:NoExecute`, sinceMs, limitMs);
  }
  if (!member.isReady && failover?.cluster !== undefined) {
    const limitMs = Math.max(failoverMs, toleratedMs(tolerations, healthTaints("NoExecute")));
    judge("TaintUntolerated", "is not Ready", member.silentMs, limitMs);
  } else if (!member.isReady) {
    const message = `${member.name} is not Ready, but the policy does not ask for failover.cluster`;
    problems.push({ stays: "FailoverNotRequested", message, waitMs: Infinity });
  } else if (member.unhealthyMs !== undefined && failover?.application !== undefined) {
    const { tolerationSeconds = applicationTolerationSeconds } = failover.application.decisionConditions;
    judge("ApplicationFailure", "reports the workload as unhealthy", member.unhealthyMs, tolerationSeconds * 1000);
  }
  return problems.find((each) => "evicts" in each) ?? problems[0];
}

/** Returns why a member without replicas is ineligible for them regardless of its health, if it is. */
export function permanentRejection(member: MemberView, { settings, previous }: PlacementContext): string | undefined {
  const failedHere = ({ fromCluster, reason }: EvictionTask) =>
    fromCluster === member.name && reason === "ApplicationFailure";
  if (previous.gracefulEvictionTasks?.some(failedHere)) return "has just failed to run the workload";
  // Ignore the health taint, which lags behind the probes. `isReady` is checked instead.
  const taints = member.cluster.spec.taints?.filter((taint) => !isHealthTaint(taint));
  const tolerations = settings.placement?.clusterTolerations ?? [];
  // A NoExecute taint that is tolerated only temporarily would evict the replicas again.
  const taint = findUntoleratedTaint(taints, tolerations, ["NoSchedule"]) ??
    taints?.find((each) => each.effect === "NoExecute" && toleratedMs(tolerations, [each]) < Infinity);
  return taint && `has the taint ${taint.key}:${taint.effect}`;
}

/** Returns why a member without replicas is currently not healthy enough to receive them, if so. */
export function healthRejection(
  member: MemberView,
  { settings, previous, hasQuorum }: PlacementContext,
): string | undefined {
  const { cluster } = settings.failover ?? {};
  if (!member.isReady) {
    const isTolerated = toleratedMs(settings.placement?.clusterTolerations ?? [], healthTaints("NoSchedule")) > 0;
    // With failover, replicas that went there would be evicted at once.
    return isTolerated && cluster === undefined ? undefined : "is not Ready";
  }
  if (!previous.homeClusters?.includes(member.name)) return undefined;
  if (failbackWaitMs(member, settings) > 0) return "has not been Ready for long enough";
  return hasQuorum ? undefined : "is Ready, but most members are silent";
}

/** How much longer a member must stay Ready before replicas return to it. */
export function failbackWaitMs({ readyMs }: MemberView, { failover }: PropagationSettings): number {
  return (failover?.cluster?.failbackAfterSeconds ?? failbackAfterSeconds) * 1000 - readyMs;
}
