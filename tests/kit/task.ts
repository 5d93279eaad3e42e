/** The parts that the programs of the tasks share: reading the command line, refusing it, and judging seed by seed. */
import { parseArgs, type ParseArgsOptionsConfig } from "node:util";
import { errorMessage } from "../../base/errors.ts";
import { type SeedArguments, seedsOfArguments, wholeNumberOf } from "./seeds.ts";

/** Ends a task that cannot start with exit code 2, which a failed test does not have. */
export function refuse(reason: string): never {
  console.error(reason);
  Deno.exit(2);
}

/** Reads a task's arguments. Each method refuses bad ones with the reason and the usage. */
export class CommandLine {
  readonly #usage: string;

  /** @param usage the text after `Usage: ` */
  constructor(usage: string) {
    this.#usage = usage;
  }

  refuse(reason: string): never {
    refuse(`${reason}\nUsage: ${this.#usage}`);
  }

  /** Returns the flags of a task that takes other words too. */
  flagsAndWords<const T extends ParseArgsOptionsConfig>(options: T) {
    return this.#orRefuse(() => parseArgs({ args: Deno.args, options, allowPositionals: true }));
  }

  flags<const T extends ParseArgsOptionsConfig>(options: T) {
    return this.#orRefuse(() => parseArgs({ args: Deno.args, options })).values;
  }

  wholeNumber(flag: string, text: string, least = 0): number {
    return this.#orRefuse(() => wholeNumberOf(flag, text, least));
  }

  /** Returns the seeds that the words `[FROM [TO]]` give. */
  seeds(words: readonly string[], defaults: SeedArguments): number[] {
    return this.#orRefuse(() => seedsOfArguments(words, defaults));
  }

  #orRefuse<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      this.refuse(errorMessage(error));
    }
  }
}

/**
 * Judges each seed, and prints its failures at once. If there are any, the task's exit code becomes 1.
 * @param judge returns a line for each failure
 * @returns the number of seeds that failed
 */
export async function judgeSeeds(
  seeds: readonly number[],
  judge: (seed: number) => Promise<readonly string[]>,
): Promise<number> {
  let failed = 0;
  for (const seed of seeds) {
    const failures = await judge(seed);
    if (failures.length === 0) continue;
    console.log(failures.join("\n"));
    failed++;
    Deno.exitCode = 1;
  }
  return failed;
}
