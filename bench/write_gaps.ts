/**
 * Times how long nobody can write after each of a series of faults, with the load of `experiments/`. The driver of
 * experiments cannot do that here: it needs a subject with a supervisor, and its traffic is an open loop on a few keys,
 * whereas `bench store` signals bare processes and `bench failover` has closed loops that never reuse a key.
 */
import { prng } from "../base/prng.ts";
import { type LoadConfig, type LoadRecord, startLoad, timeToFirstAck } from "../experiments/engine/clients/load.ts";
import type { Registers } from "../experiments/engine/clients/registers.ts";
import type { Platform } from "../platform/mod.ts";

export interface WriteGapConfig extends Pick<LoadConfig, "pace" | "seed" | "nextKey"> {
  readonly client: Registers;
  /** Injects one fault and waits for the recovery. It resolves with the monotonic time of the fault. */
  failAndRecover(): Promise<number>;
  readonly repeat: number;
  /** The duration of undisturbed load before each fault. */
  readonly settleMs: number;
  readonly onGap?: (gapMs: number) => void;
}

/** @returns for each fault, the time to the first acknowledgement of a write that began after it */
export async function measureWriteGaps(
  { client, failAndRecover, repeat, settleMs, onGap, ...config }: WriteGapConfig,
  platform: Pick<Platform, "clock" | "timers">,
): Promise<{ readonly gapsMs: readonly number[]; readonly operations: readonly LoadRecord[] }> {
  const operations: LoadRecord[] = [];
  const gapsMs: number[] = [];
  const jitter = prng(config.seed);
  const load = startLoad(
    { ...config, writesOnly: true, onRecord: (each) => operations.push(each) },
    [client],
    platform,
  );
  try {
    await platform.timers.sleep(settleMs);
    while (gapsMs.length < repeat) {
      const faultAt = await failAndRecover();
      // The jitter keeps the faults from synchronizing with periodic activity.
      await platform.timers.sleep(settleMs + jitter.int(250));
      const gapMs = timeToFirstAck(faultAt, operations);
      if (gapMs === null) throw new Error(`No write was acknowledged after fault ${gapsMs.length + 1}`);
      gapsMs.push(gapMs);
      onGap?.(gapMs);
    }
  } finally {
    await load.stop();
  }
  return { gapsMs, operations };
}
