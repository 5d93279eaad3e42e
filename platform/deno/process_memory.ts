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
  /** Only returns the allocator's free memory, for a process that must not pause for a collection. */
  readonly skipsCollection?: boolean;
  readonly cpuMs?: () => number;
  readonly idleMs?: () => number;
}

/**
 * A collection occupies two cores, and so delays the requests of a busy machine. The margin is wide enough that the
 * collections of a cluster's processes do not postpone each other.
 */
const idleCoresNeeded = Math.min(2, navigator.hardwareConcurrency) - 0.7;
/** On a machine that is always busy, a collection waits for idle cores no longer than this. */
const postponeMaxMs = 300_000;

/** Returns the idle time of all cores together. It is NaN without /proc, and in add-ons, which may not read it. */
function machineIdleMs(): number {
  try {
    const [, , , , idle, iowait] = Deno.readTextFileSync("/proc/stat").split(/\s+/, 6);
    return 10 * (Number(idle) + Number(iowait));
  } catch {
    return NaN;
  }
}

/** Observes the last second of a delay, and calls back with the process's share of a core and the machine's state. */
function observeAfter(
  delayMs: number,
  { timers, cpuMs, idleMs }: { timers: Timers; cpuMs: () => number; idleMs: () => number },
  done: (ownShare: number, isMachineBusy: boolean) => void,
): void {
  timers.schedule(delayMs - windowMs, () => {
    const cpuBefore = cpuMs();
    const idleBefore = idleMs();
    timers.schedule(windowMs, () => {
      done((cpuMs() - cpuBefore) / windowMs, idleMs() - idleBefore < idleCoresNeeded * windowMs);
    });
  });
}

function ownCpuMs(): number {
  const { user, system } = nodeProcess().cpuUsage();
  return (user + system) / 1000;
}

/**
 * Runs one full GC (10 to 80 ms) to free startup code and parser memory, which an idle process would otherwise keep. It
 * does nothing without `--expose-gc`. A busy process waits until it is idle, because the GC would stall its requests
 * for 200 ms and discard hot code. So does an idle process on a busy machine, such as a standby during a benchmark.
 */
export function releaseStartupMemory(timers: Timers, options: ReleaseMemoryOptions = {}): void {
  const { othersStartMs = 0, busyShare = 0.025, cpuMs = ownCpuMs, idleMs = machineIdleMs } = options;
  const collect: unknown = Reflect.get(globalThis, "gc");
  if (typeof collect !== "function") return;
  const attempt = (delayMs: number, waitedMs: number): void =>
    observeAfter(delayMs, { timers, cpuMs, idleMs }, (ownShare, isMachineBusy) => {
      if (ownShare > busyShare || isMachineBusy && waitedMs < postponeMaxMs) attempt(settledMs, waitedMs + settledMs);
      else {
        collect({ type: "major", flavor: "last-resort" });
        trimAllocator();
      }
    });
  if (options.skipsCollection) timers.schedule(othersStartMs + settledMs, trimAllocator);
  else attempt(othersStartMs + settledMs, 0);
}

/**
 * Returns malloc's free pages to the system. Deno parses each module that is not in its cache yet, and so leaves 20 to
 * 35 MB of them in every process of a cluster's first start.
 */
function trimAllocator(): void {
  if (Deno.build.os !== "linux" || Deno.permissions.querySync({ name: "ffi" }).state !== "granted") return;
  try {
    const libc = Deno.dlopen("libc.so.6", { malloc_trim: { parameters: ["usize"], result: "i32" } });
    libc.symbols.malloc_trim(0n);
    libc.close();
  } catch {
    // Only glibc has this function.
  }
}

const idleGcPeriodMs = 120_000;
/** Above this fraction of a core, a process allocates enough to trigger GC by itself. */
const idleCpuFraction = 0.1;
/** Collecting a larger heap takes over 30 ms, which could make a store leader's followers time out. */
const idleHeapBytesMax = 64 * 1024 * 1024;

/**
 * Runs a GC every two minutes while the process and the machine are idle. Otherwise V8 lets garbage accumulate for an hour, which looks
 * like a leak of 30 MB an hour. It needs `--expose-gc`.
 */
export function startIdleGc(
  timers: Timers,
  usage = { cpuMs: ownCpuMs, idleMs: machineIdleMs, heapBytes: () => Deno.memoryUsage().heapUsed },
  waitedMs = 0,
): void {
  const collect: unknown = Reflect.get(globalThis, "gc");
  if (typeof collect !== "function") return;
  const before = usage.cpuMs();
  observeAfter(idleGcPeriodMs, { timers, ...usage }, (_ownShare, isMachineBusy) => {
    if (isMachineBusy && waitedMs < postponeMaxMs) return startIdleGc(timers, usage, waitedMs + idleGcPeriodMs);
    if (usage.cpuMs() - before < idleCpuFraction * idleGcPeriodMs && usage.heapBytes() < idleHeapBytesMax) collect();
    startIdleGc(timers, usage);
  });
}
