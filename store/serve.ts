import { alignedDelayMs } from "../base/aligned_delay.ts";
import type { Clock, FrameConnection, Log, Metrics, Timer, Timers } from "../platform/mod.ts";
import { createMetrics } from "../platform/metrics.ts";
import { type CallMetrics, callMetrics } from "./call_metrics.ts";
import { type StoreFront } from "./front.ts";
import { storeLimits } from "./limits.ts";
import {
  asWatchRequest,
  errorFields,
  MessageReader,
  muteCode,
  overdueCode,
  responseKind,
  sendMessage,
  watchCode,
} from "./messages.ts";
import { dispatcher, type Handlers } from "./protocol.ts";
import { type RangeResponse, StoreError, type StoreEvent, type Watch, type WatchSink } from "./types.ts";
import { asInteger, encodeEvents, pack, unpack, WireError } from "./wire.ts";

/** The client server's view of a member's quiescence (slow heartbeats). */
export interface Quiescence {
  isQuiescent(): boolean;
  overdue(): void;
}

/** Serves one member's store to clients over frames: pipelined calls, watches and leader updates. */
export class ClientServer {
  readonly #front: StoreFront;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #log: Log;
  readonly #clusterId: string | undefined;
  readonly #quiescence: Quiescence | undefined;
  readonly #dispatch: (question: readonly unknown[]) => Promise<unknown>;
  readonly #metrics: CallMetrics;
  readonly #sessions = new Set<Session>();
  /** Caches encoded events, so that watches that receive the same list share one encoding. */
  readonly #encoded = new WeakMap<readonly StoreEvent[], Uint8Array>();
  #heartbeatTimer: Timer | null = null;
  #closed = false;

  constructor(
    parts: {
      front: StoreFront;
      clock: Clock;
      timers: Timers;
      log: Log;
      clusterId?: string;
      quiescence?: Quiescence;
      metrics?: Metrics;
    },
  ) {
    this.#metrics = callMetrics(parts.metrics ?? createMetrics());
    this.#quiescence = parts.quiescence;
    this.#clusterId = parts.clusterId;
    this.#front = parts.front;
    this.#dispatch = dispatcher(handlersOf(parts.front));
    this.#clock = parts.clock;
    this.#timers = parts.timers;
    this.#log = parts.log;
    this.#scheduleHeartbeat();
  }

  accept(connection: FrameConnection): void {
    if (this.#closed || this.#sessions.size >= storeLimits.connectionsMax) return connection.close();
    const session = new Session({
      connection,
      front: this.#front,
      answer: this.#dispatch,
      metrics: this.#metrics,
      encode: (events) => this.#encode(events),
      overdue: () => this.#quiescence?.overdue(),
      leaderMessage: () => this.#leaderMessage(),
      ended: (error) => {
        this.#sessions.delete(session);
        if (error instanceof WireError) this.#log.warn("disconnected a client after a protocol error", { error });
        else if (error !== undefined) this.#log.error("a client's request failed", { error });
      },
    });
    this.#sessions.add(session);
    session.send(this.#leaderMessage());
  }

  /** Sends the current leader, and whether this member is quiescent, to every client that has not muted that. */
  leaderChanged(): void {
    const message = this.#leaderMessage();
    for (const session of this.#sessions) if (!session.isMuted) session.send(message);
  }

  close(): void {
    this.#closed = true;
    this.#heartbeatTimer?.cancel();
    for (const session of [...this.#sessions]) session.end();
  }

  #leaderMessage(): Uint8Array {
    const { memberId, leaderId, term } = this.#front.statusNow();
    const fields = [responseKind.leader, 0, memberId, leaderId, term];
    if (this.#clusterId === undefined) return pack(fields);
    const canMute = true;
    return pack([...fields, this.#clusterId, this.#quiescence?.isQuiescent() ?? false, canMute]);
  }

  #scheduleHeartbeat(): void {
    this.#heartbeatTimer = this.#timers.schedule(alignedDelayMs(this.#clock.now(), storeLimits.serverBeatMs), () => {
      this.leaderChanged();
      this.#scheduleHeartbeat();
    });
  }

  #encode(events: readonly StoreEvent[]): Uint8Array {
    let bytes = this.#encoded.get(events);
    if (bytes === undefined) {
      bytes = encodeEvents(events);
      this.#encoded.set(events, bytes);
    }
    return bytes;
  }
}

interface SessionDeps {
  readonly connection: FrameConnection;
  readonly front: StoreFront;
  readonly answer: (question: readonly unknown[]) => Promise<unknown>;
  readonly encode: (events: readonly StoreEvent[]) => Uint8Array;
  readonly metrics: CallMetrics;
  readonly overdue: () => void;
  readonly leaderMessage: () => Uint8Array;
  readonly ended: (error?: unknown) => void;
}

class Session {
  readonly #deps: SessionDeps;
  readonly #reader = new MessageReader();
  readonly #watches = new Map<number, Watch>();
  #inFlight = 0;
  #open = true;
  #isMuted = false;

  constructor(parts: SessionDeps) {
    this.#deps = parts;
    parts.connection.onFrame = (frame) => this.#onFrame(frame);
    parts.connection.onClose = () => this.end();
  }

  get isMuted(): boolean {
    return this.#isMuted;
  }

  send(message: Uint8Array, mayWait = false): void {
    if (!this.#open) return;
    this.#deps.metrics.sentBytes.add(message.length);
    sendMessage(this.#deps.connection, message, mayWait);
    if (this.#deps.connection.bufferedBytes > storeLimits.connectionBufferedBytesMax) this.end();
  }

  end(error?: unknown): void {
    if (!this.#open) return;
    this.#open = false;
    for (const id of [...this.#watches.keys()]) this.#cancel(id);
    this.#deps.connection.close();
    this.#deps.ended(error);
  }

  #onFrame(frame: Uint8Array): void {
    if (!this.#open) return;
    this.#deps.metrics.receivedBytes.add(frame.length);
    try {
      const message = this.#reader.push(frame);
      if (message !== null) this.#onMessage(unpack(message));
    } catch (error) {
      this.end(error);
    }
  }

  #onMessage(message: readonly unknown[]): void {
    const kind = message[0];
    const id = asInteger(message[1]);
    switch (kind) {
      case watchCode.begin:
        return this.#watch(id, message.slice(2));
      case watchCode.cancel:
        return this.#cancel(id);
      case watchCode.progress:
        return this.#watches.get(id)?.requestProgress();
      case overdueCode:
        return this.#deps.overdue();
      case muteCode:
        this.#isMuted = message[2] === true;
        if (!this.#isMuted) this.send(this.#deps.leaderMessage());
        return;
    }
    const counters = this.#deps.metrics.byCode.get(kind);
    counters?.started();
    if (this.#inFlight >= storeLimits.connectionInFlightMax) {
      const text = `Cannot take another request: ${this.#inFlight} are in flight on this connection`;
      counters?.handled("Overloaded");
      return this.#fail(id, new StoreError("Overloaded", text));
    }
    this.#inFlight++;
    this.#deps.answer(message).then(
      (fields) => {
        counters?.handled(null);
        this.send(pack([responseKind.ok, id, fields]));
      },
      (error) => {
        counters?.handled(error instanceof StoreError ? error.code : "InvalidArgument");
        this.#fail(id, error);
      },
    ).finally(() => this.#inFlight--);
  }

  #cancel(id: number): void {
    const watch = this.#watches.get(id);
    if (watch === undefined) return;
    this.#watches.delete(id);
    this.#deps.metrics.watch.handled("Canceled");
    watch.cancel();
  }

  #fail(id: number, error: unknown): void {
    if (error instanceof StoreError) return this.send(pack([responseKind.error, id, errorFields(error)]));
    this.end(error);
  }

  #watch(id: number, fields: readonly unknown[]): void {
    if (this.#watches.has(id)) throw new WireError(`Watch ${id} is there already`);
    const closed = (error: StoreError | null) => {
      if (this.#watches.delete(id)) this.#deps.metrics.watch.handled(error?.code ?? null);
      this.send(pack([responseKind.watchClosed, id, error === null ? null : errorFields(error)]));
    };
    const request = asWatchRequest(fields);
    if (this.#watches.size >= storeLimits.watchesPerConnectionMax) {
      return closed(new StoreError("Overloaded", `Cannot watch: ${this.#watches.size} watches on this connection`));
    }
    const sink: WatchSink = {
      onCreated: (revision) => this.send(pack([responseKind.watchCreated, id, revision])),
      // Delay the event a few microtasks, so that the response to its txn goes first, in the same socket write.
      onEvents: (events, revision) =>
        this.send(pack([responseKind.watchEvents, id, revision, this.#deps.encode(events)]), true),
      onProgress: (revision) => this.send(pack([responseKind.watchProgress, id, revision])),
      onClose: closed,
      congested: () => this.#deps.connection.bufferedBytes > storeLimits.connectionCongestedBytes,
    };
    this.#watches.set(id, this.#deps.front.watch(request, sink));
    this.#deps.metrics.watch.started();
  }
}

function handlersOf(front: StoreFront): Handlers {
  const { membership } = front;
  return {
    range: async (request) => checkResponseSize(await front.range(request)),
    txn: ({ request, encoded }, trace) => front.txnEncoded(request, encoded, trace),
    leaseGrant: (ttlSeconds, id) => front.leaseGrant(ttlSeconds, id),
    leaseRevoke: (id) => front.leaseRevoke(id),
    leaseKeepAlive: (id) => front.leaseKeepAlive(id),
    leaseTimeToLive: (id, keys) => front.leaseTimeToLive(id, { keys }),
    leases: () => front.leases(),
    compact: (revision) => front.compact(revision),
    status: () => front.status(),
    hashKv: (revision) => front.hashKv(revision),
    defragment: () => front.defragment(),
    alarmList: () => front.alarm({ action: "list" }),
    alarmActivate: (memberId, kind) => front.alarm({ action: "activate", memberId, kind }),
    alarmDisarm: (memberId, kind) => front.alarm({ action: "disarm", memberId, kind }),
    memberList: (serializable) => membership.list({ serializable }),
    memberAdd: (member) => membership.add(member),
    memberRemove: (id) => membership.remove(id),
    memberPromote: (id) => membership.promote(id),
    memberUpdate: (id, peerAddress, clientAddress) =>
      membership.update(id, { peerAddress, ...(clientAddress === null ? {} : { clientAddress }) }),
    moveLeader: (id) => membership.moveLeader(id),
  };
}

function checkResponseSize(response: RangeResponse): RangeResponse {
  let bytes = 0;
  for (const kv of response.kvs) bytes += kv.key.length + kv.value.length;
  if (bytes <= storeLimits.rangeResponseBytesMax) return response;
  const text = `Cannot answer with ${bytes} bytes, at most ${storeLimits.rangeResponseBytesMax}: page with a limit`;
  throw new StoreError("TooLarge", text);
}
