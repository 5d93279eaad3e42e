import type { Timers } from "../mod.ts";

/** Until then what a start sets off has mostly been done. */
const settledMs = 2_500;
/** A process counts as busy if it uses more than `busyCpuMs` of CPU time in this. */
const windowMs = 500;
const busyCpuMs = 75;

/** By the global: importing `node:process` would slow every process's start. */
function ownCpuMs(): number {
  const { process } = globalThis as unknown as { process: { cpuUsage(): { user: number; system: number } } };
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/**
 * Gives back what only the start needed: code that ran once, and the memory in which it was parsed. V8 would keep it for good,
 * for a process that waits makes nothing new that would bring a collection about. Takes 10 to 80 ms, once; does nothing
 * in an engine that was started without `--expose-gc`. A busy process waits until it is idle: the collection would hold up
 * its requests for 200 ms, and discard the code that it is running.
 * @param othersStartMs how long it will go on helping other processes to start
 */
export function forgetStart(timers: Timers, othersStartMs = 0, cpuMs: () => number = ownCpuMs): void {
  const collect: unknown = Reflect.get(globalThis, "gc");
  if (typeof collect !== "function") return;
  timers.schedule(othersStartMs + settledMs - windowMs, () => {
    const before = cpuMs();
    timers.schedule(windowMs, () => {
      if (cpuMs() - before > busyCpuMs) forgetStart(timers, 0, cpuMs);
      else collect({ type: "major", flavor: "last-resort" });
    });
  });
}
