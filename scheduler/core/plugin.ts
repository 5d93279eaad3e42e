import type { Pod } from "../../api/gen/types.ts";
import type { Prng } from "../../base/prng.ts";
import type { Claim } from "./devices/inventory.ts";
import type { Evaluation } from "./evaluation.ts";
import type { ClusterEvent } from "./events.ts";
import type { NodeInfo, PodInfo } from "./node_info.ts";
import type { Snapshot } from "./snapshot.ts";

/** The best score of a plugin for a node. */
export const maxNodeScore = 100;

/**
 * One plugin: the points of the scheduling framework at which it takes part, and how. It takes part by being listed in
 * `plugins/mod.ts`. A core: synchronous, without effects.
 * @see KEP-624
 */
export interface Plugin {
  /** As upstream's: Events, metrics and decisions show it. */
  readonly name: string;
  /** Why the pod may not even wait for a node; null when it may. */
  preEnqueue?(pod: Readonly<Pod>, cluster: Snapshot): string | null;
  /** Pods with a higher number are tried first; null: its priority, as with upstream's PrioritySort. */
  queueSort?(pod: PodInfo): number | null;
  /** Evaluates the pod before any node is looked at. Null means that all nodes are candidates. */
  preFilter?(pod: PodInfo, snapshot: Snapshot): PreFilterResult | null;
  readonly filter?: Filter | ClusterFilter;
  /** Looks for a remedy for a pod that fits nowhere. Plugins are asked until one has one; null passes to the next. */
  postFilter?(attempt: FailedAttempt): PostFilterResult | null;
  readonly score?: Score | ClusterScore;
  /** Keeps what the pod needs on its node from the pods after it, or says why it cannot. `binding/` goes on from there. */
  reserve?(pod: PodInfo, node: NodeInfo, cluster: Snapshot): Release | string | null;
  /** Whether `event` may make `pod`, which this plugin rejected, fit: the queueing hint (KEP-4247). Absent: any may. */
  hint?(pod: PodInfo, event: ClusterEvent): boolean;
}

/** Ends a reservation: the API knows of it by now, or the pod does not come. */
export type Release = (wasBound: boolean) => void;

/** The only nodes that are looked at, or why none is. */
export type PreFilterResult = { readonly nodes: ReadonlySet<string> } | { readonly reason: string };

export interface Filter {
  /** Why the pod cannot run on the node; empty when this plugin lets it. */
  reject(pod: PodInfo, node: NodeInfo): readonly string[];
  /** False: the plugin has nothing to say about this pod, and is asked about no node. */
  applies?(pod: PodInfo): boolean;
  /** It says the same of every node that it rejects, so a failure on 5,000 nodes is put in words once. */
  readonly sameWords?: true;
  /** Whether removing pods from a rejected node could help (upstream's Unschedulable). If absent, it never does. */
  preemptible?(pod: PodInfo, node: NodeInfo, reasons: () => readonly string[]): boolean;
  /**
   * Absent: asked about each node, for each pod.
   * `signature`: the answer depends on no more than {@linkcode PodInfo.signature} and the node's name, labels, taints and
   * `unschedulable`. It is asked when one of them changes, and the answers of all such plugins are one column.
   * A {@linkcode CompiledFilter}: the kernel in asm/ works it out.
   */
  readonly compiles?: "signature" | CompiledFilter;
}

/** Why a pod cannot run on the node; empty when it can. */
export type Check = (node: NodeInfo) => readonly string[];
export const passes: readonly string[] = [];

/** A filter that looks beyond the node: PreFilter and Filter, with what lies between them in a closure. */
export interface ClusterFilter extends Pick<Filter, "sameWords" | "preemptible"> {
  /**
   * Null if the filter does not apply. The check runs again after preemption removes pods, so it must read the
   * topology counts, not copy them.
   */
  prepare(pod: PodInfo, cluster: Snapshot): Check | null;
}

/** The filters that rejected a pod, as a PostFilter plug-in may query them. `FilterRunner` documents the methods. */
export interface PodFilters {
  readonly snapshot: Snapshot;
  readonly pod: PodInfo;
  code(node: NodeInfo): number;
  texts(code: number, node: NodeInfo): readonly string[];
  isPreemptible(code: number, node: NodeInfo): boolean;
  dependsOnlyOnSums(code: number, node: NodeInfo): boolean;
}

export interface FailedAttempt {
  readonly filterRunner: PodFilters;
  readonly evaluation: Evaluation;
  readonly random: Prng;
}

export type PostFilterResult =
  | { readonly kind: "preempt"; readonly node: string; readonly victims: readonly PodInfo[] }
  /** A claim gives up devices that tie the pod to nodes where it does not fit. */
  | { readonly kind: "deallocate"; readonly claim: Claim; readonly message: string }
  /** `wait`: the pod keeps its nomination. `again`: it is tried once more at once. */
  | { readonly kind: "wait" | "again" | "none"; readonly message: string };

/** The reason in a victim's condition DisruptionTarget. */
export const preemptionReason = "PreemptionByScheduler";

/** The one filter that the kernel works out by itself, and how to read what it says. */
export interface CompiledFilter {
  /** The kernel's answer: 0 when the pod fits, else bits from 1 << 8 on. What the kernel is compared with. */
  bits(pod: PodInfo, node: NodeInfo): number;
  /** The bits in words; null when only the node itself can tell. */
  words(bits: number, pod: PodInfo): readonly string[] | null;
}

export interface Score {
  readonly weight: number;
  /** The raw score of a feasible node. */
  raw(pod: PodInfo, node: NodeInfo): number;
  /** How raw scores become 0 to 100: as they are, or relative to the best raw score, or that reversed. */
  readonly normalize: "none" | "most" | "least";
  /** False: the plugin has nothing to say about this pod and adds nothing. */
  applies?(pod: PodInfo): boolean;
  /**
   * Absent: asked about each feasible node, for each pod. `taints` and `affinity`: raw scores that depend on what a
   * `signature` filter may; the kernel has a column for each. `fit` and `balance`: the kernel works them out.
   */
  readonly compiles?: CompiledScore;
}

/** From 0 to 100 for each of the feasible nodes. */
export type Rank = (nodes: readonly NodeInfo[]) => readonly number[];

/** A score that looks beyond the node: PreScore, Score and NormalizeScore. */
export interface ClusterScore {
  readonly weight: number;
  /** Null: it has nothing to say. */
  prepare(pod: PodInfo, cluster: Snapshot): Rank | null;
}

export type CompiledScore = "taints" | "affinity" | "fit" | "balance";

/** Upstream's DefaultNormalizeScore, for one score. @param most the largest raw score among the feasible nodes */
export function normalized(raw: number, most: number, mode: Score["normalize"]): number {
  if (mode === "none") return raw;
  const share = most === 0 ? 0 : Math.floor((maxNodeScore * raw) / most);
  return mode === "most" ? share : maxNodeScore - share;
}

export function extremes(values: readonly number[]): { least: number; most: number } {
  let least = values[0] ?? 0;
  let most = least;
  for (let i = 1; i < values.length; i++) {
    const value = values[i] ?? 0;
    if (value < least) least = value;
    if (value > most) most = value;
  }
  return { least, most };
}
