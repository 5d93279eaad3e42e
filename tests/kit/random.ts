/**
 * The random choices of generated tests. Recorded answers and planted faults belong to seeds, so a function here must
 * keep the number and the order of its draws.
 */
import { type Prng, prng } from "../../base/prng.ts";

/** Both a `Prng` and a platform's `Random` are a source of draws. */
export type Source = Pick<Prng, "next" | "int">;

/** A choice may be `undefined`. @throws RangeError if there is none */
export function pick<const T>(random: Source, choices: readonly T[]): T {
  if (choices.length === 0) throw new RangeError("Cannot pick from an empty list");
  return choices[random.int(choices.length)] as T;
}

export function chance(random: Source, probability: number): boolean {
  return random.next() < probability;
}

/** Returns a whole number from `least` to `most`, both included. */
export function between(random: Source, least: number, most: number): number {
  return least + random.int(most - least + 1);
}

/** Returns `count` different choices in random order, or all if there are fewer. */
export function sample<T>(random: Source, choices: readonly T[], count: number): T[] {
  const left = [...choices];
  return Array.from({ length: count }).flatMap(() => left.splice(random.int(left.length), 1));
}

export function shuffled<T>(random: Source, items: readonly T[]): T[] {
  return items.map((item) => ({ item, key: random.next() })).sort((a, b) => a.key - b.key).map(({ item }) => item);
}

/** This is {@linkcode pick} with its source bound, for a generator that draws in no other way. */
export type Choose = <T>(...choices: readonly T[]) => T;

/** @param source a seed, or a source that the caller draws from too */
export function chooser(source: number | Source): Choose {
  const random = typeof source === "number" ? prng(source) : source;
  return (...choices) => pick(random, choices);
}
