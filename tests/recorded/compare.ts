/** Keeps the recordings in `testdata/outputs`, and compares today's outputs with them. */
import { existsSync } from "node:fs";
import type { Case } from "./cases.ts";
import { type Recording, recordingOf } from "./recording.ts";
import { outputOf } from "./run.ts";

const directory = new URL("testdata/outputs/", import.meta.url);
const parts = ["data", "text"] as const;
/** A difference shows at most this many lines of each side. */
const shownLinesMax = 6;

export interface Difference {
  readonly part: keyof Recording;
  readonly lines: readonly string[];
}

export function readRecording(name: string): Recording {
  const read = (part: keyof Recording) => {
    const file = new URL(`${name}.${part}`, directory);
    return existsSync(file) ? Deno.readTextFileSync(file) : "";
  };
  return { data: read("data"), text: read("text") };
}

export function writeRecording(name: string, recording: Recording): void {
  for (const part of parts) Deno.writeTextFileSync(new URL(`${name}.${part}`, directory), recording[part]);
}

/** Returns the files of recordings that belong to no case. */
export function strayFiles(cases: readonly Case[]): string[] {
  const wanted = new Set(cases.flatMap(({ name }) => parts.map((part) => `${name}.${part}`)));
  return Array.from(Deno.readDirSync(directory), ({ name }) => name).filter((name) => !wanted.has(name));
}

export function differencesOf(recorded: Recording, current: Recording): Difference[] {
  return parts.filter((part) => recorded[part] !== current[part]).map((part) => {
    const lines = [
      ...linesOnlyIn(recorded[part], current[part]).map((line) => `- ${line}`),
      ...linesOnlyIn(current[part], recorded[part]).map((line) => `+ ${line}`),
    ];
    return { part, lines: lines.length > 0 ? lines : ["The same lines have another order or number."] };
  });
}

function linesOnlyIn(text: string, other: string): string[] {
  return [...new Set(text.split("\n")).difference(new Set(other.split("\n")))].slice(0, shownLinesMax);
}

export function differenceText(name: string, { part, lines }: Difference): string {
  return [`${name}.${part} differs:`, ...lines.map((line) => `  ${line}`)].join("\n");
}

/** Registers a test for each case. */
export function testCases(cases: readonly Case[]): void {
  for (const each of cases) {
    Deno.test(`${each.name} gives its recorded output`, async () => {
      const differences = differencesOf(readRecording(each.name), recordingOf(each.args, await outputOf(each)));
      if (differences.length === 0) return;
      const advice = `If that is intended, run: deno task recorded --record ${each.name}`;
      throw new Error([...differences.map((one) => differenceText(each.name, one)), advice].join("\n"));
    });
  }
}
