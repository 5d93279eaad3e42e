import type { Node, Pod } from "../../../api/gen/types.ts";
import { isPodReady, isPodTerminal, podRequests } from "../../../api/pods.ts";
import { integerValue, milliValue, parseInteger, parseMilli } from "../../../api/quantity.ts";

/** CPU is in millicores and memory in bytes. */
export type ResourceAmounts = Record<"pods" | "cpu" | "memory", number>;

/** A node on the heat map. The cell named "" holds the unscheduled pods. */
export interface HeatMapCell {
  readonly name: string;
  /** `absent` means that the Node does not exist or that the user may not read it. */
  state: "ready" | "notReady" | "cordoned" | "absent";
  zone: string;
  /** A node that is not ready may be cordoned too. */
  isCordoned: boolean;
  allocatable: ResourceAmounts;
  readonly requested: ResourceAmounts;
  unready: number;
}

interface PodUsage {
  readonly cell: HeatMapCell;
  readonly cpu: number;
  readonly memory: number;
  readonly isReady: boolean;
}

/** Sums pod requests per node. Each update takes constant time, and only four values are stored per pod. */
export class NodeUsageTracker {
  readonly #cells = new Map<string, HeatMapCell>();
  readonly #podUsage = new Map<string, PodUsage>();
  readonly #changedCells = new Set<HeatMapCell>();

  node({ metadata, spec, status }: Node, isGone: boolean): void {
    const cell = this.#cell(metadata?.name ?? "");
    const isReady = status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True");
    cell.state = isGone ? "absent" : !isReady ? "notReady" : spec?.unschedulable ? "cordoned" : "ready";
    cell.zone = metadata?.labels?.["topology.kubernetes.io/zone"] ?? "";
    cell.isCordoned = spec?.unschedulable === true;
    const { pods = "0", cpu = "0", memory = "0" } = isGone ? {} : status?.allocatable ?? {};
    cell.allocatable = { pods: parseInteger(pods), cpu: parseMilli(cpu), memory: parseInteger(memory) };
    this.#changedCells.add(cell);
  }

  pod(pod: Pod, isGone: boolean): void {
    const key = `${pod.metadata?.namespace}/${pod.metadata?.name}`;
    const before = this.#podUsage.get(key);
    if (before !== undefined) this.#count(before, -1);
    if (isGone || isPodTerminal(pod)) return void this.#podUsage.delete(key);
    const requests = podRequests(pod);
    const cpu = requests.get("cpu");
    const memory = requests.get("memory");
    const podUsage = {
      cell: this.#cell(pod.spec?.nodeName ?? ""),
      cpu: cpu === undefined ? 0 : milliValue(cpu),
      memory: memory === undefined ? 0 : integerValue(memory),
      isReady: isPodReady(pod),
    };
    this.#podUsage.set(key, podUsage);
    this.#count(podUsage, 1);
  }

  forgetNodes(): void {
    for (const name of this.#cells.keys()) this.node({ metadata: { name } }, true);
  }

  forgetPods(): void {
    for (const share of this.#podUsage.values()) this.#count(share, -1);
    this.#podUsage.clear();
  }

  /** Returns the cells that changed since the last call. An empty cell is returned once and then dropped. */
  takeChanged(): HeatMapCell[] {
    const changed = [...this.#changedCells];
    this.#changedCells.clear();
    for (const cell of changed) if (isEmpty(cell)) this.#cells.delete(cell.name);
    return changed;
  }

  #cell(name: string): HeatMapCell {
    const cell: HeatMapCell = this.#cells.get(name) ??
      {
        name,
        state: "absent",
        zone: "",
        isCordoned: false,
        allocatable: zeroAmounts(),
        requested: zeroAmounts(),
        unready: 0,
      };
    this.#cells.set(name, cell);
    return cell;
  }

  #count({ cell, cpu, memory, isReady }: PodUsage, sign: 1 | -1): void {
    cell.requested.pods += sign;
    cell.requested.cpu += sign * cpu;
    cell.requested.memory += sign * memory;
    if (!isReady) cell.unready += sign;
    this.#changedCells.add(cell);
  }
}

export function isEmpty({ state, requested }: HeatMapCell): boolean {
  return state === "absent" && requested.pods === 0;
}

function zeroAmounts(): ResourceAmounts {
  return { pods: 0, cpu: 0, memory: 0 };
}
