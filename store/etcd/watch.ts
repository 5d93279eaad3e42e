import { compareBytes } from "../../base/bytes.ts";
import type { GrpcMethod, GrpcStream } from "../../platform/grpc/mod.ts";
import { etcdErrors } from "./errors.ts";
import { etcdLimits } from "./limits.ts";
import { etcdCodec, type Message, type MessageInput } from "./messages.ts";
import type { GatewayContext } from "./service.ts";
import { StreamWatch } from "./stream_watch.ts";

/** Implements etcdserverpb.Watch. One stream multiplexes any number of watches. */
export function watchService(facade: GatewayContext): [path: string, method: GrpcMethod][] {
  return [["/etcdserverpb.Watch/Watch", { kind: "stream", open: (call) => void new WatchStream(call, facade) }]];
}

/** The watch ID of a response that is for all watches, or for one that could not be created. */
const noWatch = -1;

class WatchStream {
  readonly #call: GrpcStream;
  readonly #context: GatewayContext;
  readonly #watches = new Map<number, StreamWatch>();
  /** The watch whose creation has not been answered yet. Clients match those responses to requests by their order. */
  #creating: StreamWatch | null = null;
  #nextId = 0;
  /** The watches that the pending progress request is waiting for, or null if there is no request. */
  #awaited: Set<StreamWatch> | null = null;
  #progressAgain = false;
  #progressRevision = Infinity;
  /** The newest revision of the events that were sent. */
  #sentRevision = 0;

  constructor(call: GrpcStream, facade: GatewayContext) {
    this.#call = call;
    this.#context = facade;
    call.onMessage = (bytes) => {
      this.#onRequest(etcdCodec.decode("WatchRequest", bytes));
      this.#pace();
    };
    // As in etcd, the watches go on after the client has closed its side, so there is no `onEnd`.
    call.onDrained = () => {
      for (const watch of this.#watches.values()) watch.resume();
      this.#pace();
    };
    call.signal.addEventListener("abort", () => this.#close(), { once: true });
  }

  get #isCongested(): boolean {
    return this.#call.bufferedBytes > etcdLimits.streamCongestedBytes;
  }

  /** Reads the next request only when the last is answered, and the client is reading. */
  #pace(): void {
    if (this.#creating === null && !this.#isCongested) this.#call.resume();
    else this.#call.pause();
  }

  #onRequest(request: Message<"WatchRequest">): void {
    if (request.create_request !== undefined) this.#create(request.create_request);
    else if (request.cancel_request !== undefined) this.#cancel(request.cancel_request.watch_id);
    else if (request.progress_request !== undefined) this.#requestProgress();
  }

  #create(request: Message<"WatchCreateRequest">): void {
    const { start_revision, watch_id, key, range_end } = request;
    if (start_revision < 0) return this.#refuse(etcdErrors.compacted[1]);
    // A range end of one zero byte means every key from `key` on.
    if (range_end.some((byte, i) => byte > 0 || i > 0) && compareBytes(key, range_end) >= 0) {
      return this.#refuse("mvcc: watcher range is empty");
    }
    if (this.#watches.has(watch_id) && watch_id !== 0) {
      return this.#refuse("mvcc: duplicate watch ID provided on the WatchStream");
    }
    const id = watch_id === 0 ? this.#freeId() : watch_id;
    const watch = new StreamWatch(id, request, this.#context, {
      created: (revision) => this.#answerCreation(() => this.#send({ watch_id: id, created: true }, revision)),
      refused: (reason) => this.#answerCreation(() => this.#refuse(reason)),
      send: (answer, revision) => this.#send({ ...answer, watch_id: id }, revision),
      sendEvents: (events, revision) => this.#sendEvents(id, request.fragment, events, revision),
      congested: () => this.#isCongested,
      progressed: (revision) => this.#progressed(watch, revision),
      ended: () => this.#forget(watch),
    });
    this.#watches.set(id, watch);
    this.#creating = watch;
    // A pending progress notification will speak for this watch too.
    if (this.#awaited?.add(watch)) watch.requestProgress();
    watch.start();
  }

  #refuse(reason: string): void {
    this.#send({ watch_id: noWatch, created: true, canceled: true, cancel_reason: reason });
  }

  #answerCreation(send: () => void): void {
    send();
    this.#creating = null;
    // The next request must not run inside the store's callback.
    queueMicrotask(() => this.#pace());
  }

  #freeId(): number {
    while (this.#watches.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  #cancel(id: number): void {
    const watch = this.#watches.get(id);
    if (watch === undefined) return;
    watch.close();
    this.#forget(watch);
    this.#send({ watch_id: id, canceled: true });
  }

  /** Sends one progress notification for the whole stream, once every watch has caught up to its revision. */
  #requestProgress(): void {
    if (this.#awaited !== null) {
      this.#progressAgain = true;
      return;
    }
    if (this.#watches.size === 0) return;
    this.#progressRevision = Infinity;
    this.#awaited = new Set(this.#watches.values());
    for (const watch of this.#awaited) watch.requestProgress();
  }

  #progressed(watch: StreamWatch, revision: number): void {
    if (this.#awaited?.delete(watch) !== true) return;
    this.#progressRevision = Math.min(this.#progressRevision, revision);
    this.#settleProgress();
  }

  #forget(watch: StreamWatch): void {
    this.#watches.delete(watch.id);
    if (this.#awaited?.delete(watch) === true) this.#settleProgress();
  }

  #settleProgress(): void {
    if (this.#awaited === null || this.#awaited.size > 0) return;
    this.#awaited = null;
    // A client resumes after the notified revision, so one below an event that it has would repeat that event.
    if (this.#progressRevision < this.#sentRevision) return this.#requestProgress();
    if (this.#progressRevision !== Infinity) this.#send({ watch_id: noWatch }, this.#progressRevision);
    if (!this.#progressAgain) return;
    this.#progressAgain = false;
    this.#requestProgress();
  }

  #sendEvents(id: number, fragment: boolean, events: readonly MessageInput<"Event">[], revision: number): void {
    this.#sentRevision = Math.max(this.#sentRevision, revision);
    if (!fragment) return this.#send({ watch_id: id, events }, revision);
    const parts = splitIntoFragments(events);
    parts.forEach((part, i) => this.#send({ watch_id: id, events: part, fragment: i < parts.length - 1 }, revision));
  }

  #send(answer: MessageInput<"WatchResponse">, revision?: number): void {
    const header = this.#context.headers.at(revision);
    this.#call.send(etcdCodec.encode("WatchResponse", { header, ...answer }));
  }

  #close(): void {
    for (const watch of this.#watches.values()) watch.close();
    this.#watches.clear();
    this.#awaited = null;
  }
}

/** Splits events into fragments of at most `fragmentBytes`, each with at least one event. */
function splitIntoFragments(events: readonly MessageInput<"Event">[]): MessageInput<"Event">[][] {
  const parts: MessageInput<"Event">[][] = [];
  let bytes = Infinity;
  for (const event of events) {
    const size = etcdCodec.encode("Event", event).length + 8;
    if (bytes + size > etcdLimits.fragmentBytes) {
      parts.push([]);
      bytes = 0;
    }
    bytes += size;
    parts.at(-1)?.push(event);
  }
  return parts;
}
