import { nodeColumnCount, type ScoreEngine } from "../../asm/mod.ts";
import { must } from "../../base/assert.ts";
import type { NodeInfo } from "../core/node_info.ts";
import * as limits from "../limits.ts";

/** The indexes of the engine's two columns for one extended resource. */
export interface ExtendedResource {
  readonly name: string;
  readonly allocatable: number;
  readonly free: number;
  usedAt: number;
}

export const extendedColumnCount = 2 * limits.maxExtendedColumns;

/** Keeps the amounts of the extended resources that pods have lately requested in an engine's spare columns. */
export class ExtendedColumns {
  readonly #columns: readonly Float64Array[];
  readonly #resources: ExtendedResource[] = [];
  #clock = 0;

  constructor({ columns }: ScoreEngine) {
    this.#columns = columns;
  }

  write(node: NodeInfo): void {
    for (const resource of this.#resources) this.#write(resource, node);
  }

  /** Returns a resource's columns, filling them if it has none. They may be reused by the next call. */
  of(name: string, nodes: readonly NodeInfo[]): ExtendedResource {
    const resource = this.#resources.find((each) => each.name === name) ?? this.#add(name, nodes);
    resource.usedAt = ++this.#clock;
    return resource;
  }

  #add(name: string, nodes: readonly NodeInfo[]): ExtendedResource {
    const all = this.#resources;
    const at = all.length < limits.maxExtendedColumns
      ? all.length
      : all.indexOf(all.reduce((oldest, each) => each.usedAt < oldest.usedAt ? each : oldest));
    const first = nodeColumnCount + 2 * at;
    const resource = all[at] = { name, allocatable: first, free: first + 1, usedAt: 0 };
    for (const node of nodes) this.#write(resource, node);
    return resource;
  }

  #write({ name, allocatable, free }: ExtendedResource, node: NodeInfo): void {
    const amount = node.allocatable.extended.get(name) ?? 0;
    must(this.#columns[allocatable], "every column exists")[node.index] = amount;
    must(this.#columns[free], "every column exists")[node.index] = amount - (node.used.extended.get(name) ?? 0);
  }
}
