/** Measures a failover under a load that experiment files do not have: closed loops, or a client of the caller's. */
import { prng } from "../base/prng.ts";
import { keyCount } from "../experiments/engine/clients/limits.ts";
import { type LoadConfig, type LoadRecord, startLoad, timeToFirstAck } from "../experiments/engine/clients/load.ts";
import type { Registers } from "../experiments/engine/clients/registers.ts";
import type { Platform } from "../platform/mod.ts";

/** One fault. The time is that of the monotonic clock. */
export interface Strike {
  readonly target: string;
  readonly at: number;
}

export interface StrikeConfig extends Pick<LoadConfig, "pace" | "writesOnly" | "seed"> {
  readonly clients: readonly Registers[];
  inject(): Promise<Strike>;
  awaitRecovery(): Promise<void>;
  readonly repeat: number;
  /** The duration of undisturbed load before each fault. */
  readonly settleMs: number;
  readonly nextKey?: LoadConfig["nextKey"];
  /** Called once the store has recovered and settled. @param gapMs see {@linkcode timeToFirstAck} */
  readonly onSettled?: (run: number, fault: Strike, gapMs: number | null) => void;
}

export async function injectFaultsUnderLoad(
  config: StrikeConfig,
  platform: Pick<Platform, "clock" | "timers">,
): Promise<{ readonly faults: readonly Strike[]; readonly operations: readonly LoadRecord[] }> {
  const { repeat, seed, settleMs, nextKey = (draw) => `register-${draw(keyCount)}` } = config;
  const operations: LoadRecord[] = [];
  const load = startLoad({ ...config, nextKey, onRecord: (each) => operations.push(each) }, config.clients, platform);
  const faults: Strike[] = [];
  const draws = prng(seed);
  try {
    await platform.timers.sleep(settleMs);
    for (let run = 0; run < repeat; run++) {
      const fault = await config.inject();
      faults.push(fault);
      await config.awaitRecovery();
      // The jitter keeps the faults from synchronizing with periodic activity.
      await platform.timers.sleep(settleMs + draws.int(250));
      config.onSettled?.(run, fault, timeToFirstAck(fault.at, operations));
    }
  } finally {
    await load.stop();
  }
  return { faults, operations };
}
