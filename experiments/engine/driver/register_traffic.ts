/** Traffic to the API or the store: reads, writes and watches whose history is checked after the run. */
import { drainWatchers } from "../consistency/experiment.ts";
import { keyCount } from "../clients/limits.ts";
import { type LoadRecord, startLoad } from "../clients/load.ts";
import { startWatcher } from "../clients/watchers.ts";
import type { RegisterTraffic } from "../file/types.ts";
import { requestErrors } from "../recording/rows.ts";
import type { Subject } from "../subjects/subject.ts";
import { RequestLog } from "./request_log.ts";
import type { TrafficSource } from "./traffic_source.ts";

export async function startRegisterTraffic(
  traffic: RegisterTraffic,
  subject: Subject,
  seed: number,
): Promise<TrafficSource> {
  const { platform } = subject;
  const users = subject.registers(traffic.kind);
  const configs = await users.watchers().catch((error) => users.close().then(() => Promise.reject(error)));
  const watchers = configs.map((config) => startWatcher(config, platform));
  const [log, operations]: [RequestLog, LoadRecord[]] = [new RequestLog(), []];
  function onRecord(record: LoadRecord): void {
    operations.push(record);
    const { action, returnedAt } = record.operation;
    // Some reads of the store go to one member on purpose, and fail while it is down. They serve only the history.
    if (traffic.kind === "store" && action.kind === "get") return;
    const latencyMs = returnedAt - record.dueAt;
    // A late operation has failed its user, but is not abandoned, because the history needs its outcome.
    const error = record.error ?? (latencyMs > traffic.timeoutMs ? requestErrors.timeout : "");
    log.add({ dueMs: record.dueAt, latencyMs, pod: "", error, ...action.kind === "get" && { isRead: true } });
  }
  const onShed = (dueMs: number) => log.add({ dueMs, latencyMs: 0, pod: "", error: "not sent: too many in flight" });
  const pace = { perSecond: traffic.rate, everyMs: Math.max(5, 1_000 / traffic.rate) };
  const load = startLoad(
    { pace, seed, nextKey: (draw) => `register-${draw(keyCount)}`, onRecord, onShed },
    users.clients,
    platform,
  );
  return log.asSource(traffic.name, {
    stop: () => load.stop(),
    async finish() {
      try {
        const watched = { watchers, from: configs[0]?.from ?? "", operations };
        const replayed = await drainWatchers(users, watched, new AbortController().signal, platform);
        return { requests: log.rows, history: { operations, watches: watchers.map(({ record }) => record), replayed } };
      } finally {
        await Promise.all(watchers.map((watcher) => watcher.stop()));
        await users.close();
      }
    },
  });
}
