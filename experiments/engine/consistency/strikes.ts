import type { FaultRecord } from "./notes.ts";
import { prng } from "../../../base/prng.ts";
import type { Platform } from "../../../platform/mod.ts";
import * as limits from "../clients/limits.ts";
import { type LoadConfig, type LoadRecord, startLoad } from "../clients/load.ts";
import type { Scenario } from "./scenarios.ts";
import type { SystemUnderTest } from "./subject.ts";

export interface FaultRunConfig extends Pick<LoadConfig, "pace" | "writesOnly"> {
  readonly scenario: Scenario;
  readonly repeat: number;
  readonly seed: number;
  /** The duration of undisturbed load before each fault. Default: {@linkcode limits.settleMs}. */
  readonly settleMs?: number;
  readonly nextKey?: LoadConfig["nextKey"];
  readonly onRecord?: LoadConfig["onRecord"];
  readonly onRun?: (run: number, fault: FaultRecord) => void;
  /** Called once the subject has recovered and settled. @param gapMs see {@linkcode timeToFirstAck} */
  readonly onSettled?: (run: number, fault: FaultRecord, gapMs: number | null) => void;
  /** Aborts the run. The caller must heal the subject. */
  readonly signal: AbortSignal;
}

export interface FaultRunResult {
  readonly faults: readonly FaultRecord[];
  readonly operations: readonly LoadRecord[];
  readonly shed: number;
}

/** Repeatedly injects faults into `subject` under load. All leader failover measurements use this function. */
export async function injectFaultsUnderLoad(
  subject: Pick<SystemUnderTest, "clients" | "doubted" | "inject" | "awaitRecovery">,
  config: FaultRunConfig,
  platform: Pick<Platform, "clock" | "timers">,
): Promise<FaultRunResult> {
  const { timers } = platform;
  const { scenario, repeat, seed, signal, settleMs = limits.settleMs } = config;
  const operations: LoadRecord[] = [];
  const load = startLoad(
    {
      ...config,
      nextKey: config.nextKey ?? ((draw) => `register-${draw(limits.keyCount)}`),
      onRecord: (record) => {
        if (operations.length < limits.operationsMax) operations.push(record);
        config.onRecord?.(record);
      },
      doubted: () => subject.doubted?.() ?? null,
    },
    subject.clients,
    platform,
  );
  const faults: FaultRecord[] = [];
  const draws = prng(seed);
  try {
    await timers.sleep(settleMs, signal);
    for (let run = 0; run < repeat; run++) {
      const fault = await subject.inject(scenario, (bound) => draws.int(bound), signal);
      faults.push(fault);
      config.onRun?.(run, fault);
      await subject.awaitRecovery();
      // Add jitter so that faults do not synchronize with periodic activity.
      await timers.sleep(settleMs + draws.int(250), signal);
      config.onSettled?.(run, fault, timeToFirstAck(fault.at, operations));
    }
  } finally {
    await load.stop();
  }
  return { faults, operations, shed: load.shed };
}

export function isAckedWrite(record: LoadRecord): boolean {
  return record.operation.outcome.kind === "done";
}

/** Returns the time from `at` to the first acknowledgement of a write that began after it, or null if there is none. */
export function timeToFirstAck(at: number, operations: readonly LoadRecord[]): number | null {
  let first: number | null = null;
  for (const record of operations) {
    const { calledAt, returnedAt } = record.operation;
    if (isAckedWrite(record) && calledAt >= at && (first === null || returnedAt < first)) first = returnedAt;
  }
  return first === null ? null : first - at;
}
