import type { FaultRecord } from "./notes.ts";
import { poll } from "../../../platform/async/mod.ts";
import { atLeast, latest } from "../../../client/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { Recording } from "./analysis.ts";
import type { Scenario } from "./scenarios.ts";
import * as limits from "../clients/limits.ts";
import type { LoadRecord } from "../clients/load.ts";
import { injectFaultsUnderLoad } from "./strikes.ts";
import type { SystemUnderTest } from "./subject.ts";
import { startWatcher, type Watcher } from "../clients/watchers.ts";

export interface ExperimentConfig {
  readonly scenario: Scenario;
  readonly repeat: number;
  /** Operations per second. */
  readonly rate: number;
  readonly seed: number;
  readonly onRun: (run: number, fault: FaultRecord) => void;
  readonly onRecord?: (record: LoadRecord) => void;
  /** Aborts the experiment. Injected faults are still healed. */
  readonly signal: AbortSignal;
}

/** Injects `repeat` faults into `subject` under load and returns the recording. Always closes and heals the subject. */
export async function runExperiment(
  subject: SystemUnderTest,
  config: ExperimentConfig,
  platform: Platform,
): Promise<Recording> {
  let watchers: Watcher[] = [];
  let probes: Awaited<ReturnType<SystemUnderTest["probes"]>> = null;
  try {
    config.signal.throwIfAborted();
    await subject.awaitRecovery();
    const watching = await subject.watchers();
    watchers = watching.map((each) => startWatcher(each, platform));
    probes = await subject.probes(config.scenario);
    const pace = { perSecond: config.rate };
    const { faults, operations, shed } = await injectFaultsUnderLoad(subject, { ...config, pace }, platform);
    await probes?.stop();
    const replayed = await drainWatchers(
      subject,
      { watchers, from: watching[0]?.from ?? "", operations },
      config.signal,
      platform,
    );
    return {
      subject: subject.title,
      scenario: config.scenario,
      seed: config.seed,
      rate: config.rate,
      timers: subject.timers,
      faults,
      operations,
      shed,
      watches: watchers.map((each) => each.record),
      probes: probes?.records ?? [],
      replayed,
    };
  } finally {
    await Promise.all(watchers.map((each) => each.stop()));
    await probes?.stop();
    await subject.close();
  }
}

/** Waits until the watchers have seen the last write, and then replays the history that began at `from`. */
export async function drainWatchers(
  subject: Pick<SystemUnderTest, "replay">,
  { watchers, from, operations }: { watchers: readonly Watcher[]; from: string; operations: readonly LoadRecord[] },
  signal: AbortSignal,
  platform: Platform,
): Promise<Recording["replayed"]> {
  const acknowledged = operations.map((each) => each.resourceVersion ?? "").reduce(latest, from);
  // Only watchers learn the versions of API deletes and of writes with an unknown outcome.
  const newest = () =>
    watchers.map(({ record }) => record.events.at(-1)?.resourceVersion ?? "").reduce(latest, acknowledged);
  const drain = { timeoutMs: limits.drainMs, intervalMs: 20, signal };
  await poll(platform, drain, () => watchers.every((each) => atLeast(each.seen, newest())));
  return await subject.replay(from, acknowledged);
}
