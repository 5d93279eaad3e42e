import { type GrpcClientCall, grpcCode, GrpcError } from "../../platform/grpc/mod.ts";
import { type Revision, StoreError, type StoreEvent, type Watch, type WatchRequest, type WatchSink } from "../types.ts";
import { fromEtcdError } from "./errors.ts";
import { etcdCodec, eventType, type Message, type MessageInput, watchFilter } from "./messages.ts";
import { fromKeyValueMessage } from "./unconvert.ts";

interface Entry {
  readonly id: number;
  readonly request: WatchRequest;
  readonly sink: WatchSink;
  created: boolean;
  wantsProgress: boolean;
}

type OpenCall = (
  answers: { onMessage(bytes: Uint8Array): void; onEnd(error: GrpcError | null): void },
) => Promise<GrpcClientCall>;

/** All watches share one Watch stream. If it ends, each fails with Unavailable, and the next opens a new stream. */
export class EtcdWatches {
  readonly #open: OpenCall;
  /** Whether this etcd's progress notifications can be trusted (etcd issue 15220). */
  readonly #progressIsSound: () => boolean;
  readonly #entries = new Map<number, Entry>();
  #call: Promise<GrpcClientCall> | null = null;
  #nextId = 1;
  #closed = false;

  constructor(open: OpenCall, progressIsSound: () => boolean) {
    this.#open = open;
    this.#progressIsSound = progressIsSound;
  }

  watch(request: WatchRequest, sink: WatchSink): Watch {
    const entry: Entry = { id: this.#nextId++, request, sink, created: false, wantsProgress: false };
    if (this.#closed || request.key.length === 0) {
      const error = this.#closed
        ? new StoreError("Unavailable", "Cannot watch: the store is closed")
        : new StoreError("InvalidArgument", "Cannot watch an empty key: a key has at least one byte");
      queueMicrotask(() => sink.onClose(error));
      return { cancel: () => {}, requestProgress: () => {} };
    }
    this.#entries.set(entry.id, entry);
    this.#send({
      create_request: {
        key: request.key,
        range_end: request.rangeEnd,
        start_revision: request.startRevision,
        prev_kv: request.prevKv,
        progress_notify: request.progressNotify,
        filters: [
          ...(request.noPut === true ? [watchFilter.noPut] : []),
          ...(request.noDelete === true ? [watchFilter.noDelete] : []),
        ],
        watch_id: entry.id,
      },
    });
    return {
      cancel: () => {
        if (this.#entries.delete(entry.id)) this.#send({ cancel_request: { watch_id: entry.id } });
      },
      requestProgress: () => {
        if (!this.#entries.has(entry.id)) return;
        entry.wantsProgress = true;
        if (entry.created) this.#requestProgress();
      },
    };
  }

  close(): void {
    this.#closed = true;
    this.#call?.then((call) => call.cancel(), () => {});
    this.#endAll(new StoreError("Unavailable", "The store was closed"));
  }

  #requestProgress(): void {
    if (this.#progressIsSound()) this.#send({ progress_request: {} });
  }

  #send(message: MessageInput<"WatchRequest">): void {
    const bytes = etcdCodec.encode("WatchRequest", message);
    const call = this.#call ??= this.#start();
    call.then((open) => open.send(bytes), () => {});
  }

  #start(): Promise<GrpcClientCall> {
    const ended = (error: GrpcError | null) => {
      if (this.#call !== call) return;
      this.#call = null;
      const text = error === null ? "etcd has ended the watches" : `etcd has ended the watches: ${error.message}`;
      this.#endAll(new StoreError("Unavailable", text, { cause: error }));
    };
    const call = this.#open({
      onMessage: (bytes) => this.#onResponse(etcdCodec.decode("WatchResponse", bytes)),
      onEnd: ended,
    });
    call.catch((error) => ended(error));
    return call;
  }

  #onResponse(answer: Message<"WatchResponse">): void {
    const revision = (answer.header?.revision ?? 0) as Revision;
    if (answer.watch_id < 0) {
      // The notification does not speak for a watch that etcd has yet to create, and that may begin in the past.
      const asking = [...this.#entries.values()].filter(({ created, wantsProgress }) => created && wantsProgress);
      for (const entry of asking) this.#progress(entry, revision);
      return;
    }
    const entry = this.#entries.get(answer.watch_id);
    if (entry === undefined) return; // The watch was cancelled in the meantime.
    if (answer.created && !answer.canceled) {
      entry.created = true;
      entry.sink.onCreated?.(revision);
      if (entry.wantsProgress) this.#requestProgress();
      return;
    }
    if (answer.canceled) {
      this.#entries.delete(entry.id);
      return entry.sink.onClose(reasonOf(answer));
    }
    if (answer.events.length === 0) return this.#progress(entry, revision);
    const events = answer.events.map(eventOf);
    // Use the last event's revision. The header has the store's current one, which a lagging watch has not reached.
    const last = events.at(-1)?.kv.modRevision ?? revision;
    entry.sink.onEvents(events, last);
  }

  #progress(entry: Entry, revision: Revision): void {
    entry.wantsProgress = false;
    if (this.#progressIsSound()) entry.sink.onProgress?.(revision);
  }

  #endAll(error: StoreError): void {
    const entries = [...this.#entries.values()];
    this.#entries.clear();
    for (const entry of entries) entry.sink.onClose(error);
  }
}

function reasonOf(answer: Message<"WatchResponse">): StoreError {
  const { compact_revision: compactRevision, cancel_reason } = answer;
  if (compactRevision > 0) {
    return new StoreError("Compacted", `etcd has compacted up to revision ${compactRevision}`, { compactRevision });
  }
  const reason = cancel_reason === "" ? "etcd has cancelled the watch" : cancel_reason;
  return fromEtcdError(new GrpcError(grpcCode.unavailable, reason));
}

function eventOf(message: Message<"Event">): StoreEvent {
  if (message.kv === undefined) throw new StoreError("Corrupt", "etcd sent an event without a pair");
  const kv = fromKeyValueMessage(message.kv, true);
  const type = message.type === eventType.delete ? "delete" : "put";
  return message.prev_kv === undefined
    ? { type, kv }
    : { type, kv, prevKv: fromKeyValueMessage(message.prev_kv, true) };
}
