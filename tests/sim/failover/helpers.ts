import { must } from "../../../base/assert.ts";
import type { Prng } from "../../../base/prng.ts";
import { StoreError } from "../../../store/mod.ts";

export function pick<T>(random: Prng, choices: readonly T[]): T {
  return must(choices[random.int(choices.length)], "there is a choice");
}

/** For requests that may fail while there are faults. Any other exception is a bug. */
export function ignoreStoreError(error: unknown): undefined {
  if (!(error instanceof StoreError)) throw error;
}
