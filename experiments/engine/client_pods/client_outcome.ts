/** Judges a client pod that has ended: whether it has passed, which writes are lost, and what that count leaves in doubt. */
import type { DoubtCode } from "../../report/doubts.ts";
import { timerText } from "../analysis/causes.ts";
import type { PodTraffic } from "../experiment_file/types.ts";
import type { RunDoubt } from "../recording/run_doubt.ts";
import { batchMs, type ClientHistory } from "./client_lines.ts";
import type { ClientEnd } from "./client_pod.ts";
import { registerGrammar } from "./register_lines.ts";

/** A shell that leaves its trap with a bare `exit` has the code of the SIGTERM that it handled. */
const sigtermExitCode = 143;
const grammar = '"ok ID [SERVER] [LATENCY]", "fail ID", "unknown ID" or "has ID"';

export interface ClientOutcome {
  readonly acknowledged: number;
  /** The IDs that were acknowledged and not read back, or null if they are unknown. */
  readonly lost: ReadonlySet<string> | null;
  readonly duplicates: number;
  readonly refusedButPresent: number;
  readonly failure: string | undefined;
  readonly caveats: readonly RunDoubt[];
}

export interface OutcomeContext {
  readonly traffic: Pick<PodTraffic, "name" | "pod">;
  readonly stepTimes: { readonly beganAtMs: number; readonly endedAtMs: number };
  readonly hasLimitOnLost: boolean;
  /** The client's last lines outside the protocol, as the end of a message. */
  readonly tail: string;
}

export function outcomeOf(history: ClientHistory, end: ClientEnd, context: OutcomeContext): ClientOutcome {
  const { traffic, stepTimes, hasLimitOnLost, tail } = context;
  const { operations, unclear, wordy } = history;
  const askedAtMs = "askedAtMs" in end ? end.askedAtMs : undefined;
  // The margin keeps a prompt read-back whose stamp is a little early.
  const readBackFromMs = askedAtMs === undefined ? stepTimes.endedAtMs : askedAtMs - batchMs;
  const countsFromMs = readBackFromMs === Infinity ? -Infinity : readBackFromMs;
  const found = history.foundSince(countsFromMs);
  const acknowledged = history.idsOf("ok");
  const hasOnlyRegisters = history.registers !== null && acknowledged.size === 0;
  const hasOperations = operations.length > 0;
  const unclearText = `${unclear.text} that should be ${hasOnlyRegisters ? registerGrammar : grammar}`;
  // A load generator may print such a line by chance, and is still judged by its exit code.
  const isUnclear = unclear.count > 0 &&
    (hasOperations || history.foundCount > 0 || hasLimitOnLost || hasOnlyRegisters);
  // Lines that were not understood may be the read-back, so they are named before its absence is.
  const failure =
    failureOf(end, traffic, { hasOperations, hasReadBack: found.size > 0 || isUnclear || hasOnlyRegisters, tail }) ??
      (isUnclear ? `it printed ${unclearText}` : undefined);
  const lost = hasOperations && !hasOnlyRegisters && failure === undefined ? acknowledged.difference(found) : null;

  const caveats: RunDoubt[] = [];
  const caveat = (code: DoubtCode, words: string, touches?: RunDoubt["touches"]) =>
    caveats.push({ code, text: `${traffic.name} ${words}.`, ...touches && { touches } });
  if (unclear.count > 0 && !isUnclear) {
    caveat("client-output-unclear", `was judged by its exit code alone, but printed ${unclearText}`);
  }
  if (wordy.count > 0) {
    caveat(
      "client-output-unclear",
      `printed ${wordy.text} with too many words. Each counts as a write without a server`,
    );
  }
  if (
    (!hasOperations || hasOnlyRegisters) && failure === undefined && "atMs" in end && end.atMs < stepTimes.endedAtMs
  ) {
    caveat(
      "client-absent",
      "exited before the last step had ended, so it did not see all of the steps",
      hasOnlyRegisters ? "data" : "checks",
    );
  }
  if ((operations[0]?.atMs ?? -Infinity) > stepTimes.beganAtMs) {
    caveat("client-began-late", "printed its first operation only after the first step had begun");
  }
  if (lost !== null && askedAtMs === undefined) {
    caveat(
      "early-read-back",
      "read back and exited before SIGTERM, so lost leaves out the writes that the database gave up later",
      "data",
    );
  }
  if (lost !== null && lost.size > 0) {
    if (history.firstFoundAtMs < readBackFromMs) {
      caveat("read-back-unclear", 'printed "has" before it was asked to, which does not count');
    }
    const strangers = found.difference(new Set(operations.map(({ id }) => id)));
    // One ID that was never written is how a client shows that it has looked.
    if (strangers.size > 1) {
      caveat(
        "read-back-unclear",
        `read back ${strangers.size} IDs that are in none of its operations, such as "${firstOf(strangers)}". ` +
          `If that is another spelling of an ID such as "${firstOf(lost)}", lost is too high`,
      );
    }
  }
  const duplicates = history.foundTwiceSince(countsFromMs).intersection(history.idsOf("ok", "fail", "unknown"));
  if (duplicates.size > 0) {
    caveat(
      "unexpected-writes",
      `read back ${duplicates.size} of its writes more than once. The first duplicate is "${firstOf(duplicates)}"`,
    );
  }
  // A write that failed and was sent again may well be there.
  const refused = history.idsOf("fail").difference(history.idsOf("ok", "unknown")).intersection(found);
  if (refused.size > 0) {
    caveat(
      "unexpected-writes",
      `read back ${refused.size} of its refused writes, such as "${firstOf(refused)}". ` +
        'After a timeout, a client should print "unknown" and not "fail"',
    );
  }
  return {
    acknowledged: acknowledged.size,
    lost,
    duplicates: duplicates.size,
    refusedButPresent: refused.size,
    failure,
    caveats,
  };
}

function firstOf(ids: ReadonlySet<string>): string {
  return ids.values().next().value ?? "";
}

/** Says why a client has not passed. One that prints operations must read back, and any other must exit with 0. */
export function failureOf(
  end: ClientEnd,
  { pod: { graceMs } }: { readonly pod: Pick<PodTraffic["pod"], "graceMs"> },
  { hasOperations, hasReadBack, tail }: {
    readonly hasOperations: boolean;
    readonly hasReadBack: boolean;
    readonly tail: string;
  },
): string | undefined {
  if ("failure" in end) return end.failure;
  const { exitCode, isKilledLate } = end;
  const wasAsked = end.askedAtMs !== undefined;
  if (isKilledLate) return `it had not exited ${timerText(graceMs)} after SIGTERM (pod.grace), and was killed`;
  const isClean = exitCode === 0 || hasReadBack && wasAsked && exitCode === sigtermExitCode;
  // The last output can explain only an exit that the client chose.
  if (!isClean) {
    return `it ${wasAsked ? `exited with ${exitCode} after SIGTERM` : `ended with exit code ${exitCode}`}${tail}`;
  }
  if (!hasOperations || hasReadBack) return undefined;
  if (!wasAsked) return "it exited before it was asked to read back";
  return `it printed no line "has ID" after SIGTERM${tail === "" ? "" : `. Its last output was${tail}`}`;
}
