import { adjust } from "./topology_counts.ts";

const noMembers: ReadonlySet<string> = new Set();

/** The member pods of each PodGroup, by `namespace/name`. */
export class PodGroups {
  readonly #members = new Map<string, Set<string>>();
  readonly #placed = new Map<string, number>();

  /** Returns the UIDs of a group's pods, whether scheduled or not. */
  members(group: string): ReadonlySet<string> {
    return this.#members.get(group) ?? noMembers;
  }

  /** Returns how many of a group's pods are bound or assumed. */
  placed(group: string): number {
    return this.#placed.get(group) ?? 0;
  }

  join(group: string, uid: string): void {
    this.#members.set(group, (this.#members.get(group) ?? new Set<string>()).add(uid));
  }

  leave(group: string, uid: string): void {
    const members = this.#members.get(group);
    if (members?.delete(uid) && members.size === 0) this.#members.delete(group);
  }

  recordPlacement(group: string | null, sign: 1 | -1): void {
    if (group !== null) adjust(this.#placed, group, sign);
  }
}
