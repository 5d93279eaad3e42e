import type { Node, Pod } from "../../../api/gen/types.ts";
import { isPodReady, isPodTerminal, podRequests } from "../../../api/pods.ts";
import { integerValue, milliValue, parseInteger, parseMilli } from "../../../api/quantity.ts";

/** CPU in thousandths of a core, memory in bytes. */
export type Amounts = Record<"pods" | "cpu" | "memory", number>;

/** A node on the map. The cell named "" has the pods that wait for one. */
export interface Cell {
  readonly name: string;
  /** Absent: there is no such Node, or the user may not see it. */
  state: "ready" | "notReady" | "cordoned" | "absent";
  allocatable: Amounts;
  readonly requested: Amounts;
  unready: number;
}

interface Share {
  readonly cell: Cell;
  readonly cpu: number;
  readonly memory: number;
  readonly isReady: boolean;
}

/** Sums pods by node. A change costs the same however large the cluster is; of a pod four values are kept. */
export class Census {
  readonly #cells = new Map<string, Cell>();
  readonly #shares = new Map<string, Share>();
  readonly #changed = new Set<Cell>();

  node({ metadata, spec, status }: Node, isGone: boolean): void {
    const cell = this.#cell(metadata?.name ?? "");
    const isReady = status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True");
    cell.state = isGone ? "absent" : !isReady ? "notReady" : spec?.unschedulable ? "cordoned" : "ready";
    const { pods = "0", cpu = "0", memory = "0" } = isGone ? {} : status?.allocatable ?? {};
    cell.allocatable = { pods: parseInteger(pods), cpu: parseMilli(cpu), memory: parseInteger(memory) };
    this.#changed.add(cell);
  }

  pod(pod: Pod, isGone: boolean): void {
    const key = `${pod.metadata?.namespace}/${pod.metadata?.name}`;
    const before = this.#shares.get(key);
    if (before !== undefined) this.#count(before, -1);
    if (isGone || isPodTerminal(pod)) return void this.#shares.delete(key);
    const requests = podRequests(pod);
    const [cpu, memory] = [requests.get("cpu"), requests.get("memory")];
    const share = {
      cell: this.#cell(pod.spec?.nodeName ?? ""),
      cpu: cpu === undefined ? 0 : milliValue(cpu),
      memory: memory === undefined ? 0 : integerValue(memory),
      isReady: isPodReady(pod),
    };
    this.#shares.set(key, share);
    this.#count(share, 1);
  }

  forgetNodes(): void {
    for (const name of this.#cells.keys()) this.node({ metadata: { name } }, true);
  }

  forgetPods(): void {
    for (const share of this.#shares.values()) this.#count(share, -1);
    this.#shares.clear();
  }

  /** The cells that changed since the last call. An empty one is told once, and forgotten. */
  takeChanged(): Cell[] {
    const changed = [...this.#changed];
    this.#changed.clear();
    for (const cell of changed) if (isEmpty(cell)) this.#cells.delete(cell.name);
    return changed;
  }

  #cell(name: string): Cell {
    const cell: Cell = this.#cells.get(name) ??
      { name, state: "absent", allocatable: nothing(), requested: nothing(), unready: 0 };
    this.#cells.set(name, cell);
    return cell;
  }

  #count({ cell, cpu, memory, isReady }: Share, sign: 1 | -1): void {
    cell.requested.pods += sign;
    cell.requested.cpu += sign * cpu;
    cell.requested.memory += sign * memory;
    if (!isReady) cell.unready += sign;
    this.#changed.add(cell);
  }
}

export function isEmpty({ state, requested }: Cell): boolean {
  return state === "absent" && requested.pods === 0;
}

function nothing(): Amounts {
  return { pods: 0, cpu: 0, memory: 0 };
}
