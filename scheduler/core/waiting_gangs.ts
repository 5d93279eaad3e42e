import type { PodInfo } from "./node_info.ts";
import { isBefore, type Request, RequestTree } from "./request_tree.ts";
import type { Snapshot } from "./snapshot.ts";
import { amountOf, requestedResources, totalOf } from "./waiting_for_room.ts";

/** A gang that did not fit. Among gangs of one priority, the lowest `order` comes first. */
export interface WaitingGang {
  readonly group: string;
  readonly pods: readonly PodInfo[];
  /** The number of its pods that must get a node. */
  readonly needed: number;
  readonly order: number;
}

/** The amounts are the number of pods that are needed, and then the least that any of them requests of each resource. */
interface Entry extends Request {
  readonly gang: WaitingGang;
  readonly resources: readonly string[];
}

/**
 * Holds gangs that can run only after some node has gained room, and finds the first for which the nodes then have enough.
 * It may return a gang that the filters reject after all, but it never passes over one that would fit or could preempt.
 */
export class WaitingGangs {
  readonly #snapshot: Snapshot;
  readonly #entries = new Map<string, Entry>();
  /** The gangs that were added since a node last gained room. They are not indexed yet, so they are not found again. */
  readonly #recent = new Set<Entry>();
  /** There is a tree for each list of resources. */
  readonly #trees = new Map<string, RequestTree<Entry>>();
  #mayFit = false;

  constructor(snapshot: Snapshot) {
    this.#snapshot = snapshot;
  }

  add(gang: WaitingGang): void {
    const { group, pods, needed, order } = gang;
    const least = (name: string) => pods.reduce((min, { request }) => Math.min(min, amountOf(request, name)), Infinity);
    const resources = pods[0] === undefined
      ? []
      : requestedResources(pods[0].request).filter((name) => least(name) > 0);
    const priority = pods.reduce((highest, each) => Math.max(highest, each.priority), -Infinity);
    const entry = { gang, resources, amounts: [needed, ...resources.map(least)], priority, order };
    this.#entries.set(group, entry);
    this.#recent.add(entry);
  }

  /** Removes and returns the gang of a group, if it is held. */
  take(group: string | null): WaitingGang | undefined {
    const entry = group === null ? undefined : this.#entries.get(group);
    if (entry === undefined) return undefined;
    this.#entries.delete(entry.gang.group);
    if (!this.#recent.delete(entry)) this.#trees.get(entry.resources.join())?.delete(entry);
    return entry.gang;
  }

  nodeFreed(): void {
    if (this.#entries.size === 0) return;
    for (const entry of this.#recent) {
      this.#trees.getOrInsertComputed(entry.resources.join(), () => new RequestTree()).add(entry);
    }
    this.#recent.clear();
    this.#mayFit = true;
  }

  /** Removes and returns the first gang that may fit now. */
  takeFirstFitting(): WaitingGang | undefined {
    if (!this.#mayFit) return undefined;
    let best: Entry | null = null;
    for (const tree of this.#trees.values()) {
      const resources = tree.first()?.resources;
      if (resources === undefined) continue;
      const free = this.#freeRoom(resources, tree.least().slice(1));
      const found = tree.firstFitting((amounts, priority) =>
        this.#snapshot.hasBelow(priority) || fitsIn(free, amounts)
      );
      if (found !== null && isBefore(found, best)) best = found;
    }
    this.#mayFit = best !== null;
    return this.take(best?.gang.group ?? null);
  }

  /** Returns the free pods and resources of each node that has room for the least amounts. */
  #freeRoom(resources: readonly string[], least: readonly number[]): number[][] {
    const found: number[][] = [];
    for (const { allocatable, used, pods } of this.#snapshot.nodes) {
      const freeOf = (name: string) => totalOf(allocatable, name) - totalOf(used, name);
      if (resources.some((name, i) => freeOf(name) < (least[i] ?? 0))) continue;
      found.push([allocatable.pods - pods.size, ...resources.map(freeOf)]);
    }
    return found;
  }
}

function fitsIn(nodes: readonly (readonly number[])[], amounts: readonly number[]): boolean {
  let missing = amounts[0] ?? 0;
  for (const free of nodes) {
    let slots = free[0] ?? 0;
    for (let i = 1; i < amounts.length; i++) slots = Math.min(slots, Math.floor((free[i] ?? 0) / (amounts[i] ?? 0)));
    missing -= Math.max(0, slots);
    if (missing <= 0) return true;
  }
  return false;
}
