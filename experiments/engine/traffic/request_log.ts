import type { RequestRow } from "../recording/rows.ts";
import type { TrafficSource } from "./traffic_source.ts";

/** Collects the rows of one traffic. */
export class RequestLog {
  readonly rows: RequestRow[] = [];
  #lastFailure = { endedAtMs: -Infinity, error: "" };
  #lastSuccessAtMs = -Infinity;
  readonly #rowsMax: number;
  #added = 0;
  /** One request in this many has a row. */
  stride = 1;

  /** @param rowsMax whenever the log reaches this length, it drops every second row, and takes half as many from then on */
  constructor(rowsMax = Infinity) {
    this.#rowsMax = rowsMax;
  }

  add(row: RequestRow): void {
    if (this.#added++ % this.stride === 0) this.rows.push(row);
    if (this.rows.length >= this.#rowsMax) {
      for (const kept of this.rows.splice(0).filter((_, i) => i % 2 === 0)) this.rows.push(kept);
      this.stride *= 2;
    }
    const endedAtMs = row.dueMs + row.latencyMs;
    if (row.error === "") this.#lastSuccessAtMs = Math.max(this.#lastSuccessAtMs, endedAtMs);
    else if (endedAtMs >= this.#lastFailure.endedAtMs) this.#lastFailure = { endedAtMs, error: row.error };
  }

  /** Returns the source that reports these rows. */
  asSource(name: string, ending: Pick<TrafficSource, "flush" | "stop" | "finish">): TrafficSource {
    const { rows } = this;
    return {
      name,
      takeRows() {
        ending.flush?.();
        return rows.splice(0);
      },
      get count() {
        return rows.length;
      },
      troubleSince: (atMs) => {
        ending.flush?.();
        return this.#troubleSince(atMs);
      },
      ...ending,
    };
  }

  #troubleSince(atMs: number): string | null {
    if (this.#lastFailure.endedAtMs >= atMs) return this.#lastFailure.error;
    return this.#lastSuccessAtMs >= atMs ? null : "no response";
  }
}
