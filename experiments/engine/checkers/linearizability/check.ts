import type { RegisterOperation, RegisterValue } from "./history.ts";
import { searchOneKey } from "./search.ts";

/**
 * Checks whether a history of concurrent register operations is linearizable. It uses Wing and Gong's search ("Testing
 * and Verifying Concurrent Objects", 1993) with Lowe's memoization of (state, done set) ("Testing for Linearizability",
 * 2017). Keys are checked separately, which is sound because linearizability is local (Herlihy and Wing, 1990).
 *
 * Every write has a unique value, so a value identifies a version. A conditional write can thus compare values, and a
 * write without a response needs no version.
 */

export type * from "./history.ts";

export interface CheckOptions {
  /** The maximum number of search steps over all keys. */
  readonly stepsMax?: number;
  /** The values that a key may hold at first. By default it does not exist. */
  readonly initial?: (key: string) => readonly RegisterValue[];
}

export type LinearizabilityResult =
  | { readonly verdict: "linearizable"; readonly steps: number }
  | {
    readonly verdict: "violated";
    readonly steps: number;
    readonly key: string;
    readonly history: readonly RegisterOperation[];
  }
  /** The search reached its step limit, so nothing is proven. */
  | { readonly verdict: "undecided"; readonly steps: number; readonly key: string };

export const defaultStepsMax = 20_000_000;

export function checkLinearizable(
  history: readonly RegisterOperation[],
  options: CheckOptions = {},
): LinearizabilityResult {
  const stepsMax = options.stepsMax ?? defaultStepsMax;
  let steps = 0;
  const byKey = Map.groupBy(history, (operation) => operation.key);
  for (const key of [...byKey.keys()].sort()) {
    const operations = [...byKey.get(key) ?? []].sort((a, b) => a.calledAt - b.calledAt);
    const initials = options.initial?.(key) ?? [null];
    let explained = false;
    for (const initial of initials) {
      const found = searchOneKey(operations, initial, stepsMax - steps);
      steps += found.steps;
      if (found.result === "exhausted") return { verdict: "undecided", steps, key };
      if (found.result === "explained") {
        explained = true;
        break;
      }
    }
    if (!explained) return { verdict: "violated", steps, key, history: operations };
  }
  return { verdict: "linearizable", steps };
}
