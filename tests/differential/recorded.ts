/** Keeps the exact texts that each known difference excuses, so that a pattern cannot excuse a new response. */
import { createHash } from "node:crypto";
import { type Difference, separator } from "./compare.ts";

export interface Observation extends Difference {
  readonly group: string;
  readonly name: string;
}

export interface RecordedTexts {
  /** The shortest difference of the entry, or a hand-written one for a rare entry. `deviations_test.ts` plants changes in it. */
  example: Observation;
  texts: string[];
}

/** The records by the `reason` of their entry. */
export type Recorded = Record<string, RecordedTexts>;

const file = new URL("recorded.json", import.meta.url);
const textLengthMax = 160;

export const recorded: Recorded = JSON.parse(Deno.readTextFileSync(file));

export function writeRecorded(records: Recorded): void {
  const entries = Object.entries(records).sort(([a], [b]) => a < b ? -1 : 1)
    .map(([reason, { example, texts }]) => [reason, { example, texts: [...new Set(texts)].sort() }]);
  Deno.writeTextFileSync(file, `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`);
}

/** Returns Kubernetes's side of a difference and ours, without the step of a scenario in which it was seen. */
export function sidesOf(detail: string): string[] {
  return detail.replace(/ \(step \d+\)$/, "").split(separator);
}

/** Returns the text under which a difference is recorded. A long one is shortened, and ends with its hash. */
export function recordedText({ category, detail }: Difference): string {
  // Both sides of a message are about the same causes, and Kubernetes's wording can depend on the order of a Go map.
  const sides = sidesOf(detail).slice(category === "message" ? 1 : 0);
  const text = sides.map((side) => side.split("; ").sort().join("; ")).join(separator)
    .replace(/(?<=resourceVersion\\*":\\*"|\bcase-)\d+/g, "N");
  if (text.length <= textLengthMax) return `${category} ${text}`;
  const hash = createHash("sha256").update(text).digest("hex").slice(0, 12);
  return `${category} ${text.slice(0, textLengthMax / 2)}... ${hash}`.toWellFormed();
}
