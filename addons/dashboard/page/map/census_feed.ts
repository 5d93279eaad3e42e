import { type HeatMapCell, isEmpty } from "../../core/census.ts";
import type { UsageRequest, UsageUpdate } from "../census_worker.ts";
import { session } from "../data/api.ts";
import { compareNatural } from "../ui/words.ts";

/** The page's copy of per-node usage. It outlives the map view, so that reopening the map does not relist pods. */
export class NodeUsageFeed {
  readonly #cells = new Map<string, HeatMapCell>();
  /** The cells in display order. They are mutated in place; the array is replaced when nodes are added or removed. */
  nodes: readonly HeatMapCell[] = [];
  totals = zeroTotals();
  news: UsageUpdate = { cells: [], errors: { nodes: null, pods: null }, changesPerSecond: 0 };
  onNews = () => {};
  #worker: Worker | null = null;
  #queryKey = "";

  show(namespace: string, at: number | null): void {
    if (this.#queryKey === `${namespace}@${at}`) return;
    this.#queryKey = `${namespace}@${at}`;
    this.#worker?.terminate();
    this.#worker = new Worker("census_worker.js", { type: "module" });
    let isFirst = true;
    this.#worker.onmessage = ({ data }: MessageEvent<UsageUpdate>) => {
      // Keep showing the previous data until the new worker has some.
      if (isFirst && data.errors.nodes === null && data.cells.length === 0) return;
      this.#applyUpdate(data, isFirst);
      isFirst = false;
    };
    this.#worker.postMessage({ session: session.id, namespace, at } satisfies UsageRequest);
  }

  #applyUpdate(news: UsageUpdate, isFirst: boolean): void {
    if (isFirst) {
      this.#cells.clear();
      this.totals = zeroTotals();
    }
    let nodesChange = isFirst;
    for (const cell of news.cells) {
      const known = this.#cells.get(cell.name);
      if (known !== undefined) this.#count(known, -1);
      this.#count(cell, 1);
      nodesChange ||= cell.name !== "" && (isEmpty(cell) || known === undefined);
      if (isEmpty(cell)) this.#cells.delete(cell.name);
      else this.#cells.set(cell.name, known === undefined ? cell : Object.assign(known, cell));
    }
    if (nodesChange) {
      this.nodes = [...this.#cells.values()].filter(({ name }) => name).sort((a, b) => compareNatural(a.name, b.name));
    }
    this.news = news;
    this.onNews();
  }

  #count({ name, state, requested, allocatable, unready }: HeatMapCell, sign: 1 | -1): void {
    const { totals } = this;
    totals.nodes[state] += sign;
    totals.pods.all += sign * requested.pods;
    totals.pods.unready += sign * unready;
    if (name === "") return void (totals.pods.waiting += sign * requested.pods);
    for (const what of ["cpu", "memory"] as const) {
      totals[what].part += sign * requested[what];
      totals[what].whole += sign * allocatable[what];
    }
  }
}

function zeroTotals() {
  return {
    nodes: { ready: 0, notReady: 0, cordoned: 0, absent: 0 },
    pods: { all: 0, unready: 0, waiting: 0 },
    cpu: { part: 0, whole: 0 },
    memory: { part: 0, whole: 0 },
  };
}
