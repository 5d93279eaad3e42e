/** Traffic to the API or the store: reads, writes and watches whose history is checked after the run. */
import { latest } from "../../../client/mod.ts";
import { keyCount } from "../clients/limits.ts";
import { type Load, type LoadConfig, type LoadRecord, startLoad } from "../clients/load.ts";
import type { Registers } from "../clients/registers.ts";
import { drainWatchers, startWatcher } from "../clients/watchers.ts";
import type { Pace } from "../common/open_loop.ts";
import type { RegisterTraffic } from "../file/types.ts";
import { requestErrors } from "../recording/rows.ts";
import type { Subject } from "../subjects/subject.ts";
import { RequestLog } from "./request_log.ts";
import type { TrafficSource } from "./traffic_source.ts";

export interface RegisterTrafficHooks {
  /** Returns the place among the store's members of a leader that may have been deposed. It gets extra reads. */
  readonly doubtedMember?: () => number | undefined;
  readonly onOperation?: ((record: LoadRecord) => void) | undefined;
}

export async function startRegisterTraffic(
  traffic: RegisterTraffic,
  subject: Subject,
  seed: number,
  { doubtedMember, onOperation }: RegisterTrafficHooks = {},
): Promise<TrafficSource> {
  const { platform } = subject;
  const users = subject.registers(traffic.kind);
  const closeAndReject = (error: unknown) => users.close().then(() => Promise.reject(error));
  const configs = await users.watchers().catch(closeAndReject);
  const probes = traffic.probe && await users.startProbes?.(traffic.probe).catch(closeAndReject);
  const watchers = configs.map((config) => startWatcher(config, platform));
  const log = new RequestLog();
  const operations: LoadRecord[] = [];
  const load = startLoggedLoad(traffic, {
    seed,
    nextKey: (draw) => `register-${draw(keyCount)}`,
    doubted: () => users.members?.[doubtedMember?.() ?? -1] ?? null,
    onRecord(record) {
      operations.push(record);
      onOperation?.(record);
    },
  }, { log, clients: users.clients, subject });
  return log.asSource(traffic.name, {
    stop: async () => void await Promise.all([load.stop(), probes?.stop()]),
    async finish() {
      try {
        const from = configs[0]?.from ?? "";
        const acknowledged = operations.map((each) => each.resourceVersion ?? "").reduce(latest, from);
        await drainWatchers(watchers, acknowledged, platform);
        const history = {
          operations,
          shed: load.shed,
          watches: watchers.map(({ record }) => record),
          replayed: await users.replay(from, acknowledged),
          probes: probes?.records ?? null,
        };
        return { requests: log.rows, history };
      } finally {
        await Promise.all(watchers.map((watcher) => watcher.stop()));
        await users.close();
      }
    },
  });
}

/** Starts the load at the traffic's rate, and adds a row to the log for each operation that counts as a request. */
export function startLoggedLoad(
  traffic: RegisterTraffic,
  config: Omit<LoadConfig, "pace" | "onShed">,
  { log, clients, subject }: { log: RequestLog; clients: readonly Registers[]; subject: Subject },
): Load {
  function onRecord(record: LoadRecord): void {
    config.onRecord(record);
    const { action, returnedAt } = record.operation;
    // Some reads of the store go to one member on purpose, and fail while it is down. They serve only the history.
    if (traffic.kind === "store" && action.kind === "get") return;
    const latencyMs = returnedAt - record.dueAt;
    // A late operation has failed its user, but is not abandoned, because the history needs its outcome.
    const error = record.error ?? (latencyMs > traffic.timeoutMs ? requestErrors.timeout : "");
    log.add({ dueMs: record.dueAt, latencyMs, pod: "", error, ...action.kind === "get" && { isRead: true } });
  }
  const onShed = (dueMs: number) => log.add({ dueMs, latencyMs: 0, pod: "", error: "not sent: too many in flight" });
  const pace = paceOf(traffic.rate, subject.system);
  return startLoad({ ...config, pace, onRecord, onShed }, clients, subject.platform);
}

/**
 * A simulated timer is exact, so one tick for each operation is enough. A real one drifts from the due times, and the
 * wait for the next tick would count as the operation's latency, so a live load keeps the generator's short ticks.
 */
export function paceOf(perSecond: number, system: Subject["system"]): Pace {
  return system === "virtual" ? { perSecond, everyMs: Math.max(5, 1_000 / perSecond) } : { perSecond };
}
