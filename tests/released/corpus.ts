/** Keeps what each released commit did with its own examples and commands, and compares today's code with that. */
import { exitCode as exitCodes } from "../../cluster/system/mod.ts";
import { type Outcome, outcomesOf } from "./outcomes.ts";
import type { Scenario } from "./scenarios.ts";

export interface RecordedScenario extends Scenario {
  /** One outcome for each command. Commands share their lists of fields, so an outcome has the index of its list. */
  readonly outcomes: readonly (readonly [exitCode: number, fieldList: number])[];
}

export interface Corpus {
  /** Every command that a release's manual shows, once. */
  readonly documented: readonly string[][];
  readonly scenarios: readonly RecordedScenario[];
  readonly fieldLists: readonly (readonly string[])[];
}

/** These differences are intended. Each matches a line of {@linkcode differencesOf}, and CHANGELOG.md explains it. */
const intendedDifferences: readonly RegExp[] = [
  // The survey now reports errors that this release missed.
  /^da20a67c: chaos survey [^:]*: exits with 4 instead of 0/,
];

const corpusFile = new URL("testdata/corpus.json", import.meta.url);

export function readCorpus(): Corpus {
  return JSON.parse(Deno.readTextFileSync(corpusFile));
}

/** Writes an item on each line, so that a new release adds lines and changes none. */
export function writeCorpus(corpus: Corpus): void {
  const lists = Object.entries<readonly unknown[]>({ ...corpus })
    .map(([name, items]) => `"${name}": [\n${items.map((item) => JSON.stringify(item)).join(",\n")}\n]`);
  Deno.writeTextFileSync(corpusFile, `{\n${lists.join(",\n")}\n}\n`);
}

export function titleOf({ release, commands }: Scenario): string {
  return `${release}: ${commands[0]?.join(" ")}${commands.length > 1 ? `, and ${commands.length - 1} more` : ""}`;
}

/** Returns a line for each changed exit code and each lost field. A new field is no difference. */
export function differencesOf(corpus: Corpus, scenario: RecordedScenario, outcomes: readonly Outcome[]): string[] {
  return scenario.outcomes.flatMap(([exitCode, fieldList], i) => {
    const command = `${scenario.release}: ${scenario.commands[i]?.join(" ")}`;
    const outcome = outcomes[i];
    // A command that failed with its own release, such as `-o json` before it had that flag, promises nothing.
    if (exitCode !== exitCodes.ok && exitCode !== exitCodes.violated) return [];
    const lost = new Set(corpus.fieldLists[fieldList]).difference(new Set(outcome?.fields));
    const lines = [...lost].map((field) => `${command}: lacks ${field}`);
    if (outcome?.exitCode === exitCode) return lines;
    return [
      `${command}: exits with ${outcome?.exitCode} instead of ${exitCode}: ${outcome?.stderr.slice(-300)}`,
      ...lines,
    ];
  }).filter((line) => !intendedDifferences.some((pattern) => pattern.test(line)));
}

/** Runs a scenario with today's code. @returns its differences */
export async function replay(corpus: Corpus, scenario: RecordedScenario): Promise<string[]> {
  return differencesOf(corpus, scenario, await outcomesOf(scenario, "current"));
}
