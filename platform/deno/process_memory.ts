import type { Timers } from "../mod.ts";

/** Until then what a start sets off has mostly been done. */
const settledMs = 2_500;

/**
 * Gives back what only the start needed: code that ran once, and the memory in which it was parsed. V8 would keep it for good,
 * for a process that waits makes nothing new that would bring a collection about. Takes 10 to 80 ms, once; does nothing
 * in an engine that was started without `--expose-gc`.
 * @param othersStartMs how long it will go on helping other processes to start
 */
export function forgetStart(timers: Timers, othersStartMs = 0): void {
  const collect: unknown = Reflect.get(globalThis, "gc");
  if (typeof collect !== "function") return;
  timers.schedule(othersStartMs + settledMs, () => void collect({ type: "major", flavor: "last-resort" }));
}
