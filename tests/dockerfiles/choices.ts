import { chooser } from "../sim/pod_life/generate.ts";

/** Draws one of the choices, of which there must be at least one. */
export type Choose = <T>(...choices: readonly T[]) => T;

/** Returns a seed's `Choose`, which also takes lists that are put together at run time. */
export function listChooser(seed: number): Choose {
  return chooser(seed) as Choose;
}

/** Calls one of the functions. */
export function oneOf<T>(pick: Choose, ...choices: readonly (() => T)[]): T {
  return pick(...choices)();
}

export function rarely<T>(pick: Choose, oneIn: number, rare: T, usual: T): T {
  return pick(rare, ...Array.from({ length: oneIn - 1 }, () => usual));
}
