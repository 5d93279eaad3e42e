/** Reads the lines that a client pod prints: `ok ID [SERVER]`, `fail ID`, `unknown ID` and `has ID`. */
import { withoutUrlCredentials } from "../../input/placeholders.ts";
import type { LogLine, RegisterLine, RequestRow } from "../recording/rows.ts";
import { parseRegisterLine, resemblesRegisterLine } from "./register_lines.ts";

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
const quotedLengthMax = 120;

/** Go prints a duration in the unit that suits it, such as `800µs` or `1m2.5s`. */
const unitsMs: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  "\u00b5s": 1e-3,
  "\u03bcs": 1e-3,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
};
const durationPart = /(\d{1,12}(?:\.\d+)?(?:e-\d+)?)(ns|[u\u00b5\u03bc]s|ms|s|m|h)/gy;

/** Returns undefined unless the whole word is a duration. */
function latencyOf(word = ""): number | undefined {
  const parts = [...word.matchAll(durationPart)];
  if (parts.length === 0 || parts.map(([text]) => text).join("") !== word) return undefined;
  return parts.reduce((sum, [, number, unit = ""]) => sum + Number(number) * (unitsMs[unit] ?? 0), 0);
}

/** Returns undefined for a line outside the protocol. A sentence that begins with `ok` or `has` has too many words. */
export function parseClientLine(text: string, mask = (reason: string) => reason): ClientLine | undefined {
  if (!/^\s*(ok|fail|unknown|has)\s/.test(text)) return undefined;
  const [word, id, ...rest] = text.trim().split(/\s+/);
  if (id === undefined) return undefined;
  if (word === "has") return rest.length === 0 ? { word, id } : undefined;
  const latencyMs = latencyOf(rest.at(-1));
  if (latencyMs !== undefined) rest.pop();
  const detail = withoutUrlCredentials(rest.join(" "));
  if (word === "ok") return rest.length > 1 ? undefined : { word, id, detail, latencyMs };
  return { word: word === "fail" ? word : "unknown", id, detail: mask(detail).slice(0, reasonLengthMax), latencyMs };
}

/** Capitals count only in an `OK` with a number, because tools print `OK` and `Unknown host` of their own accord. */
function resemblesProtocol(text: string): boolean {
  return /^\s*(ok|fail|unknown|has)([\s:,=]|$)/.test(text) || /^\s*ok[\s:,=]+[^\s\d:,=]*\d/i.test(text);
}

/** Counts the lines of one kind, and keeps the first for a message. */
export class LineTally {
  count = 0;
  #first = "";

  add(text: string): void {
    if (this.count++ === 0) this.#first = text.trim().slice(0, quotedLengthMax);
  }

  /** Returns words such as `5 lines (the first is "ok")`. */
  get text(): string {
    return this.count === 1 ? `1 line ("${this.#first}")` : `${this.count} lines (the first is "${this.#first}")`;
  }
}

/** The kubelet stamps the lines of a followed log in batches this far apart. */
export const batchMs = 100;

export interface ClientOperation extends Omit<Extract<ClientLine, { detail: string }>, "word"> {
  readonly word: "ok" | "fail" | "unknown";
  /** The time of the line's batch. */
  readonly atMs: number;
}

/** The lines that one client has printed so far. */
export class ClientHistory {
  readonly operations: ClientOperation[] = [];
  /** Each of these is also among the operations, with an empty ID. It is null for a client without the check. */
  readonly registers: RegisterLine[] | null;
  /** When each ID was last read back. */
  readonly #foundAtMs = new Map<string, number>();
  /** When an ID was read back for the last time but one. */
  readonly #foundBeforeAtMs = new Map<string, number>();
  /** The lines that begin as those of the protocol do, and were not understood. */
  readonly unclear = new LineTally();
  /** The `ok` lines with too many words, which count without a server. */
  readonly wordy = new LineTally();
  lastOk: ClientOperation | undefined;
  lastFailure: ClientOperation | undefined;
  /** The time of the first `has`. */
  firstFoundAtMs = Infinity;
  lastReadAtMs: number | undefined;
  /** Whether a client without the check has printed a line of a register. */
  lacksCheck = false;

  readonly #mask: (text: string) => string;

  /** @param mask hides secrets in a text before it is shortened */
  constructor(check?: "registers", mask = (text: string) => text) {
    this.#mask = mask;
    this.registers = check === undefined ? null : [];
  }

  /** @returns whether the line belongs to the protocol */
  add({ atMs, text }: LogLine): boolean {
    const line = parseClientLine(text, this.#mask) ?? this.#parseWordy(text) ?? this.#addRegisterLine(text, atMs);
    if (line === undefined) {
      if (resemblesProtocol(text) || this.registers !== null && resemblesRegisterLine(text)) {
        this.unclear.add(this.#mask(text));
      }
      return false;
    }
    if (line.word === "has") {
      const beforeMs = this.#foundAtMs.get(line.id);
      if (beforeMs !== undefined) this.#foundBeforeAtMs.set(line.id, beforeMs);
      this.#foundAtMs.set(line.id, atMs);
      this.firstFoundAtMs = Math.min(this.firstFoundAtMs, atMs);
      return true;
    }
    const operation = { ...line, atMs };
    this.operations.push(operation);
    if (line.word === "ok") this.lastOk = operation;
    else this.lastFailure = operation;
    return true;
  }

  /**
   * Reads `ok 21 db-1 after retry` as a write. That needs a digit in the ID and an earlier operation, because
   * `ok so far so good` is a sentence, and `ok 1 - it connects` is how a test in TAP's format begins.
   */
  #parseWordy(text: string): ClientLine | undefined {
    if (this.operations.length === 0 || !/^\s*ok\s/.test(text)) return undefined;
    const [, id = "", ...rest] = text.trim().split(/\s+/);
    if (!/\d/.test(id)) return undefined;
    this.wordy.add(this.#mask(text));
    return { word: "ok", id, detail: "", latencyMs: latencyOf(rest.at(-1)) };
  }

  #addRegisterLine(text: string, atMs: number): ClientLine | undefined {
    const line = parseRegisterLine(text);
    if (line === undefined) return undefined;
    if (this.registers === null) {
      this.lacksCheck = true;
      return undefined;
    }
    this.registers.push(line);
    const latencyMs = (line.endSeconds - line.startSeconds) * 1_000;
    if (line.word === "read") this.lastReadAtMs = atMs - latencyMs;
    return { word: line.word === "read" ? "ok" : line.outcome, id: "", detail: "", latencyMs };
  }

  /** Returns the IDs of the operations that were printed with one of these words. */
  idsOf(...words: ClientOperation["word"][]): Set<string> {
    return new Set(
      this.operations.values().filter(({ word, id }) => id !== "" && words.includes(word)).map(({ id }) => id),
    );
  }

  foundTwiceSince(atMs: number): Set<string> {
    return new Set(this.#foundBeforeAtMs.entries().filter(([, beforeMs]) => beforeMs >= atMs).map(([id]) => id));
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
   * its own is taken to have begun when the one before it ended. A lost ID marks only its first `ok`.
   * @param isLost is asked for each acknowledged ID
   */
  rows(isLost: (id: string) => boolean): RequestRow[] {
    const rows: RequestRow[] = [];
    const marked = new Set<string>();
    let previousMs = -Infinity;
    for (const batch of batchesOf(this.operations)) {
      const atMs = Math.max(batch[0]?.atMs ?? 0, previousMs);
      // A busy kubelet is late with some batches, whose lines then reach back further.
      const fromMs = atMs - previousMs <= 2 * batchMs ? previousMs : atMs - batchMs;
      for (const [i, { word, id, detail, latencyMs: own }] of batch.entries()) {
        const endMs = fromMs + (atMs - fromMs) * (i + 1) / batch.length;
        const latencyMs = own ?? endMs - (previousMs === -Infinity ? fromMs : previousMs);
        previousMs = endMs;
        const isMarked = word === "ok" && !marked.has(id) && isLost(id);
        if (isMarked) marked.add(id);
        rows.push({
          dueMs: endMs - latencyMs,
          latencyMs,
          pod: word === "ok" ? detail : "",
          error: word === "ok" ? "" : errorOf({ word, detail }),
          ...isMarked && { lostId: id },
        });
      }
    }
    return rows;
  }
}

export function errorOf({ word, detail }: Pick<ClientOperation, "word" | "detail">): string {
  return detail === "" ? word : `${word}: ${detail}`;
}

/** The kubelet may copy two batches in quick succession, which then count as one. */
function batchesOf(operations: readonly ClientOperation[]): ClientOperation[][] {
  const batches: ClientOperation[][] = [];
  for (const each of operations) {
    const open = batches.at(-1);
    if (open?.[0] !== undefined && each.atMs - open[0].atMs < batchMs / 4) open.push(each);
    else batches.push([each]);
  }
  return batches;
}
