import { setTimeout as delay } from "node:timers/promises";
import { until } from "../../platform/deno/test_wait.ts";

/** Upstream waits for up to five minutes. A pod's restarts take over a minute on a busy machine. */
const timeoutMs = 120_000;

/** Asks until the answer is neither undefined nor false, less often as time passes: controllers work in their own time. */
export function eventually<T>(what: string, ask: () => Promise<T | undefined | false>): Promise<T> {
  const startedAt = performance.now();
  return until(async () => {
    const answer = await ask();
    if (answer === undefined || answer === false) await delay(Math.min((performance.now() - startedAt) / 5, 500));
    return answer;
  }, { description: what, timeoutMs, intervalMs: 20 });
}
