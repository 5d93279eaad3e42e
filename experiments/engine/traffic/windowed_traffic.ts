/** Traffic to the store with `window`: reads, writes, transactions and watches that are checked while they run. */
import { must } from "../../../base/assert.ts";
import { utf8 } from "../../../base/bytes.ts";
import { poll } from "../../../platform/async/mod.ts";
import { WatchAudit } from "../checkers/watch_audit.ts";
import { OperationTally, type WindowChecks } from "../checkers/window_checks.ts";
import { startCheckedWatch } from "../clients/checked_watch.ts";
import type { LoadRecord } from "../clients/load.ts";
import { firstOf, newPrefix, removeKeysAndClose, storeRegisters } from "../clients/store_users.ts";
import type { RegisterTraffic } from "../experiment_file/types.ts";
import { maxSampledRequests } from "../limits.ts";
import { PeriodicWork } from "../observers/periodic.ts";
import type { Subject } from "../subjects/subject.ts";
import { HistoryWindows } from "./history_windows.ts";
import { startLoggedLoad } from "./register_traffic.ts";
import { RequestLog } from "./request_log.ts";
import type { TrafficSource } from "./traffic_source.ts";

const checkPeriodMs = 500;
const progressPeriodMs = 15_000;
const twoKeyTxnPeriodMs = 100;
/** The compaction interval, and the number of revisions that compaction keeps. */
const compactPeriodMs = 20_000;
const compactKeepRevisions = 5_000;
/** The run ends if windows of more than this time wait for responses, or more events than this for the slowest watch. */
const openWindowsMaxMs = 120_000;
const maxWatchBacklog = 500_000;
/** The time that watches get to catch up after the run has ended and all faults are healed. */
const drainMs = 20_000;

export interface WindowedTrafficOptions {
  readonly seed: number;
  readonly windowMs: number;
  readonly onChecked: (checks: WindowChecks) => void;
  /** Ends the run, because the checks can no longer keep up. */
  readonly abort: (why: string) => void;
}

export async function startWindowedTraffic(
  traffic: RegisterTraffic,
  subject: Subject,
  { seed, windowMs, onChecked, abort }: WindowedTrafficOptions,
): Promise<TrafficSource> {
  const { platform } = subject;
  const { clock, timers } = platform;
  const connections = must(subject.connectStore?.(), "the plan refuses windows without Sauropod's store");
  const prefix = newPrefix(platform);
  const store = firstOf(connections.free);
  const { revision: from } = await store.status().catch((error) => {
    connections.close();
    throw error;
  });
  let turn = 0;
  const nextStore = () => connections.free[turn++ % connections.free.length] ?? store;

  // A store without an API has few other keys, so there some watches take all keys, and must see every revision.
  const isContiguous = subject.cluster.spec.storeOnly === true;
  const audit = new WatchAudit(from, { isContiguous });
  const watches = connections.free.flatMap((each, i) => {
    const watch = (name: string, keys: string | null) =>
      startCheckedWatch(each, keys, audit.addWatch(name, keys), { from: from + 1, clock, timers });
    return [watch(`all-${i}`, isContiguous ? null : prefix), watch(`filtered-${i}`, `${prefix}register-${i}/`)];
  });
  const windows = new HistoryWindows();
  const tally = new OperationTally(clock.monotonic());
  const log = new RequestLog(maxSampledRequests);
  let stoppedAt: number | undefined;

  function onRecord(record: LoadRecord): void {
    const { action, outcome, key } = record.operation;
    tally.add(record.operation, record);
    windows.add(record);
    if (outcome.kind !== "done" || action.kind === "get") return;
    const value = action.kind === "delete" ? null : action.value;
    audit.addWrite({ revision: Number(record.resourceVersion), key: `${prefix}${key}`, value });
  }
  const clients = connections.free.map((free, i) => storeRegisters(free, connections.pinned, prefix, i));
  const load = startLoggedLoad(traffic, { seed, nextKey: (draw) => windows.nextKey(draw), onRecord }, {
    log,
    clients,
    subject,
  });

  /** Deletes the keys of the checked windows in one transaction, which the watches see too. */
  async function checkWindows(): Promise<void> {
    const success = windows.checkFinished(load, clock).map((key) => ({
      kind: "delete" as const,
      key: utf8(prefix + key),
    }));
    // On failure the keys remain until the traffic ends.
    if (success.length > 0) await nextStore().txn({ compare: [], success, failure: [] }).catch(() => {});
  }

  /** Writes two keys in one revision, whose events every watch must deliver together. */
  async function writePair(): Promise<void> {
    const value = `p${turn}`;
    const keys = [`${prefix}pair-a`, `${prefix}pair-b`];
    const success = keys.map((key) => ({ kind: "put" as const, key: utf8(key), value: utf8(value) }));
    const { revision } = await nextStore().txn({ compare: [], success, failure: [] });
    for (const key of keys) audit.addWrite({ revision, key, value });
  }

  async function compact(): Promise<void> {
    const target = Math.min(audit.compared, (await store.status()).revision - compactKeepRevisions);
    if (target > from) await store.compact(target);
  }

  function requestProgress(): void {
    for (const watch of watches) watch.requestProgress();
  }

  function checks(): WindowChecks {
    const sum = (counts: readonly number[]) => counts.reduce((a, b) => a + b, 0);
    return {
      sent: load.sent,
      shed: load.shed,
      ...tally.figures(stoppedAt ?? clock.monotonic()),
      linearizable: { ...windows.verdict, checkMs: Math.round(windows.verdict.checkMs) },
      lostAcknowledgedWrites: audit.lostWrites,
      watches: {
        watchers: watches.length,
        events: sum(watches.map(({ judge }) => judge.events)),
        resumes: sum(watches.map(({ resumes }) => resumes)),
        relists: sum(watches.map(({ relists }) => relists)),
        ...audit.findings,
      },
    };
  }

  const work = new PeriodicWork(timers);
  work.every(windowMs, () => windows.rotate());
  work.every(checkPeriodMs, async () => {
    await checkWindows();
    requestProgress();
    audit.compare();
    if (windows.openCount * windowMs > openWindowsMaxMs + windowMs) abort("windows wait for answers that do not come");
    if (audit.backlog > maxWatchBacklog) abort("a watch has fallen behind without end");
  });
  work.every(twoKeyTxnPeriodMs, writePair);
  work.every(compactPeriodMs, compact);
  work.every(progressPeriodMs, () => onChecked(checks()));

  return log.asSource(traffic.name, {
    async stop() {
      stoppedAt = clock.monotonic();
      await Promise.all([load.stop(), work[Symbol.asyncDispose]()]);
    },
    async finish() {
      try {
        windows.rotate();
        await checkWindows();
        const { revision } = await store.range({ key: utf8("/") }).catch(() => ({ revision: audit.compared }));
        await poll(platform, { timeoutMs: drainMs, intervalMs: 100 }, () => {
          requestProgress();
          return audit.hasReached(revision);
        });
        audit.requireReached(revision);
        audit.compare();
        const text = `${traffic.name}: The counts of requests, the outages and the gap are from a sample of one ` +
          `request in ${log.stride}. The checks saw every operation.`;
        const caveats = log.stride > 1
          ? [{ code: "requests-sampled", text, unmeasuredMs: 1_000 * log.stride / traffic.rate } as const]
          : [];
        return { requests: log.rows, windows: checks(), caveats };
      } finally {
        for (const watch of watches) watch.stop();
        await removeKeysAndClose(connections, prefix);
      }
    },
  });
}
