/** This module injects faults between a controller manager and the API. */
import type { KubeObject } from "../../../api/meta.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import {
  createRestClient,
  type RestClient,
  type Transport,
  TransportError,
  type WatchOptions,
} from "../../../client/mod.ts";
import type { Random, Timers } from "../../../platform/mod.ts";

/** Chances, each between 0 and 1. */
export interface Odds {
  /** The odds that a change never arrives, and the watch ends as expired, so that the informer must list again. */
  readonly dropped: number;
  /** The odds that a change, a request or a response takes up to seconds. */
  readonly late: number;
  /** The odds that a write is refused with 409. */
  readonly conflict: number;
  /** The odds that a request gets no response, whether or not it was carried out. */
  readonly unanswered: number;
  /** The odds that a request runs twice, and the second response counts. No client repeats a POST. */
  readonly twice: number;
  /** The odds that the process dies just before a write. */
  readonly death: number;
}

export type Fault = keyof Odds;

/** Each seed leaves some faults out: all at once would hide what only a few in a row bring about. */
export function drawOdds(random: Random): Odds {
  const some = (most: number) => [0, most / 4, most][random.int(3)] ?? 0;
  return {
    dropped: some(0.5),
    late: some(0.3),
    conflict: some(0.3),
    unanswered: some(0.2),
    twice: some(0.2),
    death: some(0.02),
  };
}

export interface FaultDeps {
  readonly timers: Timers;
  readonly random: Random;
  strikes(fault: Fault): boolean;
  /** Aborted when the process has died. */
  readonly life: AbortController;
}

export function faultyClient(inner: Transport, { timers, random, strikes, life }: FaultDeps): RestClient {
  async function linger(): Promise<void> {
    if (strikes("late")) await timers.sleep(random.next() ** 3 * 3_000, life.signal);
  }
  const transport: Transport = async (path, init) => {
    const writes = init.method !== "GET";
    // Events decide nothing, and would be most of the work.
    if (writes && path.includes("/events")) return Response.json({}, { status: 201 });
    await linger();
    if (writes && !life.signal.aborted && strikes("death")) life.abort();
    life.signal.throwIfAborted();
    if (init.stream === true) return await inner(path, init);
    if (writes && strikes("conflict")) return Response.json({ kind: "Status", reason: "Conflict" }, { status: 409 });
    if (strikes("unanswered")) {
      if (writes && random.int(2) === 0) await inner(path, init);
      throw new TransportError("unknown", "no answer");
    }
    if (writes && init.method !== "POST" && strikes("twice")) await inner(path, init);
    const answer = await inner(path, init);
    await linger();
    return answer;
  };
  const client = createRestClient(transport, { encoding: "json", userAgent: "controllers" });
  return {
    ...client,
    async *watch<T extends KubeObject>(info: ResourceInfo, options: WatchOptions) {
      for await (const change of client.watch<T>(info, options)) {
        await linger();
        yield change.type !== "BOOKMARK" && strikes("dropped")
          ? { type: "ERROR" as const, object: { code: 410 } }
          : change;
      }
    },
  };
}
