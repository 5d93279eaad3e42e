import type { RequestRow } from "../recording/rows.ts";
import type { TrafficSource } from "./traffic_source.ts";

/** Collects the rows of one traffic. */
export class RequestLog {
  readonly rows: RequestRow[] = [];
  #lastFailure = { endedAtMs: -Infinity, error: "" };
  #lastSuccessAtMs = -Infinity;

  add(row: RequestRow): void {
    this.rows.push(row);
    const endedAtMs = row.dueMs + row.latencyMs;
    if (row.error === "") this.#lastSuccessAtMs = Math.max(this.#lastSuccessAtMs, endedAtMs);
    else if (endedAtMs >= this.#lastFailure.endedAtMs) this.#lastFailure = { endedAtMs, error: row.error };
  }

  /** Returns the source that reports these rows. */
  asSource(name: string, ending: Pick<TrafficSource, "flush" | "stop" | "finish">): TrafficSource {
    const { rows } = this;
    return {
      name,
      takeRows: () => rows.splice(0),
      get count() {
        return rows.length;
      },
      troubleSince: (atMs) => this.#troubleSince(atMs),
      ...ending,
    };
  }

  #troubleSince(atMs: number): string | null {
    if (this.#lastFailure.endedAtMs >= atMs) return this.#lastFailure.error;
    return this.#lastSuccessAtMs >= atMs ? null : "no response";
  }
}
