/** Reads the seeds of a generated test. A mistyped number is an error, because a test without seeds would pass. */

export function seedRange(first: number, count: number): number[] {
  return Array.from({ length: count }, (_, i) => first + i);
}

/** @param name the flag or variable that gave the text @throws RangeError */
export function wholeNumberOf(name: string, text: string, least = 0): number {
  const value = Number(text);
  if (text.trim() !== "" && Number.isSafeInteger(value) && value >= least) return value;
  throw new RangeError(`${name} must be a whole number of at least ${least}, and is "${text}"`);
}

/** Returns the seed or the count in an environment variable. @throws RangeError */
export function numberVariable(name: string, byDefault: number): number {
  const text = Deno.env.get(name) ?? "";
  return text === "" ? byDefault : wholeNumberOf(name, text);
}

/** Returns as many seeds as an environment variable says. @throws RangeError */
export function seedsOfVariable(name: string, countByDefault: number, first = 1): number[] {
  return seedRange(first, numberVariable(name, countByDefault));
}

export interface SeedArguments {
  /** Without arguments, the seeds go from 1 to this one. */
  readonly lastByDefault: number;
  /** The lowest seed that the generator takes. It defaults to 1. */
  readonly lowest?: number;
}

/** Reads the arguments `[FROM [TO]]`. FROM alone is one seed. @throws RangeError */
export function seedsOfArguments(words: readonly string[], { lastByDefault, lowest = 1 }: SeedArguments): number[] {
  const [from, to = from, extra] = words;
  if (from === undefined || to === undefined) return seedRange(1, lastByDefault);
  if (extra !== undefined) throw new RangeError(`Nothing may follow FROM and TO, but "${extra}" does`);
  const first = wholeNumberOf("FROM", from, lowest);
  return seedRange(first, wholeNumberOf("TO", to, first) - first + 1);
}

/** Reads a list such as `1-24,30`. @throws RangeError */
export function seedsOfList(text: string): number[] {
  return text.split(",").flatMap((range) => seedsOfArguments(range.split("-"), { lastByDefault: 0, lowest: 0 }));
}

export function batchesOf(seeds: readonly number[], size: number): number[][] {
  return seedRange(0, Math.ceil(seeds.length / size)).map((i) => seeds.slice(i * size, (i + 1) * size));
}
