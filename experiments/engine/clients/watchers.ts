import { configMaps } from "../../../api/resources.ts";
import { ApiError, atLeast, latest } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Clock, Timers } from "../../../platform/mod.ts";
import * as limits from "./limits.ts";
import type { Register } from "./api_registers.ts";

export interface WatchedEvent {
  readonly type: "ADDED" | "MODIFIED" | "DELETED";
  readonly key: string;
  readonly value: string;
  readonly resourceVersion: string;
  /** Monotonic milliseconds. */
  readonly at: number;
}

export interface WatchRecord {
  readonly events: readonly WatchedEvent[];
  readonly resumes: number;
  /** The number of relists, each of which may skip versions. */
  readonly relists: number;
}

export interface Watcher {
  readonly record: WatchRecord;
  /** The resourceVersion up to which the watcher has seen every event. */
  readonly seen: string;
  /** Is called with each event as it arrives. */
  onEvent?: (event: Omit<WatchedEvent, "at">) => void;
  stop(): Promise<void>;
}

/** Opens one watch after version `from`, passes each event to `onEvent`, and resolves when the watch ends. */
export type OpenWatch = (
  from: string,
  onEvent: (event: Omit<WatchedEvent, "at">) => void,
  /** Called when all events up to `version` have been delivered. */
  onProgress: (version: string) => void,
  signal: AbortSignal,
) => Promise<"ended" | "compacted">;

export interface WatcherConfig {
  readonly from: string;
  readonly open: OpenWatch;
  /** Returns the version to resume from after a compaction. */
  readonly relist: () => Promise<string>;
}

/** Watches from a version on, resuming whenever the watch ends. */
export function startWatcher(
  config: WatcherConfig,
  deps: { readonly clock: Clock; readonly timers: Timers },
): Watcher {
  const stop = new AbortController();
  const events: WatchedEvent[] = [];
  const record = { events, resumes: 0, relists: 0 };
  let seen = config.from;

  async function run(): Promise<void> {
    while (!stop.signal.aborted) {
      const end = await config.open(
        seen,
        (event) => {
          // Record events as they arrive. Order and duplicates are checked afterwards.
          if (events.length < limits.watchEventsMax) events.push({ ...event, at: deps.clock.monotonic() });
          seen = latest(seen, event.resourceVersion);
          watcher.onEvent?.(event);
        },
        (version) => void (seen = latest(seen, version)),
        stop.signal,
      ).catch(() => "ended" as const);
      if (stop.signal.aborted) return;
      if (end === "compacted") {
        record.relists++;
        seen = latest(seen, await config.relist().catch(() => ""));
      }
      record.resumes++;
      await deps.timers.sleep(limits.watchRetryMs, stop.signal).catch(() => {});
    }
  }
  const watcher: Watcher = {
    record,
    get seen() {
      return seen;
    },
    async stop() {
      stop.abort();
      await running;
    },
  };
  const running = run();
  return watcher;
}

/** Waits until every watcher has seen version `acknowledged`, and whatever later version another has seen. */
export async function drainWatchers(
  watchers: readonly Watcher[],
  acknowledged: string,
  deps: { readonly clock: Clock; readonly timers: Timers },
): Promise<void> {
  // Only watchers learn the versions of API deletes and of writes with an unknown outcome.
  const newest = () =>
    watchers.map(({ record }) => record.events.at(-1)?.resourceVersion ?? "").reduce(latest, acknowledged);
  const drain = { timeoutMs: limits.drainMs, intervalMs: 20 };
  await poll(deps, drain, () => watchers.every((each) => atLeast(each.seen, newest())));
}

/** Collects the events after `from` until version `until` or a timeout. Returns null if they were compacted. */
export async function replayWatch(
  open: OpenWatch,
  from: string,
  until: string,
  timers: Timers,
): Promise<Omit<WatchedEvent, "at">[] | null> {
  const events: Omit<WatchedEvent, "at">[] = [];
  const stop = new AbortController();
  let seen = from;
  const enough = (version: string) => {
    seen = latest(seen, version);
    if (atLeast(seen, until)) stop.abort();
  };
  const timer = timers.schedule(limits.drainMs, () => stop.abort());
  const onEvent = (event: Omit<WatchedEvent, "at">) => {
    events.push(event);
    enough(event.resourceVersion);
  };
  const end = await open(from, onEvent, enough, stop.signal).catch(() => "ended" as const);
  timer.cancel();
  return end === "compacted" ? null : events;
}

export function watchConfigMaps(client: RestClient, namespace: string): Pick<WatcherConfig, "open" | "relist"> {
  return {
    async open(from, onEvent, onProgress, signal) {
      const options = { namespace, resourceVersion: from, allowWatchBookmarks: true, signal };
      try {
        for await (const change of client.watch<Register>(configMaps, options)) {
          if (change.type === "ERROR") return change.object.code === 410 ? "compacted" : "ended";
          const { name = "", resourceVersion = "" } = change.object.metadata ?? {};
          if (change.type === "BOOKMARK") onProgress(resourceVersion);
          else onEvent({ type: change.type, key: name, value: change.object.data?.value ?? "", resourceVersion });
        }
        return "ended";
      } catch (error) {
        return error instanceof ApiError && error.code === 410 ? "compacted" : "ended";
      }
    },
    async relist() {
      return (await client.list<Register>(configMaps, { namespace })).metadata.resourceVersion ?? "";
    },
  };
}

export interface WatchVerdict {
  /** The number of events that a watcher missed although another saw them or the write was acknowledged. */
  readonly gaps: number;
  readonly duplicates: number;
  readonly disorders: number;
  readonly resumes: number;
  readonly relists: number;
  readonly events: number;
}

/** Checks that all watchers saw the same versions, once and in order. A relist is counted, and excuses gaps. */
export function checkWatches(records: readonly WatchRecord[], acknowledged: readonly string[]): WatchVerdict {
  const all = new Set(acknowledged);
  for (const { events } of records) for (const { resourceVersion } of events) all.add(resourceVersion);
  let gaps = 0, duplicates = 0, outOfOrder = 0, resumes = 0, relists = 0, count = 0;
  for (const { events, ...each } of records) {
    const own = new Set<string>();
    let last = "";
    for (const { resourceVersion } of events) {
      if (own.has(resourceVersion)) duplicates++;
      else if (last !== "" && !atLeast(resourceVersion, last)) outOfOrder++;
      own.add(resourceVersion);
      last = latest(last, resourceVersion);
    }
    if (each.relists === 0) gaps += all.size - own.size;
    resumes += each.resumes;
    relists += each.relists;
    count += events.length;
  }
  return { gaps, duplicates, disorders: outOfOrder, resumes, relists, events: count };
}
