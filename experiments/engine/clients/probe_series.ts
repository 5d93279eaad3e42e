/** The operations of a probe, which are due at a fixed interval whether or not the earlier ones have ended. */
import { poll } from "../../../platform/async/mod.ts";
import type { Clock, Timers } from "../../../platform/mod.ts";
import { runOpenLoop } from "../measurement/open_loop.ts";
import * as limits from "./limits.ts";

/** One operation of a probe, in monotonic milliseconds. */
export interface ProbeRecord {
  readonly dueAt: number;
  /** When it succeeded. It is null while the operation is under way, and after its failure. */
  doneAt: number | null;
  failure?: { readonly at: number; readonly error: string };
}

export interface Probe {
  /** The operations so far, in the order in which they were due. */
  readonly records: readonly ProbeRecord[];
  /** Begins no more operations, and gives those under way some time to end. */
  stop(): Promise<void>;
}

interface Time {
  readonly clock: Clock;
  readonly timers: Timers;
}

export function isUnderWay({ doneAt, failure }: ProbeRecord): boolean {
  return doneAt === null && failure === undefined;
}

/** Notes the end of an operation, unless it has ended already. @param error is null if it has succeeded */
export function endOperation(record: ProbeRecord, error: string | null, clock: Clock): void {
  if (!isUnderWay(record)) return;
  if (error === null) record.doneAt = clock.monotonic();
  else record.failure = { at: clock.monotonic(), error };
}

/** @param begin sends the requests of an operation, and resolves when they have ended. The operation may last longer */
export function startProbe(
  intervalMs: number,
  begin: (record: ProbeRecord, turn: number) => Promise<unknown>,
  time: Time,
  drainMs: number = limits.probeDrainMs,
): Probe {
  const records: ProbeRecord[] = [];
  const stopped = new AbortController();
  const arrivals = { count: Infinity, dueAt: (turn: number) => turn * intervalMs, signal: stopped.signal };
  const sending = runOpenLoop(arrivals, (turn, dueAt) => {
    const record = { dueAt, doneAt: null };
    records.push(record);
    return begin(record, turn);
  }, time).then(() => null, (error: unknown) => error === stopped.signal.reason ? null : { error });
  return {
    records,
    async stop() {
      stopped.abort();
      const crash = await sending;
      if (crash !== null) throw crash.error;
      await poll(time, { timeoutMs: drainMs, intervalMs: 20 }, () => !records.some(isUnderWay));
    },
  };
}
