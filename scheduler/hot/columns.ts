import { must } from "../../base/assert.ts";
import { absentNodeCode, createScoreEngine, nodeColumns, type ScoreEngine, type ScoreRequest } from "../../asm/mod.ts";
import type { NodeInfo, PodInfo } from "../core/node_info.ts";
import { preFilterExcludedCode, type Profile, type ProfileFilter } from "../core/profile.ts";
import { noReasons, type Score } from "../core/plugin.ts";
import type { Snapshot } from "../core/snapshot.ts";
import * as limits from "../limits.ts";
import { balanceScore } from "../plugins/node_resources_balanced_allocation.ts";
import { extendedShortageBits } from "../plugins/shortages.ts";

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
  #engine: ScoreEngine;
  readonly #slots = new Map<string, Slot>();
  #clock = 0;
  #count = 0;

  constructor(profile: Profile, nodes = 64) {
    this.#profile = profile;
    this.#filters = profile.filters.filter(({ compiles }) => compiles === "signature");
    this.#scores = profile.scores.flatMap(({ compiles }) =>
      compiles?.column === "taints" || compiles?.column === "affinity" ? { ...compiles, column: compiles.column } : []
    );
    this.#engine = createScoreEngine(nodes, limits.maxCachedPodSignatures);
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
      );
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
    this.#set(nodeColumns.balance, index, balanceScore(used, allocatable));
    this.#engine.derive(index);
  }

  #set(column: number, index: number, value: number): void {
    this.#column(column)[index] = value;
  }

  #column(column: number): Float64Array {
    return must(this.#engine.columns[column], "every column exists");
  }

  /** Returns a test of whether the request fits an empty node: NodeResourcesFit's `preemptible`, using only columns. */
  isLargeEnoughFor({ cpu, memory, ephemeral }: ScoreRequest): (index: number) => boolean {
    const cpus = this.#column(nodeColumns.allocCpu);
    const memories = this.#column(nodeColumns.allocMemory);
    const ephemerals = this.#column(nodeColumns.allocEphemeral);
    return (index) =>
      cpu <= (cpus[index] ?? 0) && memory <= (memories[index] ?? 0) && ephemeral <= (ephemerals[index] ?? 0);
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
  extra(snapshot: Snapshot, pod: PodInfo): boolean {
    if (pod.request.extended.length === 0) return false;
    const { extra } = this.#engine;
    for (const node of snapshot.nodes) extra[node.index] = extendedShortageBits(pod, node);
    return true;
  }
}
