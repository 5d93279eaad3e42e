import { inProcessBusyMs } from "../../limits.ts";

/** Resolves in a later turn of the event loop. All callers of one turn resume together. */
export type NextTurn = () => Promise<void>;

/**
 * Creates the function with which in-process calls yield. While immediates follow each other, Deno 2.9.6 polls its
 * sockets only once in 61 turns. So a long run of turns is interrupted by a timer, for which the event loop sleeps.
 * That works only if all callers in a process share one function.
 */
export function createNextTurn(): NextTurn {
  let waiting: PromiseWithResolvers<void> | null = null;
  /** When the current run of turns began, or null if there is none. */
  let busySince: number | null = null;

  function beginRun(): void {
    busySince = performance.now();
    setImmediate(turn);
  }

  function turn(): void {
    if (waiting === null || busySince === null) return void (busySince = null);
    if (performance.now() - busySince > inProcessBusyMs) return void setTimeout(resumeAfterSleep, 0);
    resume();
    setImmediate(turn);
  }

  function resumeAfterSleep(): void {
    resume();
    beginRun();
  }

  function resume(): void {
    waiting?.resolve();
    waiting = null;
  }

  return () => {
    if (busySince === null) beginRun();
    return (waiting ??= Promise.withResolvers()).promise;
  };
}
