/**
 * A doubt is anything that an answer leaves out, assumes or doubts. One table says whether its code can change the
 * answer. To add a code, add a row to a file of `doubt_rows/`, or a file of rows to `doubtGroups`.
 */
import { closestSpelling, ValueError } from "../../base/values/mod.ts";
import { ofBenchmarks } from "./doubt_rows/benchmarks.ts";
import { ofCapacity } from "./doubt_rows/capacity.ts";
import { ofInput } from "./doubt_rows/input.ts";
import type { DoubtRow } from "./doubt_rows/row.ts";
import { ofRuns } from "./doubt_rows/runs.ts";
import { ofSubjects } from "./doubt_rows/subjects.ts";
import { ofSurveys } from "./doubt_rows/surveys.ts";

/** The table, under the headings of the manual's list. No two groups share a code. */
export const doubtGroups = {
  "Manifests and dumps": ofInput,
  "Runs of an experiment": ofRuns,
  "Kubernetes and your own cluster": ofSubjects,
  "Surveys": ofSurveys,
  "Benchmarks": ofBenchmarks,
  "Capacity answers": ofCapacity,
} as const;

type KeysOfEach<Rows> = Rows extends unknown ? keyof Rows : never;

export type DoubtCode = KeysOfEach<typeof doubtGroups[keyof typeof doubtGroups]>;

export interface Doubt {
  readonly code: DoubtCode;
  /** One or more sentences about this case. */
  readonly text: string;
}

const table: ReadonlyMap<string, DoubtRow> = new Map(Object.values(doubtGroups).flatMap(Object.entries));

export const doubtCodes: readonly DoubtCode[] = [...table.keys()].filter(isDoubtCode);

export function isDoubtCode(text: string): text is DoubtCode {
  return table.has(text);
}

/** A code can change the answer unless its row says otherwise. So can a code without a row. */
export function canChangeAnswer(code: string): boolean {
  return table.get(code)?.harmless === undefined;
}

/**
 * Returns the doubts that forbid exit code 0.
 * @param doubts those that touch a figure which is judged
 * @param accepted the codes of `--accept` and `accept:`
 */
export function openDoubts<T extends { readonly code: string }>(
  doubts: readonly T[],
  accepted: readonly string[],
): T[] {
  return doubts.filter(({ code }) => canChangeAnswer(code) && !accepted.includes(code));
}

/** A report lists the doubts that touch a figure which is judged, and can change its answer. */
export interface ReportedDoubt extends Doubt {
  readonly accepted: boolean;
}

/** Returns each such doubt once. @param doubts those that touch a figure which is judged */
export function reportedDoubts(doubts: readonly Doubt[], accepted: readonly string[] = []): ReportedDoubt[] {
  const distinct = new Map(openDoubts(doubts, []).map((each) => [`${each.code} ${each.text}`, each]));
  return [...distinct.values()].map(({ code, text }) => ({ code, text, accepted: accepted.includes(code) }));
}

export function isOpen({ accepted }: ReportedDoubt): boolean {
  return !accepted;
}

/** Returns the doubt's text with its code, by which it is accepted. */
export function doubtText({ code, text, accepted }: ReportedDoubt): string {
  return `${text} [${code}${accepted ? ", accepted" : ""}]`;
}

/** Reads a code that the user accepts. A harmless one is taken too, since a row may become harmless. @throws ValueError */
export function parseDoubtCode(text: string): DoubtCode {
  if (isDoubtCode(text)) return text;
  const closest = closestSpelling(text, doubtCodes);
  throw new ValueError(`No such code. ${closest === null ? "docs/codes.md lists them." : `Did you mean ${closest}?`}`);
}

/** Returns a sentence that says how to accept these doubts, or "" if there are none. */
export function acceptanceHint(doubts: readonly { readonly code: string }[]): string {
  const flags = [...new Set(doubts.map(({ code }) => `--accept ${code}`))];
  return flags.length === 0 ? "" : `If that does not matter to you, add \`${flags.join(" ")}\`.`;
}
