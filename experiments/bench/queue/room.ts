/** Computes where jobs fit, now and later, from the free resources of each node and the room that is held on it. */
import { must } from "../../../base/assert.ts";
import type { NodeInfo, PodInfo } from "../../../scheduler/core/node_info.ts";
import type { Profile } from "../../../scheduler/core/profile.ts";
import type { Snapshot } from "../../../scheduler/core/snapshot.ts";
import { passesSignatureFilters } from "../../../scheduler/core/waiting_for_room.ts";
import type { SchedulerResources } from "../../../scheduler/extension/job_facts.ts";
import { taintAgainst } from "../input/usable_nodes.ts";
import { addTo, largestFirst, NodeLayout, slotsInSums, type Vector } from "./layout.ts";

/** The pods of a job that request the same, and may use the same nodes. */
export interface RoomPart {
  readonly amounts: Vector;
  readonly count: number;
  /** The indexes of the nodes that the pods' selectors and tolerations allow. Equal constraints share one array. */
  readonly nodes: readonly number[];
}

/** A change of the free resources of one node. A negative `count` takes room, and a positive one frees it. */
export interface RoomChange {
  readonly node: number;
  readonly amounts: Vector;
  readonly count: number;
}

/** The changes that are expected at one time. */
export interface Expected {
  readonly atMs: number;
  readonly changes: Iterable<RoomChange>;
}

/** The room that will be left on a node at the time when a held job starts there. */
interface Spare {
  readonly atMs: number;
  readonly free: Float64Array;
}

/** The period for which a job would occupy its nodes. */
export interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
}

function covers({ fromMs, untilMs }: Period, atMs: number): boolean {
  return fromMs <= atMs && (untilMs > atMs || untilMs === Infinity);
}

/** Orders pods so that easy ones do not take the room of hard ones. */
export function byDifficulty(a: RoomPart, b: RoomPart): number {
  return a.nodes.length - b.nodes.length || largestFirst(a.amounts, b.amounts);
}

export class Room {
  /** The sums of the resources of the empty cluster. */
  readonly capacity: SchedulerResources;
  readonly #snapshot: Snapshot;
  readonly #nodes: readonly NodeInfo[];
  readonly #hasTaints: boolean;
  readonly #layout: NodeLayout;
  readonly #width: number;
  /** These hold the vectors of all nodes, one after the other. */
  readonly #empty: Float64Array;
  readonly #free: Float64Array;
  readonly #totalFree: Float64Array;
  readonly #nodesBySignature = new Map<string, readonly number[]>();
  /** The place in its node's vector of each device that pods share. */
  readonly #devices = new WeakMap<object, number>();
  readonly #spares = new Map<number, Spare[]>();
  /** The starts and ends of the held jobs. */
  #held: Expected[] = [];

  /** @param snapshot its present state counts as the empty cluster, and no node may be added later */
  constructor(snapshot: Snapshot, hasSharedGpus: boolean) {
    snapshot.sort();
    this.#snapshot = snapshot;
    this.#nodes = [...snapshot.nodes];
    this.#hasTaints = this.#nodes.some(({ node }) => taintAgainst(node) !== undefined);
    this.#layout = new NodeLayout(this.#nodes, hasSharedGpus);
    this.#width = this.#layout.width;
    this.#empty = new Float64Array(this.#nodes.length * this.#width);
    this.#totalFree = new Float64Array(this.#width);
    for (const node of this.#nodes) {
      const left = this.#layout.freeOn(node);
      addTo(this.#empty, node.index * this.#width, left, 1);
      addTo(this.#totalFree, 0, left, 1);
    }
    this.#free = this.#empty.slice();
    this.capacity = Object.freeze(this.#layout.byName(this.#totalFree));
  }

  /** Returns the part that a single pod makes. */
  partOf(waiting: PodInfo, profile: Profile): RoomPart {
    const pod = profile.complete(waiting, this.#snapshot);
    const amounts = this.#layout.vectorOf(1, { ...pod.request, extended: new Map(pod.request.extended) });
    const isUnknown = pod.request.extended.some(([name, amount]) => amount > 0 && !this.#layout.has(name));
    const nodes = isUnknown ? [] : this.#nodesBySignature.getOrInsertComputed(
      `${profile.name} ${pod.signature}`,
      () => this.#nodes.flatMap((node, i) => passesSignatureFilters(profile, pod, node, this.#snapshot) ? i : []),
    );
    return { amounts, count: 1, nodes };
  }

  /** Merges the equal parts of a job's pods. */
  static merged(parts: readonly RoomPart[]): RoomPart[] {
    const groups = Map.groupBy(parts, ({ nodes }) => nodes).values()
      .flatMap((own) => Map.groupBy(own, ({ amounts }) => amounts.join()).values());
    const merged = Array.from(groups, (equal) => ({ ...must(equal[0], "a group has a member"), count: equal.length }));
    return merged.sort(byDifficulty);
  }

  /** Returns false only if the job certainly fits on no empty cluster: a part does not by itself, or the sums do not. */
  mayEverFit(parts: readonly RoomPart[]): boolean {
    const hasRoom = ({ amounts, count, nodes }: RoomPart) => {
      let slots = 0;
      return nodes.some((node) => (slots += this.#layout.slotsIn(this.#empty, node * this.#width, amounts)) >= count);
    };
    if (!parts.every(hasRoom)) return false;
    if (parts.length === 1) return true;
    const left = new Float64Array(this.#width);
    this.#empty.forEach((amount, i) => left[i % this.#width] = (left[i % this.#width] ?? 0) + amount);
    for (const { amounts, count } of parts) addTo(left, 0, amounts, -count);
    return left.every((amount) => amount >= 0);
  }

  /** Returns a taint that keeps a job off nodes, if the empty cluster would have room for the job without taints. */
  blockingTaint(pods: readonly PodInfo[], profileOf: (pod: PodInfo) => Profile): string | undefined {
    if (!this.#hasTaints) return undefined;
    const parts = pods.map((info) => {
      const spec = { containers: [], ...info.pod.spec, tolerations: [{ operator: "Exists" }] };
      return this.partOf(
        { ...info, pod: { ...info.pod, spec }, signature: `tolerant ${info.signature}` },
        profileOf(info),
      );
    });
    if (!this.mayEverFit(Room.merged(parts))) return undefined;
    for (const [i, { pod }] of pods.entries()) {
      for (const index of parts[i]?.nodes ?? []) {
        const taint = taintAgainst(this.#nodes[index]?.node ?? {}, pod.spec?.tolerations);
        if (taint !== undefined) return taint;
      }
    }
    return undefined;
  }

  /** Returns whether the pods fit on the empty cluster if each takes the first node with room, as a hold plans them. */
  packsWhenEmpty(parts: readonly RoomPart[]): boolean {
    return parts.length === 1 || this.#plan(parts, this.#empty, { fromMs: 0, untilMs: 0 }, false) !== null;
  }

  /** Returns whether the pods of a part fit now, and leave the held room alone. */
  fits({ amounts, count, nodes }: RoomPart, period: Period): boolean {
    if (slotsInSums(this.#totalFree, 0, amounts) < count) return false;
    let slots = 0;
    for (const node of nodes) {
      slots += this.#slotsOn(node, amounts, this.#free, period);
      if (slots >= count) return true;
    }
    return false;
  }

  /** Returns those of the nodes on which one pod with these amounts fits now. */
  nodesWithRoom(amounts: Vector, nodes: readonly number[]): number[] {
    if (slotsInSums(this.#totalFree, 0, amounts) === 0) return [];
    return nodes.filter((node) => this.#layout.slotsIn(this.#free, node * this.#width, amounts) > 0);
  }

  /** Returns the nodes on which a pod would use held room. */
  nodesHeldAgainst(amounts: Vector, period: Period): NodeInfo[] {
    return [...this.#spares].flatMap(([node, spares]) =>
      spares.some(({ atMs, free }) => covers(period, atMs) && slotsInSums(free, 0, amounts) === 0)
        ? must(this.#nodes[node], "room is held only on known nodes")
        : []
    );
  }

  /**
   * Takes the room of a pod that the scheduler has placed, and returns the change that frees it.
   * @param device stands for the GPU that the pod shares, if it shares one
   */
  take(node: number, request: Vector, period: Period, device: object | undefined): RoomChange {
    const place = device && this.#devices.get(device);
    const amounts = this.#layout.taken(this.#free, node * this.#width, request, 1, place ?? -1);
    if (device !== undefined) this.#devices.set(device, this.#layout.deviceOf(amounts));
    this.apply({ node, amounts, count: -1 }, period);
    return { node, amounts, count: 1 };
  }

  /** Applies a change now. @param period for how long it lasts, if room may be held */
  apply({ node, amounts, count }: RoomChange, period?: Period): void {
    addTo(this.#free, node * this.#width, amounts, count);
    addTo(this.#totalFree, 0, amounts, count);
    if (period !== undefined) this.#changeSpares({ node, amounts, count }, period);
  }

  #changeSpares({ node, amounts, count }: RoomChange, period: Period): void {
    for (const { atMs, free } of this.#spares.get(node) ?? []) {
      if (covers(period, atMs)) addTo(free, 0, amounts, count);
    }
  }

  #slotsOn(node: number, amounts: Vector, free: Float64Array, period: Period): number {
    let slots = this.#layout.slotsIn(free, node * this.#width, amounts);
    if (slots === 0 || this.#spares.size === 0) return slots;
    // Free room shrinks only when a held job starts, so those are the only other times to check.
    for (const spare of this.#spares.get(node) ?? []) {
      if (covers(period, spare.atMs)) slots = Math.min(slots, slotsInSums(spare.free, 0, amounts));
    }
    return slots;
  }

  get hasHolds(): boolean {
    return this.#held.length > 0;
  }

  releaseHolds(): void {
    if (!this.hasHolds) return;
    this.#held = [];
    this.#spares.clear();
  }

  /**
   * Holds room for a job at the earliest time at which it fits.
   * @param ends the ends of the running jobs, in the order of their times. One that is overdue is expected now.
   * @returns that time, which is `fromMs` or later, and may be Infinity
   */
  hold(parts: readonly RoomPart[], fromMs: number, durationMs: number, ends: Iterable<Expected>): number {
    const first = must(parts[0], "a job has a pod");
    const free = this.#free.slice();
    const expected = mergedByTime(ends, this.#held);
    // The slots of a node that the first part may not use stay at -1.
    const slots = new Float64Array(this.#nodes.length).fill(-1);
    for (const node of first.nodes) slots[node] = 0;
    let sum = 0;
    let changed = [...first.nodes];
    let next = expected.next();
    for (let atMs = fromMs;; atMs = next.value.atMs) {
      for (; !next.done && next.value.atMs <= atMs; next = expected.next()) {
        for (const { node, amounts, count } of next.value.changes) {
          addTo(free, node * this.#width, amounts, count);
          changed.push(node);
        }
      }
      const period = { fromMs: atMs, untilMs: atMs + durationMs };
      for (const node of changed) {
        const before = slots[node] ?? -1;
        if (before >= 0) sum += (slots[node] = this.#slotsOn(node, first.amounts, free, period)) - before;
      }
      // A later period may overlap other holds, so their nodes are counted again even without a change.
      changed = [...this.#spares.keys()];
      const plan = sum >= first.count ? this.#plan(parts, free, period) : null;
      if (plan !== null) {
        this.#keep(plan, free, period);
        return atMs;
      }
      if (next.done) return Infinity;
    }
  }

  /** Chooses nodes for a held job. It prefers room that is busy now, so that the free room is left for backfilling. */
  #plan(parts: readonly RoomPart[], freeThen: Float64Array, period: Period, prefersBusy = true): RoomChange[] | null {
    const free = freeThen.slice();
    const plan: RoomChange[] = [];
    const undo = () => plan.forEach((change) => this.#changeSpares({ ...change, count: -change.count }, period));
    for (const { amounts, count, nodes } of parts) {
      let missing = count;
      for (const sparesFreeRoom of prefersBusy ? [true, false] : [false]) {
        for (const node of nodes) {
          if (missing === 0) break;
          const slots = this.#slotsOn(node, amounts, free, period);
          const spared = sparesFreeRoom && slots > 0
            ? this.#layout.slotsIn(this.#free, node * this.#width, amounts)
            : 0;
          const taken = Math.min(missing, slots - spared);
          if (taken <= 0) continue;
          const change = { node, amounts: this.#layout.taken(free, node * this.#width, amounts, taken), count: -1 };
          addTo(free, node * this.#width, change.amounts, -1);
          this.#changeSpares(change, period);
          plan.push(change);
          missing -= taken;
        }
      }
      if (missing === 0) continue;
      undo();
      return null;
    }
    return plan;
  }

  #keep(plan: readonly RoomChange[], freeThen: Float64Array, { fromMs, untilMs }: Period): void {
    for (const [node, changes] of Map.groupBy(plan, ({ node }) => node)) {
      const free = freeThen.slice(node * this.#width, (node + 1) * this.#width);
      for (const { amounts, count } of changes) addTo(free, 0, amounts, count);
      for (const { amounts } of changes) this.#layout.closeGpus(free, amounts);
      this.#spares.getOrInsert(node, []).push({ atMs: fromMs, free });
    }
    this.#held.push(
      { atMs: fromMs, changes: plan },
      { atMs: untilMs, changes: plan.map((change) => ({ ...change, count: -change.count })) },
    );
    this.#held.sort((a, b) => a.atMs === b.atMs ? 0 : a.atMs - b.atMs);
  }
}

function* mergedByTime(long: Iterable<Expected>, short: readonly Expected[]): Generator<Expected, void> {
  let taken = 0;
  for (const each of long) {
    for (let other; (other = short[taken]) !== undefined && other.atMs < each.atMs; taken++) yield other;
    yield each;
  }
  yield* short.slice(taken);
}
