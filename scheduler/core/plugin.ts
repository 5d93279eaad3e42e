import type { Pod } from "../../api/gen/types.ts";
import type { Prng } from "../../base/prng.ts";
import type { Claim } from "./devices/inventory.ts";
import type { Evaluation } from "./evaluation.ts";
import type { ClusterEvent } from "./events.ts";
import type { NodeInfo, PodInfo } from "./node_info.ts";
import type { Snapshot } from "./snapshot.ts";

export const maxNodeScore = 100;

/** A plugin's extension points (KEP-624), which are synchronous and do no I/O. `plugins/mod.ts` lists the plugins. */
export interface Plugin {
  /** The upstream plugin name, shown in Events, metrics and decisions. */
  readonly name: string;
  /** Returns why the pod must not enter the active queue, or null if it may. */
  preEnqueue?(pod: Readonly<Pod>, cluster: Snapshot): string | null;
  /** Returns a rank; higher ranks are tried first. Null falls back to the pod's priority, as in PrioritySort. */
  queueSort?(pod: PodInfo): number | null;
  /** Evaluates the pod before any node is looked at. Null means that all nodes are candidates. */
  preFilter?(pod: PodInfo, snapshot: Snapshot): PreFilterResult | null;
  readonly filter?: Filter | ClusterFilter;
  /** Looks for a way to fit an unschedulable pod, such as preemption. Null defers to the next plugin. */
  postFilter?(attempt: FailedAttempt): PostFilterResult | null;
  readonly score?: Score | ClusterScore;
  /** Reserves resources for the pod on its node and returns a release function, or a failure message. */
  reserve?(pod: PodInfo, node: NodeInfo, cluster: Snapshot): ReleaseReservation | string | null;
  /** The queueing hint (KEP-4247): whether `event` may help a pod that this plugin rejected. Defaults to true. */
  hint?(pod: PodInfo, event: ClusterEvent): boolean;
}

/** Releases a reservation, because the API reflects it or because the bind was abandoned. */
export type ReleaseReservation = (wasBound: boolean) => void;

/** The candidate nodes, or the reason why there are none. */
export type PreFilterResult = { readonly nodes: ReadonlySet<string> } | { readonly reason: string };

export interface Filter {
  /** Returns why the pod cannot run on the node, or an empty list if it can. */
  reject(pod: PodInfo, node: NodeInfo): readonly string[];
  /** If this returns false, the filter is skipped for the pod. */
  applies?(pod: PodInfo): boolean;
  /** Set if the rejection message is the same for every node, so that it is built only once. */
  readonly sameWords?: true;
  /** Whether removing pods from a rejected node could help (upstream's Unschedulable). If absent, it never does. */
  preemptible?(pod: PodInfo, node: NodeInfo, reasons: () => readonly string[]): boolean;
  /**
   * How results can be precomputed. If absent, the filter runs for every pod and node. `signature` means that the
   * result depends only on {@linkcode PodInfo.signature} and the node's name, labels, taints and `unschedulable`; such
   * filters share one cached column, refreshed on change. A {@linkcode CompiledFilter} runs in the kernel in asm/.
   */
  readonly compiles?: "signature" | CompiledFilter;
}

/** Why a pod cannot run on the node; empty when it can. */
export interface NodeCheck {
  (node: NodeInfo): readonly string[];
  /** If set, the check need not run on other nodes, because it would reject none that the other filters accept. */
  readonly onlyOn?: Iterable<NodeInfo>;
}
export const noReasons: readonly string[] = [];

/** Restricts a check to the listed nodes, unless one of the lists is null. */
export function onlyOn(lists: readonly (readonly NodeInfo[] | null)[], check: NodeCheck): NodeCheck {
  return lists.includes(null) ? check : Object.assign(check, { onlyOn: lists.flatMap((nodes) => nodes ?? []) });
}

/** A filter that needs cluster-wide state. It combines PreFilter and Filter, with their shared state in a closure. */
export interface ClusterFilter extends Pick<Filter, "sameWords" | "preemptible"> {
  /**
   * Returns the per-node check, or null if the filter does not apply. Preemption reruns the check after removing pods,
   * so it must read the live topology counts.
   */
  prepare(pod: PodInfo, cluster: Snapshot): NodeCheck | null;
}

/** The filters that rejected a pod, as a PostFilter plug-in may query them. `FilterRunner` documents the methods. */
export interface PodFilters {
  readonly snapshot: Snapshot;
  readonly pod: PodInfo;
  code(node: NodeInfo): number;
  texts(code: number, node: NodeInfo): readonly string[];
  isPreemptible(code: number, node: NodeInfo): boolean;
  /** Returns the name of the plugin that rejects nodes with this code. */
  pluginOf(code: number): string | undefined;
  dependsOnlyOnSums(code: number, node: NodeInfo): boolean;
}

export interface FailedAttempt {
  readonly filterRunner: PodFilters;
  readonly evaluation: Evaluation;
  readonly random: Prng;
}

export type PostFilterResult =
  | { readonly kind: "preempt"; readonly node: string; readonly victims: readonly PodInfo[] }
  /** Deallocate a claim whose devices restrict the pod to nodes where it does not fit. */
  | { readonly kind: "deallocate"; readonly claim: Claim; readonly message: string }
  /** With `wait` the pod keeps its nomination. With `again` it is retried immediately. */
  | {
    readonly kind: "wait" | "again" | "none";
    readonly message: string;
    /** Further plugins whose events may help, such as those that reject a node even without its possible victims. */
    readonly obstacles?: readonly string[];
  };

/** The reason in a victim's DisruptionTarget condition. */
export const preemptionReason = "PreemptionByScheduler";

/** The one filter that the asm/ kernel evaluates itself, and how to decode its result. */
export interface CompiledFilter {
  /** The reference implementation of the kernel's filter: 0 if the pod fits, otherwise flags from 1 << 8 upward. */
  bits(pod: PodInfo, node: NodeInfo): number;
  /** Converts the flags to messages. Returns null if they depend on the node. */
  words(bits: number, pod: PodInfo): readonly string[] | null;
}

export interface Score {
  readonly weight: number;
  /** The raw score of a feasible node. */
  raw(pod: PodInfo, node: NodeInfo): number;
  /** How raw scores map to 0-100: unchanged, scaled by the highest raw score, or scaled and inverted. */
  readonly normalize: "none" | "most" | "least";
  applies?(pod: PodInfo): boolean;
  /**
   * How scores can be precomputed. If absent, the plugin runs for every pod and feasible node. `taints` and `affinity`
   * are cached kernel columns, with the same inputs as `signature` filters. The kernel computes `fit` and `balance`.
   */
  readonly compiles?: CompiledScore;
  /** The strategy by which the kernel computes `fit`, if it is not the default. */
  readonly strategy?: CompiledStrategy;
  /** Whether `balance` is that of the node with the pod, rather than the change that the pod causes. */
  readonly isAbsolute?: true;
}

/** A resource that a scoring strategy weighs. */
export interface ScoredResource {
  readonly weight: number;
  allocatable(node: NodeInfo): number;
  used(node: NodeInfo): number;
  /** Returns the pod's request, or -1 if the resource does not count for this pod. */
  wanted(pod: PodInfo): number;
}

/** A scoring strategy as data. `KernelStrategy` of asm/ explains the fields. */
export interface CompiledStrategy {
  readonly resources: readonly ScoredResource[];
  readonly percentage: "used" | "free";
  readonly scores: readonly (number | null)[];
  readonly isRounded: boolean;
}

/** Scores each of the feasible nodes from 0 to 100. @param indexes those of `nodes`, which are faster to read */
export type ScoreNodes = (nodes: readonly NodeInfo[], indexes: Int32Array) => ArrayLike<number>;

/** A score that needs cluster-wide state. It combines PreScore, Score and NormalizeScore. */
export interface ClusterScore {
  readonly weight: number;
  /** Returns the scoring function, or null if the plugin does not apply to the pod. */
  prepare(pod: PodInfo, cluster: Snapshot): ScoreNodes | null;
}

export type CompiledScore = "taints" | "affinity" | "fit" | "balance";

/** Upstream's DefaultNormalizeScore, for one score. @param most the largest raw score among the feasible nodes */
export function normalizeScore(raw: number, most: number, mode: Score["normalize"]): number {
  if (mode === "none") return raw;
  const share = most === 0 ? 0 : Math.floor((maxNodeScore * raw) / most);
  return mode === "most" ? share : maxNodeScore - share;
}

export function minMax(values: ArrayLike<number>): { least: number; most: number } {
  let minValue = values[0] ?? 0;
  let maxValue = minValue;
  for (let i = 1; i < values.length; i++) {
    const value = values[i] ?? 0;
    if (value < minValue) minValue = value;
    if (value > maxValue) maxValue = value;
  }
  return { least: minValue, most: maxValue };
}
