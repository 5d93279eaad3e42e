import { until } from "../../platform/deno/test_wait.ts";

/** Asks until the answer is neither undefined nor false: controllers work in their own time. */
export function eventually<T>(what: string, ask: () => Promise<T | undefined | false>): Promise<T> {
  return until(ask, { description: what, intervalMs: 20 });
}
