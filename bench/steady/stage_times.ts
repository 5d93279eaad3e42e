import { LatencyHistogram } from "../../experiments/engine/common/histogram.ts";
import type { LiveCluster } from "../live_cluster.ts";

const pollMs = 500;
const drainMs = 5_000;

export function emptyLatencies() {
  return {
    createToBound: new LatencyHistogram(),
    create: new LatencyHistogram(),
    queue: new LatencyHistogram(),
    decision: new LatencyHistogram(),
    bind: new LatencyHistogram(),
  };
}

type Timings = ReturnType<typeof emptyLatencies>;

/** Adds what the schedulers have recorded since the last call. */
async function collectTimings(cluster: LiveCluster, cursors: Map<string, number>, into: Timings): Promise<void> {
  for (let i = 0; i < cluster.spec.controlPlanes; i++) {
    const name = `scheduler-${i}`;
    const text = await cluster.ask(name, `/timings?after=${cursors.get(name) ?? 0}`);
    if (text === null) continue;
    const { next, timings } = JSON.parse(text) as {
      next: number;
      timings: { queuedMs: number; decisionMs: number; bindMs: number }[];
    };
    cursors.set(name, next);
    for (const { queuedMs, decisionMs, bindMs } of timings) {
      into.queue.record(queuedMs);
      into.decision.record(decisionMs);
      into.bind.record(bindMs);
    }
  }
}

/** Collects timings until there are `count`. The watch may see a bind before the scheduler has recorded it. */
export async function drainTimings(
  cluster: LiveCluster,
  cursors: Map<string, number>,
  into: Timings,
  count: number,
): Promise<void> {
  const deadline = performance.now() + drainMs;
  while (into.bind.count < count && performance.now() < deadline) {
    await collectTimings(cluster, cursors, into);
    if (into.bind.count < count) await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
}
