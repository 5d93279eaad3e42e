/** The probes `write`, `read` and `watch`. Their operations join the history of the load, and are checked with it. */
import { latest, type RestClient } from "../../../client/mod.ts";
import { apiRegisters } from "./api_registers.ts";
import * as limits from "./limits.ts";
import type { ProbeContext, ProbeDefinition } from "./probe_definition.ts";
import { type ProbePace, requestPace } from "./probe_paces.ts";
import { endOperation, isUnderWay, type Probe, type ProbeRecord, startProbe } from "./probe_series.ts";
import type { Registers } from "./registers.ts";
import { watchConfigMaps, type Watcher } from "./watchers.ts";

export const writeProbe = requestProbe("write");
export const readProbe = requestProbe("read");
export const watchProbe = requestProbe("watch");

type RequestProbes = Readonly<Record<"write" | "read" | "watch", Probe>>;

/** The three probes of a run share their keys, so the first to be started starts all. */
const started = new WeakMap<ProbeContext, RequestProbes>();

function requestProbe<Name extends keyof RequestProbes>(name: Name) {
  return {
    name,
    pace: requestPace,
    start: (context, pace) => started.getOrInsertComputed(context, () => startRequestProbes(context, pace))[name],
  } as const satisfies ProbeDefinition;
}

/**
 * An operation of `watch` lasts until the watch of a connection shows the change that `write` has made over it, so it
 * also fails when no change can be made.
 */
function startRequestProbes(
  { namespace, load, watchers, connections, time }: ProbeContext,
  { intervalMs }: ProbePace,
): RequestProbes {
  const { clock, timers } = time;
  const changes: ProbeRecord[] = [];
  /** Each function ends the wait for a value, if the watcher is that of the value's connection. */
  const awaited = new Map<string, (watcher: Watcher | undefined) => void>();
  const existing = new Set<string>();
  let lastWritten = "probe-0";
  for (const watcher of watchers) watcher.onEvent = ({ value }) => awaited.get(value)?.(watcher);

  /** A write of unknown outcome may have created the key, so a refusal is followed by the other kind of write. */
  async function write(registers: Registers, key: string, value: string, dueAt: number): Promise<string | null> {
    const attempt = () => load.perform(registers, dueAt, key, { kind: existing.has(key) ? "put" : "create", value });
    let record = await attempt();
    if (record.operation.outcome.kind === "refused") {
      if (record.operation.action.kind === "create") existing.add(key);
      else existing.delete(key);
      record = await attempt();
    }
    if (record.operation.outcome.kind !== "done") return record.error ?? "refused";
    existing.add(key);
    lastWritten = key;
    return null;
  }

  /** Resolves when the operation has ended. A new connection needs a watch of its own, which `signal` ends. */
  async function awaitChange(client: RestClient, value: string, change: ProbeRecord, ended: AbortController) {
    const own = watchers[connections.kept.indexOf(client)];
    const end = (error: string | null) => {
      endOperation(change, error, clock);
      ended.abort();
    };
    const timeout = timers.schedule(limits.requestTimeoutMs, () => end("the change did not arrive"));
    if (own === undefined) {
      const from = watchers.map(({ seen }) => seen).reduce(latest);
      const onEvent = (event: { value: string }) => event.value === value && end(null);
      await watchConfigMaps(client, namespace).open(from, onEvent, () => {}, ended.signal);
      end("the watch ended");
    } else {
      awaited.set(value, (watcher) => watcher === own && end(null));
      await new Promise((resolve) => ended.signal.addEventListener("abort", resolve));
      awaited.delete(value);
    }
    timeout.cancel();
  }

  const writes = startProbe(intervalMs, (record, turn) => {
    const change = { dueAt: record.dueAt, doneAt: null };
    changes.push(change);
    return connections.use(turn, async (client) => {
      const value = `p${turn}`;
      const ended = new AbortController();
      const arrival = awaitChange(client, value, change, ended);
      const key = `probe-${turn % limits.probeKeyCount}`;
      const error = await write(apiRegisters(client, namespace), key, value, record.dueAt);
      endOperation(record, error, clock);
      if (error !== null && isUnderWay(change)) {
        endOperation(change, error, clock);
        ended.abort();
      }
      await arrival;
    });
  }, time);
  // The read goes to another connection than the last write did, where a stale value would show.
  const reads = startProbe(intervalMs, (record, turn) =>
    connections.use(turn + 1, async (client) => {
      const read = await load.perform(apiRegisters(client, namespace), record.dueAt, lastWritten, { kind: "get" });
      endOperation(record, read.error, clock);
    }), time);
  return { write: writes, read: reads, watch: { records: changes, stop: writes.stop } };
}
