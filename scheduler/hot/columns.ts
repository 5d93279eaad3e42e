import { must } from "../../base/assert.ts";
import {
  absentNodeCode,
  absoluteBalanceBaseline,
  createScoreEngine,
  type EngineOptions,
  nodeColumns,
  type ScoreEngine,
} from "../../asm/mod.ts";
import type { NodeInfo, PodInfo } from "../core/node_info.ts";
import { preFilterExcludedCode, type Profile, type ProfileFilter } from "../core/profile.ts";
import { noReasons, type Score, type ScoredResource } from "../core/plugin.ts";
import type { Snapshot } from "../core/snapshot.ts";
import * as limits from "../limits.ts";
import { balanceScore } from "../plugins/node_resources_balanced_allocation.ts";
import { extendedBit } from "../plugins/shortages.ts";
import { extendedColumnCount, ExtendedColumns } from "./extended_columns.ts";

/** The cached results of the compiled plugins for one pod signature, up to date as of `staticVersion`. */
interface Slot {
  readonly index: number;
  staticVersion: number;
  usedAt: number;
}

/**
 * Stores the snapshot as columns in the engine's memory. `sync` rewrites only changed nodes. `slot` reruns a
 * signature's plugins only on nodes whose labels, taints or `unschedulable` changed since its last use.
 */
export class NodeColumns {
  readonly #profile: Profile;
  readonly #filters: readonly ProfileFilter[];
  /** The plugins whose raw scores have a column in the kernel. */
  readonly #scores: readonly { readonly column: "taints" | "affinity"; readonly score: Score }[];
  readonly #scored: readonly ScoredResource[];
  readonly #options: EngineOptions;
  #engine: ScoreEngine;
  #extended: ExtendedColumns;
  readonly #slots = new Map<string, Slot>();
  #clock = 0;
  #count = 0;

  constructor(profile: Profile, nodes = 64) {
    this.#profile = profile;
    this.#filters = profile.filters.filter(({ compiles }) => compiles === "signature");
    this.#scores = profile.scores.flatMap(({ compiles }) =>
      compiles?.column === "taints" || compiles?.column === "affinity" ? { ...compiles, column: compiles.column } : []
    );
    const compiled = profile.scores.flatMap(({ compiles }) => compiles?.score ?? []);
    const strategy = compiled.find(({ compiles }) => compiles === "fit")?.strategy;
    this.#scored = strategy?.resources ?? [];
    this.#options = {
      strategy: strategy && { ...strategy, weights: strategy.resources.map(({ weight }) => weight) },
      isBalanceAbsolute: compiled.find(({ compiles }) => compiles === "balance")?.isAbsolute,
      spareColumns: extendedColumnCount,
    };
    this.#engine = createScoreEngine(nodes, limits.maxCachedPodSignatures, this.#options);
    this.#extended = new ExtendedColumns(this.#engine);
  }

  get engine(): ScoreEngine {
    return this.#engine;
  }

  /** The number of nodes. The padding up to the next multiple of four is marked absent. */
  get count(): number {
    return this.#count;
  }

  /** Copies the changed nodes from the snapshot. @returns their indexes */
  sync(snapshot: Snapshot): readonly number[] {
    const { nodes } = snapshot;
    const changed = snapshot.takeDirty(this.#profile.name);
    // Write all nodes on the first sync, since an earlier profile of this name may have consumed the dirty set.
    const dirty = this.#count === 0 ? nodes.keys() : changed;
    this.#count = nodes.length;
    if (nodes.length > this.#engine.capacity) {
      this.#engine = createScoreEngine(
        Math.max(nodes.length, this.#engine.capacity * 2),
        limits.maxCachedPodSignatures,
        this.#options,
      );
      this.#extended = new ExtendedColumns(this.#engine);
      this.#slots.clear();
      for (const node of nodes) this.#write(node);
      return changed;
    }
    for (const index of dirty) {
      const node = nodes[index];
      if (node !== undefined) this.#write(node);
    }
    return changed;
  }

  #write(node: NodeInfo): void {
    const { index, allocatable, used, nonZero } = node;
    this.#set(nodeColumns.allocCpu, index, allocatable.cpu);
    this.#set(nodeColumns.allocMemory, index, allocatable.memory);
    this.#set(nodeColumns.allocEphemeral, index, allocatable.ephemeral);
    this.#set(nodeColumns.allocPods, index, allocatable.pods);
    this.#set(nodeColumns.usedCpu, index, used.cpu);
    this.#set(nodeColumns.usedMemory, index, used.memory);
    this.#set(nodeColumns.usedEphemeral, index, used.ephemeral);
    this.#set(nodeColumns.usedPods, index, node.pods.size);
    this.#set(nodeColumns.nonZeroCpu, index, nonZero.cpu);
    this.#set(nodeColumns.nonZeroMemory, index, nonZero.memory);
    this.#set(
      nodeColumns.balance,
      index,
      this.#options.isBalanceAbsolute ? absoluteBalanceBaseline : balanceScore(used, allocatable),
    );
    this.#extended.write(node);
    for (let i = 0; i < this.#scored.length; i++) {
      const resource = must(this.#scored[i], "the index is in range");
      const columns = must(this.#engine.scored[i], "every resource has columns");
      columns.allocatable[index] = resource.allocatable(node);
      columns.used[index] = resource.used(node);
    }
    this.#engine.derive(index);
  }

  #set(column: number, index: number, value: number): void {
    this.#column(column)[index] = value;
  }

  #column(column: number): Float64Array {
    return must(this.#engine.columns[column], "every column exists");
  }

  /** Returns flags that are 0 where the pod fits the empty node: NodeResourcesFit's `preemptible`. It overwrites `extra`. */
  tooSmallFor({ nodes }: Snapshot, { request }: PodInfo): Int32Array {
    const engine = this.#engine;
    engine.flagShort(this.#count, nodeColumns.allocCpu, request.cpu, 1, true);
    engine.flagShort(this.#count, nodeColumns.allocMemory, request.memory, 1, false);
    engine.flagShort(this.#count, nodeColumns.allocEphemeral, request.ephemeral, 1, false);
    for (const [name, amount] of request.extended) {
      engine.flagShort(this.#count, this.#extended.of(name, nodes).allocatable, amount, 1, false);
    }
    return engine.extra;
  }

  /** Returns the slot for the pod's signature, refreshing its stale entries. */
  slot(snapshot: Snapshot, pod: PodInfo): number {
    let slot = this.#slots.get(pod.signature);
    if (slot === undefined) {
      slot = { index: this.#freeSlot(), staticVersion: -1, usedAt: 0 };
      this.#slots.set(pod.signature, slot);
    }
    slot.usedAt = ++this.#clock;
    if (slot.staticVersion !== snapshot.staticVersion) {
      this.#refresh(slot, snapshot, pod);
      slot.staticVersion = snapshot.staticVersion;
    }
    return slot.index;
  }

  /** Returns an unused slot, or evicts the least recently used one. */
  #freeSlot(): number {
    if (this.#slots.size < this.#engine.slots) return this.#slots.size;
    let oldest: [string, Slot] | undefined;
    for (const entry of this.#slots) if (oldest === undefined || entry[1].usedAt < oldest[1].usedAt) oldest = entry;
    const [signature, slot] = must(oldest, "there are slots");
    this.#slots.delete(signature);
    return slot.index;
  }

  #refresh(slot: Slot, snapshot: Snapshot, pod: PodInfo): void {
    const columns = this.#engine.slot(slot.index);
    const { nodes } = snapshot;
    const only = this.#profile.preselect(pod, snapshot, "signature").nodes;
    const checks = this.#filters.map(({ code, prepare }) => ({
      code,
      check: prepare(pod, snapshot) ?? (() => noReasons),
    }));
    for (const node of nodes) {
      if (node.staticVersion <= slot.staticVersion) continue;
      // Skip nodes excluded by PreFilter. This matters for DaemonSets, whose pods each have a signature and one node.
      if (only?.has(node.name) === false) {
        columns.code[node.index] = preFilterExcludedCode;
        continue;
      }
      columns.code[node.index] = checks.find(({ check }) => check(node).length > 0)?.code ?? 0;
      for (const { column, score } of this.#scores) columns[column][node.index] = score.raw(pod, node);
    }
    // The kernel processes four nodes at a time, so mark the padding after the last node as infeasible.
    columns.code.fill(absentNodeCode, nodes.length, Math.ceil(nodes.length / 4) * 4);
  }

  /** Fills the `extra` column with extended resource shortages. @returns whether the pod requests any */
  extra({ nodes }: Snapshot, { request: { extended } }: PodInfo): boolean {
    let isFilled = false;
    for (let i = 0; i < extended.length; i++) {
      const [name, amount] = must(extended[i], "the index is in range");
      if (amount <= 0) continue;
      this.#engine.flagShort(this.#count, this.#extended.of(name, nodes).free, amount, extendedBit(i), !isFilled);
      isFilled = true;
    }
    return isFilled;
  }

  /** Gives the kernel the pod's requests for the resources of the scoring strategy. */
  want(pod: PodInfo): void {
    for (let i = 0; i < this.#scored.length; i++) this.#engine.wanted[i] = this.#scored[i]?.wanted(pod) ?? -1;
  }
}
