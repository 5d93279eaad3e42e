import { must } from "../../../../base/assert.ts";
import type { Prng } from "../../../../base/prng.ts";

export function pick<const T>(random: Prng, choices: readonly T[]): T {
  return must(choices[random.int(choices.length)], "there is a choice");
}

export function chance(random: Prng, probability: number): boolean {
  return random.next() < probability;
}

/** Returns `count` different choices. */
export function sample<T>(random: Prng, choices: readonly T[], count: number): T[] {
  const left = [...choices];
  return Array.from({ length: count }, () => left.splice(random.int(left.length), 1)).flat();
}
