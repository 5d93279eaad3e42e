import type { Timer } from "../../platform/mod.ts";
import type { StoreError, StoreEvent, Watch, WatchSink } from "../types.ts";
import { rangeEndField, toKeyValueMessage } from "./convert.ts";
import { etcdErrors } from "./errors.ts";
import { etcdLimits } from "./limits.ts";
import { eventType, type Message, type MessageInput, watchFilter } from "./messages.ts";
import type { GatewayContext } from "./service.ts";

/** The gRPC stream, as one of its watches sees it. Either `created` or `refused` is called first, and once. */
export interface StreamPort {
  created(revision?: number): void;
  refused(reason: string): void;
  send(answer: MessageInput<"WatchResponse">, revision?: number): void;
  sendEvents(events: readonly MessageInput<"Event">[], revision: number): void;
  congested(): boolean;
  progressed(revision: number): void;
  ended(): void;
}

/**
 * One watch of a Watch stream. If its member ends it or the client is too slow, it stops, and resumes after the last
 * revision of which it has heard, by an event or by progress.
 */
export class StreamWatch implements WatchSink {
  readonly id: number;
  readonly #request: Message<"WatchCreateRequest">;
  readonly #facade: GatewayContext;
  readonly #port: StreamPort;
  /** The newest revision that the gateway had returned when the watch was asked for. The member may be behind it. */
  readonly #seenRevision: number;
  #watch: Watch | null = null;
  #next: number;
  #created = false;
  #paused = false;
  #closed = false;
  /** The least revision that answers the pending progress request, or null if there is none. */
  #wantedProgress: number | null = null;
  #retry: Timer | null = null;

  constructor(id: number, request: Message<"WatchCreateRequest">, facade: GatewayContext, port: StreamPort) {
    this.id = id;
    this.#request = request;
    this.#facade = facade;
    this.#port = port;
    this.#next = request.start_revision;
    this.#seenRevision = facade.headers.revision;
  }

  start(): void {
    const { key, range_end, prev_kv, filters } = this.#request;
    this.#paused = false;
    this.#watch = this.#facade.store.watch({
      // An empty key means the smallest possible key.
      key: key.length === 0 ? new Uint8Array([0]) : key,
      ...rangeEndField(range_end),
      startRevision: this.#next,
      prevKv: prev_kv,
      // Without progress, a quiet watch would resume at a revision that has been compacted.
      progressNotify: true,
      noPut: filters.includes(watchFilter.noPut),
      noDelete: filters.includes(watchFilter.noDelete),
    }, this);
    if (this.#wantedProgress !== null) this.#watch.requestProgress();
  }

  resume(): void {
    if (this.#paused && !this.#closed) this.start();
  }

  requestProgress(): void {
    this.#wantedProgress = this.#facade.headers.revision;
    this.#watch?.requestProgress();
  }

  close(): void {
    this.#closed = true;
    this.#retry?.cancel();
    this.#watch?.cancel();
    this.#watch = null;
  }

  onCreated(revision: number): void {
    if (this.#created) return;
    this.#created = true;
    const current = Math.max(revision, this.#seenRevision);
    if (this.#next === 0) this.#next = current + 1;
    this.#port.created(current);
  }

  onEvents(events: readonly StoreEvent[], revision: number): void {
    const fresh = events.filter(({ kv }) => kv.modRevision >= this.#next);
    if (fresh.length === 0) return;
    this.#next = revision + 1;
    this.#port.sendEvents(fresh.map(eventMessage), revision);
    if (!this.#port.congested()) return;
    this.#paused = true;
    this.#watch?.cancel();
    this.#watch = null;
  }

  onProgress(revision: number): void {
    // A member that is cut off reports too little, and a busy watch gets no progress that it has not asked for.
    if (this.#wantedProgress !== null && revision < this.#wantedProgress) {
      this.#retry?.cancel();
      this.#retry = this.#facade.timers.schedule(etcdLimits.watchRetryMs, () => this.#watch?.requestProgress());
    }
    if (revision + 1 < this.#next) return;
    this.#next = revision + 1;
    if (this.#wantedProgress !== null && revision >= this.#wantedProgress) {
      this.#wantedProgress = null;
      this.#port.progressed(revision);
    } else if (this.#request.progress_notify && !this.#port.congested()) this.#port.send({}, revision);
  }

  onClose(error: StoreError | null): void {
    if (this.#closed) return;
    this.#watch = null;
    const isOverLimit = error?.code === "Overloaded" && !this.#created;
    if (!isOverLimit && (error === null || ["Unavailable", "NoLeader", "Overloaded"].includes(error.code))) {
      this.#retry?.cancel();
      this.#retry = this.#facade.timers.schedule(etcdLimits.watchRetryMs, () => this.start());
      return;
    }
    this.#closed = true;
    if (isOverLimit) this.#port.refused(etcdErrors.tooManyRequests[1]);
    else if (error !== null) this.#cancel(error);
    this.#port.ended();
  }

  #cancel({ code, message, compactRevision }: StoreError): void {
    // The client learns the watch's ID only from `created`.
    if (!this.#created) this.#port.created();
    const reason = code === "Compacted"
      ? { cancel_reason: etcdErrors.compacted[1], compact_revision: compactRevision }
      : { cancel_reason: message };
    this.#port.send({ canceled: true, ...reason });
  }
}

function eventMessage({ type, kv, prevKv }: StoreEvent): MessageInput<"Event"> {
  return {
    type: eventType[type],
    kv: type === "put" ? toKeyValueMessage(kv) : { key: kv.key, mod_revision: kv.modRevision },
    ...(prevKv === undefined ? {} : { prev_kv: toKeyValueMessage(prevKv) }),
  };
}
