/** Draws a scheduler and a cluster with known delays, and compares the report with what was planted. */
import assert from "node:assert/strict";
import { prng } from "../../../base/prng.ts";
import { type PathPart, pathParts } from "../../../experiments/bench/report/latency_types.ts";
import { chooser } from "../../kit/random.ts";
import { measureKnown, type Planted } from "./run.ts";

const toleranceMs = 0.01;

export function plantedOf(seed: number): Planted {
  const random = prng(seed);
  const pick = chooser(random);
  const rate = pick(20, 50, 100);
  const limit = pick("none", "none", "scheduler", "store", "ample");
  const factor = pick(0.4, 0.6, 0.8);
  return {
    seed,
    rate,
    pods: rate * pick(3, 4),
    arrivals: limit === "none" ? pick("steady", "poisson") : "steady",
    apiServers: seed % 3 === 0 ? 3 : 1,
    storeMs: pick(0, 5, 20),
    watchMs: pick(0, 0, 7),
    // A pod is two writes.
    ...limit === "store" && { storeCapacity: 2 * rate * factor },
    scheduler: {
      delayMs: pick(0, 2, 20, 150),
      ...random.int(3) === 0 && { pause: { ms: 200, every: 50 } },
      ...random.int(4) === 0 && { listMs: pick(50, 300) },
      ...limit === "scheduler" && { capacity: rate * factor },
      ...limit === "ample" && { capacity: rate * 1.1 },
    },
  };
}

export async function judgeKnownLatency(seed: number): Promise<void> {
  const planted = plantedOf(seed);
  const { rate, storeMs = 0, watchMs = 0, storeCapacity, scheduler: { capacity = Infinity, listMs } } = planted;
  const { run: { result }, log, warnings, decisionsMs } = await measureKnown(planted);
  const about = (words: string) => `seed ${seed}, ${JSON.stringify(planted)}: ${words}`;
  assert.deepEqual([result.problems, warnings, result.bound], [[], [], planted.pods], about("the run is sound"));
  for (const [row, name] of log.names.entries()) {
    const msOf = (part: PathPart) => log.pathMs[part][row] ?? NaN;
    const expect = (what: string, ms: number, fromMs: number, toMs = fromMs) =>
      assert.ok(
        ms >= fromMs - toleranceMs && ms <= toMs + toleranceMs,
        about(`${what} of pod ${row} is ${ms}, not ${fromMs} to ${toMs}`),
      );
    const slowestWriteMs = storeCapacity === undefined ? storeMs : Infinity;
    expect("the sum", pathParts.reduce((sum, part) => sum + msOf(part), 0), log.waitMsOf(row));
    expect("submit", msOf("submit"), storeMs, slowestWriteMs);
    // A consistent list waits until the cache has caught up, for which it polls the store's watch.
    expect("deliver", msOf("deliver"), watchMs, listMs === undefined ? watchMs : listMs + 3 * watchMs);
    expect("decide", msOf("decide"), decisionsMs.get(name) ?? NaN);
    expect("commit", msOf("commit"), storeMs, slowestWriteMs);
    expect("notify", msOf("notify"), watchMs);
  }
  const bottleneck = storeCapacity !== undefined ? "API" : capacity < rate ? "scheduler" : undefined;
  assert.deepEqual(
    [result.keptUp, result.overload?.bottleneck],
    [bottleneck === undefined, bottleneck],
    about("the backlog"),
  );
}
