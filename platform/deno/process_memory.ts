import type { Timers } from "../mod.ts";
import { nodeProcess } from "./node_process.ts";

/** Until then what a start sets off has mostly been done. */
const settledMs = 2_500;
const windowMs = 1_000;

export interface ForgetStartOptions {
  /** How long the process will go on helping others to start. */
  readonly othersStartMs?: number;
  /**
   * The share of a core from which it counts as busy. The default is low: on a saturated machine a process with much to do
   * gets a tenth of a core, and an apiserver that serves 30 requests a second needs no more.
   */
  readonly busyShare?: number;
  readonly cpuMs?: () => number;
}

function ownCpuMs(): number {
  const { user, system } = nodeProcess().cpuUsage();
  return (user + system) / 1000;
}

/**
 * Gives back what only the start needed: code that ran once, and the memory in which it was parsed. V8 would keep it for good,
 * for a process that waits makes nothing new that would bring a collection about. Takes 10 to 80 ms, once; does nothing
 * in an engine that was started without `--expose-gc`. A busy process waits until it is idle: the collection would hold up
 * its requests for 200 ms, and discard the code that it is running.
 */
export function forgetStart(timers: Timers, options: ForgetStartOptions = {}): void {
  const { othersStartMs = 0, busyShare = 0.025, cpuMs = ownCpuMs } = options;
  const collect: unknown = Reflect.get(globalThis, "gc");
  if (typeof collect !== "function") return;
  timers.schedule(othersStartMs + settledMs - windowMs, () => {
    const before = cpuMs();
    timers.schedule(windowMs, () => {
      if (cpuMs() - before > busyShare * windowMs) forgetStart(timers, { busyShare, cpuMs });
      else collect({ type: "major", flavor: "last-resort" });
    });
  });
}

const restPeriodMs = 120_000;
/** A process that uses more of a core than this makes enough garbage to bring collections about. */
const restShare = 0.1;
/** Collecting a larger heap would take more than some 30 ms, which a store member's followers might not wait for. */
const restHeapBytesMax = 64 * 1024 * 1024;

/**
 * Collects the garbage of a process at rest every two minutes, for as long as it lives. Left to itself, V8 lets such a process
 * fill its generations for an hour, and its memory looks like a leak of 30 MB an hour. It needs `--expose-gc`.
 */
export function collectAtRest(
  timers: Timers,
  usage = { cpuMs: ownCpuMs, heapBytes: () => Deno.memoryUsage().heapUsed },
): void {
  const collect: unknown = Reflect.get(globalThis, "gc");
  if (typeof collect !== "function") return;
  const before = usage.cpuMs();
  timers.schedule(restPeriodMs, () => {
    if (usage.cpuMs() - before < restShare * restPeriodMs && usage.heapBytes() < restHeapBytesMax) collect();
    collectAtRest(timers, usage);
  });
}
