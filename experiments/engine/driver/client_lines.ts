/** Reads the lines that a client pod prints: `ok ID [SERVER]`, `fail ID`, `unknown ID` and `has ID`. */
import type { LogLine, RequestRow } from "../recording/rows.ts";

export type ClientLine =
  | { readonly word: "has"; readonly id: string }
  | {
    readonly word: "ok" | "fail" | "unknown";
    readonly id: string;
    /** The server of an `ok`, or the reason of a failure. It may be empty. */
    readonly detail: string;
    /** The latency, if the line ends with one such as `12.5ms`. */
    readonly latencyMs: number | undefined;
  };

const reasonLengthMax = 80;

/** Returns undefined for a line that is only output. A sentence that begins with `ok` or `has` has too many words. */
export function parseClientLine(text: string): ClientLine | undefined {
  if (!/^\s*(ok|fail|unknown|has)\s/.test(text)) return undefined;
  const [word, id, ...rest] = text.trim().split(/\s+/);
  if (id === undefined) return undefined;
  if (word === "has") return rest.length === 0 ? { word, id } : undefined;
  const latencyMs = /^\d{1,9}(\.\d+)?ms$/.test(rest.at(-1) ?? "") ? parseFloat(rest.pop() ?? "") : undefined;
  if (word === "ok") return rest.length > 1 ? undefined : { word, id, detail: rest[0] ?? "", latencyMs };
  return { word: word === "fail" ? word : "unknown", id, detail: rest.join(" ").slice(0, reasonLengthMax), latencyMs };
}

/** The kubelet stamps the lines of a followed log in batches this far apart. */
const batchMs = 100;

export interface Operation extends Omit<Extract<ClientLine, { detail: string }>, "word"> {
  readonly word: "ok" | "fail" | "unknown";
  /** The time of the line's batch. */
  readonly atMs: number;
}

/** The lines that one client has printed so far. */
export class ClientHistory {
  readonly operations: Operation[] = [];
  /** When each ID was last read back. */
  readonly #foundAtMs = new Map<string, number>();
  lastOk: Operation | undefined;
  lastFailure: Operation | undefined;

  /** @returns whether the line belongs to the protocol */
  add({ atMs, text }: LogLine): boolean {
    const line = parseClientLine(text);
    if (line === undefined) return false;
    if (line.word === "has") {
      this.#foundAtMs.set(line.id, atMs);
      return true;
    }
    const operation = { ...line, atMs };
    this.operations.push(operation);
    if (line.word === "ok") this.lastOk = operation;
    else this.lastFailure = operation;
    return true;
  }

  get foundCount(): number {
    return this.#foundAtMs.size;
  }

  /** Returns the IDs that were read back since a time. A write that was found before a fault may have been lost in it. */
  foundSince(atMs: number): Set<string> {
    return new Set(this.#foundAtMs.keys().filter((id) => (this.#foundAtMs.get(id) ?? -Infinity) >= atMs));
  }

  /**
   * Returns a row for each operation. The lines of a batch are spread over its time, and an operation without a latency of
   * its own is taken to have begun when the one before it ended. @param isLost is asked for each acknowledged ID
   */
  rows(isLost: (id: string) => boolean): RequestRow[] {
    const rows: RequestRow[] = [];
    let previousMs = -Infinity;
    for (const batch of batchesOf(this.operations)) {
      const atMs = Math.max(batch[0]?.atMs ?? 0, previousMs);
      // A busy kubelet is late with some batches, whose lines then reach back further.
      const fromMs = atMs - previousMs <= 2 * batchMs ? previousMs : atMs - batchMs;
      for (const [i, { word, id, detail, latencyMs: own }] of batch.entries()) {
        const endMs = fromMs + (atMs - fromMs) * (i + 1) / batch.length;
        const latencyMs = own ?? endMs - (previousMs === -Infinity ? fromMs : previousMs);
        previousMs = endMs;
        rows.push({
          dueMs: endMs - latencyMs,
          latencyMs,
          pod: word === "ok" ? detail : "",
          error: word === "ok" ? "" : errorOf({ word, detail }),
          ...word === "ok" && isLost(id) && { lostId: id },
        });
      }
    }
    return rows;
  }
}

export function errorOf({ word, detail }: Pick<Operation, "word" | "detail">): string {
  return detail === "" ? word : `${word}: ${detail}`;
}

/** The kubelet may copy two batches in quick succession, which then count as one. */
function batchesOf(operations: readonly Operation[]): Operation[][] {
  const batches: Operation[][] = [];
  for (const each of operations) {
    const open = batches.at(-1);
    if (open?.[0] !== undefined && each.atMs - open[0].atMs < batchMs / 4) open.push(each);
    else batches.push([each]);
  }
  return batches;
}
