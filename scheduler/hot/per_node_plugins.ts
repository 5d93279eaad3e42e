import { resultWordIndexes, type ScoreEngine } from "../../asm/mod.ts";
import { must } from "../../base/assert.ts";
import { FilterRunner } from "../core/filter_runner.ts";
import { headroomFields } from "../core/headroom.ts";
import type { NodeInfo, PodInfo } from "../core/node_info.ts";
import type { NodeCheck, ScoreNodes } from "../core/plugin.ts";
import {
  type MergedPreFilterResult,
  preFilterExcludedCode,
  type Profile,
  type ProfileFilter,
  type ProfileScore,
} from "../core/profile.ts";
import type { Snapshot } from "../core/snapshot.ts";
import { shortageBitsWithNominated, shortageFlags } from "../plugins/shortages.ts";

export type NodeScorer = (node: NodeInfo) => number;

/** The results of PreFilter for one pod: the candidate nodes, and the checks that apply. */
export interface PreparedFilters {
  readonly preselected: MergedPreFilterResult;
  readonly checks: readonly { readonly code: number; readonly check: NodeCheck }[];
}

export type PreparedScores = readonly { readonly name: string; readonly weight: number; readonly rank: ScoreNodes }[];

const noScorers: ReadonlyMap<string, NodeScorer> = new Map();

/** Runs the plugins without a kernel column node by node, where they apply, and merges into the kernel's output. */
export class PerNodePlugins {
  readonly #profile: Profile;
  readonly #filters: readonly ProfileFilter[];
  readonly #fitCode: number;
  readonly #scores: readonly ProfileScore[];
  #indexes = new Int32Array();

  constructor(profile: Profile) {
    this.#profile = profile;
    this.#filters = profile.filters.filter(({ compiles }) => compiles === null);
    this.#fitCode = profile.filterOf(shortageFlags.pods)?.code ?? 0;
    this.#scores = profile.scores.filter(({ compiles }) => compiles === null);
  }

  preFilter(snapshot: Snapshot, pod: PodInfo): PreparedFilters {
    const preselected = this.#profile.preselect(pod, snapshot);
    const checks = [];
    for (const { prepare, code } of this.#filters) {
      const check = prepare(pod, snapshot);
      if (check !== null) checks.push({ code, check });
    }
    return { preselected, checks };
  }

  /** Call after the kernel's `filter`. The earliest rejecting plugin sets a node's code. @returns whether the kernel's result may have changed */
  filter(
    snapshot: Snapshot,
    pod: PodInfo,
    { preselected, checks }: PreparedFilters,
    engine: ScoreEngine,
    slot: number,
  ): boolean {
    const { nodes, nominations } = snapshot;
    const { reasons } = engine;
    let mayHaveRejected = this.#preselect(snapshot, preselected.nodes, reasons);
    let isFitFirst = true;
    for (const { check, code } of checks) {
      if (code < this.#fitCode) isFitFirst = false;
      for (const node of check.onlyOn ?? nodes) {
        const before = reasons[node.index] ?? 0;
        // Keep a rejection by an earlier filter, or by PreFilter, which counts as code 0.
        if (before !== 0 && (this.#profile.filterOf(before)?.code ?? 0) < code) continue;
        if (check(node).length === 0) continue;
        reasons[node.index] = code;
        mayHaveRejected = true;
      }
    }
    if (nominations.size > 0) {
      mayHaveRejected = true;
      const filterRunner = new FilterRunner(this.#profile, snapshot, pod);
      const read = snapshot.headroomOf(pod);
      for (const name of nominations.nodes()) {
        const node = snapshot.node(name);
        if (node === undefined || reasons[node.index] !== 0 || read(node.index, headroomFields.nominated) === 0) {
          continue;
        }
        // The resource totals usually show that the node is full, which avoids running the filters.
        reasons[node.index] = (isFitFirst && shortageBitsWithNominated(pod, read, node.index)) ||
          filterRunner.code(node);
      }
    }
    if (mayHaveRejected) sumUp(nodes.length, engine, slot);
    return mayHaveRejected;
  }

  /** Applies PreFilter, whose inputs (such as claims) are not in the signature. @returns whether it restricts nodes */
  #preselect(snapshot: Snapshot, only: ReadonlySet<string> | null, reasons: Int32Array): boolean {
    if (only === null) return false;
    const kept = [...only].flatMap((name) => snapshot.node(name) ?? []).map(({ index }) => ({
      index,
      code: reasons[index] ?? 0,
    }));
    reasons.fill(preFilterExcludedCode, 0, snapshot.nodes.length);
    for (const { index, code } of kept) reasons[index] = code;
    return true;
  }

  preScore(snapshot: Snapshot, pod: PodInfo): PreparedScores {
    const prepared = [];
    for (const { name, prepare, weight } of this.#scores) {
      const rank = prepare(pod, snapshot);
      if (rank !== null) prepared.push({ name, weight, rank });
    }
    return prepared;
  }

  /** Adds these plugins' scores after the kernel's `score`. @returns a score lookup for each plugin that applied */
  score(
    snapshot: Snapshot,
    prepared: PreparedScores,
    { reasons, scores, result }: ScoreEngine,
  ): ReadonlyMap<string, NodeScorer> {
    if (prepared.length === 0) return noScorers;
    const { nodes } = snapshot;
    const indexes = this.#feasibleIndexes(reasons, nodes.length);
    const ranked = indexes.length === nodes.length ? nodes : nodesAt(nodes, indexes);
    const scorers = new Map<string, NodeScorer>();
    for (const { name, rank, weight } of prepared) {
      const ranks = rank(ranked, indexes);
      for (let i = 0; i < indexes.length; i++) {
        const index = indexes[i] ?? 0;
        scores[index] = (scores[index] ?? 0) + weight * (ranks[i] ?? 0);
      }
      scorers.set(name, ({ index }) => weight * (ranks[indexes.indexOf(index)] ?? 0));
    }
    let best = -1;
    let ties = 0;
    for (let index = 0; index < nodes.length; index++) {
      const total = scores[index] ?? -1;
      if (total > best) {
        best = total;
        ties = 0;
      }
      if (total === best) ties++;
    }
    result[resultWordIndexes.best] = best;
    result[resultWordIndexes.ties] = ties;
    return scorers;
  }

  /** The result is valid until the next call. */
  #feasibleIndexes(reasons: Int32Array, count: number): Int32Array {
    if (this.#indexes.length < count) this.#indexes = new Int32Array(2 * count);
    const indexes = this.#indexes;
    let feasible = 0;
    for (let index = 0; index < count; index++) if (reasons[index] === 0) indexes[feasible++] = index;
    return indexes.subarray(0, feasible);
  }
}

function nodesAt(nodes: readonly NodeInfo[], indexes: Int32Array): NodeInfo[] {
  const found = new Array<NodeInfo>(indexes.length);
  for (let i = 0; i < indexes.length; i++) found[i] = must(nodes[indexes[i] ?? 0], "the nodes are dense");
  return found;
}

/** Recomputes the kernel's totals over the feasible nodes. */
function sumUp(count: number, engine: ScoreEngine, slot: number): void {
  const { reasons, result } = engine;
  const { taints, affinity } = engine.slot(slot);
  let feasible = 0;
  let maxTaints = 0;
  let maxAffinity = 0;
  for (let index = 0; index < count; index++) {
    if (reasons[index] !== 0) continue;
    feasible++;
    maxTaints = Math.max(maxTaints, taints[index] ?? 0);
    maxAffinity = Math.max(maxAffinity, affinity[index] ?? 0);
  }
  result[resultWordIndexes.feasible] = feasible;
  result[resultWordIndexes.maxTaints] = maxTaints;
  result[resultWordIndexes.maxAffinity] = maxAffinity;
}
