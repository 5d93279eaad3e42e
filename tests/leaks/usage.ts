/** Measures what a process holds, and whether repeating something makes it hold more. It needs `--expose-gc`. */
import { getEventListeners } from "node:events";
import process from "node:process";
import { type LiveMemory, liveMemoryMeter } from "../../platform/deno/live_memory.ts";

export interface Usage extends LiveMemory {
  readonly descriptors: number;
  readonly timers: number;
  /** Abort listeners on the signal that outlives all attempts. */
  readonly listeners: number;
}

/** Growth for each attempt that still counts as level. A socket, an error or a closure that stays costs more. */
const allowed: Usage = { heapBytes: 250, nativeBytes: 500, descriptors: 0.01, timers: 0.01, listeners: 0 };
const resources = Object.keys(allowed) as (keyof Usage)[];
/** Attempts that run at the same time. */
const batch = 25;
/** Caches and compiled code grow for a few rounds. A leak grows in all of them. */
const roundsMax = 8;
const roundsMin = 3;
/** A closed socket may linger for a second, so growth must last longer than that. */
const leakMsMin = 3_000;

const liveMemory = liveMemoryMeter();

function read(lasting: AbortSignal): Usage {
  return {
    ...liveMemory(),
    descriptors: [...Deno.readDirSync("/proc/self/fd")].length,
    timers: process.getActiveResourcesInfo().filter((name) => name === "Timeout").length,
    listeners: getEventListeners(lasting, "abort").length,
  };
}

/** Collects garbage until no more sockets close: their handles are freed in later turns of the event loop. */
async function settledUsage(lasting: AbortSignal): Promise<Usage> {
  let before: Usage | undefined;
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, 10));
    const usage = read(lasting);
    if (before !== undefined && usage.descriptors >= before.descriptors) return usage;
    before = usage;
  }
}

export interface Repetition {
  readonly attempts: number;
  /** The least growth for each attempt in any round after the first. */
  readonly growth: Usage;
  readonly leaks: readonly (keyof Usage)[];
}

/** Repeats `attempt` in rounds until every resource has stayed level for one round. */
export async function repeat(
  attempt: (index: number, lasting: AbortSignal) => Promise<unknown>,
  attemptsPerRound: number,
): Promise<Repetition> {
  const lasting = new AbortController().signal;
  const growth = {
    heapBytes: Infinity,
    nativeBytes: Infinity,
    descriptors: Infinity,
    timers: Infinity,
    listeners: Infinity,
  };
  const startedAt = performance.now();
  let before: Usage | undefined;
  for (let round = 1, attempts = 0;; round++) {
    while (attempts < round * attemptsPerRound) {
      await Promise.all(Array.from({ length: batch }, () => attempt(attempts++, lasting)));
    }
    const usage = await settledUsage(lasting);
    for (const name of resources) {
      if (before !== undefined) growth[name] = Math.min(growth[name], (usage[name] - before[name]) / attemptsPerRound);
    }
    before = usage;
    const leaks = resources.filter((name) => growth[name] > allowed[name]);
    const isLeak = round >= roundsMax && performance.now() - startedAt >= leakMsMin;
    if (isLeak || round >= roundsMin && leaks.length === 0) return { attempts, growth, leaks };
  }
}
