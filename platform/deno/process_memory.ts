import type { Timers } from "../mod.ts";
import { nodeProcess } from "./node_process.ts";

/** The time by which most startup work has finished. */
const settledMs = 2_500;
const windowMs = 1_000;

export interface ReleaseMemoryOptions {
  /** An additional delay, for a process that stays busy while other components start. */
  readonly othersStartMs?: number;
  /**
   * The fraction of a core above which the process counts as busy. The default is low because a busy process on a
   * saturated machine gets only a tenth of a core, as does an apiserver that serves 30 requests a second.
   */
  readonly busyShare?: number;
  readonly cpuMs?: () => number;
}

function ownCpuMs(): number {
  const { user, system } = nodeProcess().cpuUsage();
  return (user + system) / 1000;
}

/**
 * Runs one full GC (10 to 80 ms) to free startup code and parser memory, which an idle process would otherwise keep. It
 * does nothing without `--expose-gc`. A busy process waits until it is idle, because the GC would stall its requests
 * for 200 ms and discard hot code.
 */
export function releaseStartupMemory(timers: Timers, options: ReleaseMemoryOptions = {}): void {
  const { othersStartMs = 0, busyShare = 0.025, cpuMs = ownCpuMs } = options;
  const collect: unknown = Reflect.get(globalThis, "gc");
  if (typeof collect !== "function") return;
  timers.schedule(othersStartMs + settledMs - windowMs, () => {
    const before = cpuMs();
    timers.schedule(windowMs, () => {
      if (cpuMs() - before > busyShare * windowMs) releaseStartupMemory(timers, { busyShare, cpuMs });
      else collect({ type: "major", flavor: "last-resort" });
    });
  });
}

const idleGcPeriodMs = 120_000;
/** Above this fraction of a core, a process allocates enough to trigger GC by itself. */
const idleCpuFraction = 0.1;
/** Collecting a larger heap takes over 30 ms, which could make a store leader's followers time out. */
const idleHeapBytesMax = 64 * 1024 * 1024;

/**
 * Runs a GC every two minutes while the process is idle. Otherwise V8 lets garbage accumulate for an hour, which looks
 * like a leak of 30 MB an hour. It needs `--expose-gc`.
 */
export function startIdleGc(
  timers: Timers,
  usage = { cpuMs: ownCpuMs, heapBytes: () => Deno.memoryUsage().heapUsed },
): void {
  const collect: unknown = Reflect.get(globalThis, "gc");
  if (typeof collect !== "function") return;
  const before = usage.cpuMs();
  timers.schedule(idleGcPeriodMs, () => {
    if (usage.cpuMs() - before < idleCpuFraction * idleGcPeriodMs && usage.heapBytes() < idleHeapBytesMax) collect();
    startIdleGc(timers, usage);
  });
}
