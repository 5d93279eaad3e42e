import type { Choose } from "../kit/random.ts";

/** Calls one of the functions. */
export function oneOf<T>(pick: Choose, ...choices: readonly (() => T)[]): T {
  return pick(...choices)();
}

export function rarely<T>(pick: Choose, oneIn: number, rare: T, usual: T): T {
  return pick(rare, ...Array.from({ length: oneIn - 1 }, () => usual));
}
