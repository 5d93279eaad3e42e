/** Judges traffic to the store while it runs, and keeps only counts, so that memory stays level. */
import type { Clock } from "../../../platform/mod.ts";
import { LatencyHistogram } from "../../report/histogram.ts";
import { checkLinearizable, type RegisterOperation } from "./linearizability/check.ts";
import { drawHistory, reduceHistory } from "./linearizability/reduce.ts";
import type { WatchFindings } from "./watch_audit.ts";

/** The checker's step limit per window. A window that exceeds it is reported as undecided. */
const stepsPerWindow = 5_000_000;
/** The store fails the liveness check if no write is acknowledged for this long. */
export const maxWriteStallMs = 60_000;

export interface WindowChecks {
  readonly sent: number;
  /** The operations that were not sent, because too many were in flight. */
  readonly shed: number;
  readonly operations: {
    readonly reads: number;
    readonly acknowledgedWrites: number;
    readonly refused: number;
    readonly unknown: number;
    readonly untried: number;
  };
  /** Latency from each operation's due time, excluding operations with an unknown outcome. */
  readonly latencyMs: { readonly p50: number; readonly p99: number; readonly p999: number; readonly max: number };
  /** The longest time without an acknowledged write. More than a minute fails the run. */
  readonly longestPauseMs: number;
  readonly linearizable: {
    readonly verdict: "linearizable" | "violated" | "undecided";
    /** The number of checked windows. Each has its own keys, all of which were checked. */
    readonly windows: number;
    readonly undecidedWindows: number;
    readonly operations: number;
    readonly checkMs: number;
    readonly counterexample: string | null;
  };
  readonly lostAcknowledgedWrites: number;
  readonly watches: WatchFindings & {
    readonly watchers: number;
    readonly events: number;
    readonly resumes: number;
    /** The number of compaction errors. The compacted events do not count as missing. */
    readonly relists: number;
  };
}

/** Counts the outcomes of operations, their latency, and the longest time without an acknowledged write. */
export class OperationTally {
  readonly #counts = { reads: 0, acknowledgedWrites: 0, refused: 0, unknown: 0, untried: 0 };
  readonly #latency = new LatencyHistogram();
  #lastAckAt: number;
  #longestPauseMs = 0;

  constructor(startedAt: number) {
    this.#lastAckAt = startedAt;
  }

  add({ outcome, returnedAt }: RegisterOperation, { dueAt, untried }: { dueAt: number; untried: boolean }): void {
    const names = { unknown: "unknown", read: "reads", refused: "refused", done: "acknowledgedWrites" } as const;
    this.#counts[untried ? "untried" : names[outcome.kind]]++;
    if (outcome.kind === "unknown") return;
    this.#latency.record(returnedAt - dueAt);
    if (outcome.kind !== "done") return;
    this.#longestPauseMs = Math.max(this.#longestPauseMs, returnedAt - this.#lastAckAt);
    this.#lastAckAt = returnedAt;
  }

  /** @param now counts the current pause, which would go unrecorded if no write ever succeeded again */
  figures(now: number): Pick<WindowChecks, "operations" | "latencyMs" | "longestPauseMs"> {
    const { p50, p99, p999, max } = this.#latency.summary("ms");
    return {
      operations: { ...this.#counts },
      latencyMs: { p50, p99, p999, max },
      longestPauseMs: Math.round(Math.max(this.#longestPauseMs, now - this.#lastAckAt)),
    };
  }
}

export const noWindows: WindowChecks["linearizable"] = {
  verdict: "linearizable",
  windows: 0,
  undecidedWindows: 0,
  operations: 0,
  checkMs: 0,
  counterexample: null,
};

/** Checks one more window, each of whose keys begins as absent, and returns the verdict on all so far. */
export function withWindow(
  before: WindowChecks["linearizable"],
  operations: readonly RegisterOperation[],
  clock: Pick<Clock, "monotonic">,
): WindowChecks["linearizable"] {
  const began = clock.monotonic();
  const result = checkLinearizable(operations, { stepsMax: stepsPerWindow });
  const checkMs = before.checkMs + clock.monotonic() - began;
  const undecidedWindows = before.undecidedWindows + (result.verdict === "undecided" ? 1 : 0);
  const counterexample = before.counterexample ??
    (result.verdict === "violated" ? `${result.key}\n${drawHistory(reduceHistory(result.history))}` : null);
  return {
    verdict: counterexample !== null ? "violated" : undecidedWindows > 0 ? "undecided" : "linearizable",
    windows: before.windows + 1,
    undecidedWindows,
    operations: before.operations + operations.length,
    checkMs,
    counterexample,
  };
}
