import { type Cell, isEmpty } from "../../core/census.ts";
import type { CensusNews, CensusOrder } from "../census_worker.ts";
import { session } from "../data/api.ts";
import { naturally } from "../ui/words.ts";

/** The page's copy of the census. It outlives the map, so that coming back to it does not list every pod again. */
export class CensusFeed {
  readonly cells = new Map<string, Cell>();
  /** Of the nodes, in the map's order; a new array when they change. */
  names: readonly string[] = [];
  news: CensusNews = { cells: [], errors: { nodes: null, pods: null }, changesPerSecond: 0 };
  onNews = () => {};
  #worker: Worker | null = null;
  #shown = "";

  show(namespace: string, at: number | null): void {
    if (this.#shown === `${namespace}@${at}`) return;
    this.#shown = `${namespace}@${at}`;
    this.#worker?.terminate();
    this.#worker = new Worker("census_worker.js", { type: "module" });
    let isFirst = true;
    this.#worker.onmessage = ({ data }: MessageEvent<CensusNews>) => {
      // The old picture stays until there is a new one.
      if (isFirst && data.errors.nodes === null && data.cells.length === 0) return;
      this.#take(data, isFirst);
      isFirst = false;
    };
    this.#worker.postMessage({ session: session.id, namespace, at } satisfies CensusOrder);
  }

  #take(news: CensusNews, isFirst: boolean): void {
    if (isFirst) this.cells.clear();
    let namesChange = isFirst;
    for (const cell of news.cells) {
      namesChange ||= cell.name !== "" && (isEmpty(cell) || !this.cells.has(cell.name));
      if (isEmpty(cell)) this.cells.delete(cell.name);
      else this.cells.set(cell.name, cell);
    }
    if (namesChange) this.names = [...this.cells.keys()].filter(Boolean).sort(naturally);
    this.news = news;
    this.onNews();
  }
}
