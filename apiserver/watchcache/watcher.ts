import { limits } from "../limits.ts";
import type { CachedObject } from "./cached.ts";
import type { Change, FrameEncoder } from "./change.ts";
import type { FlushPacer } from "./pacer.ts";
import type { Subscriber } from "./resource_cache.ts";

/** Learns which objects a watch has handed to its connection. */
export interface SendObserver {
  isOn(): boolean;
  sent(objects: readonly CachedObject[]): void;
}

export interface WatcherOptions {
  readonly observer?: SendObserver | undefined;
  readonly pacer: FlushPacer;
  readonly trigger: string | null;
  readonly matches: (object: CachedObject) => boolean;
  readonly encode: FrameEncoder;
  /** See {@linkcode Change.frame}. */
  readonly sharedAs: string | undefined;
  /** Sent as ADDED before any change. */
  readonly initial: readonly CachedObject[];
  /** Sent between `initial` and the first change. */
  readonly afterInitial: Uint8Array<ArrayBuffer> | null;
  /** The revision that the client has already seen. Changes up to it are skipped. */
  readonly after: number;
  /** Encodes a bookmark. Null if the client did not request bookmarks. */
  readonly bookmark: ((revision: number) => Uint8Array<ArrayBuffer>) | null;
  /** Called once when the stream ends for any reason. */
  readonly onEnd: (reason: "client" | "server" | "stalled") => void;
}

/** Queued events go out as one chunk. If the queue exceeds its limit, the watch ends and the client resumes. */
export class Watcher implements Subscriber {
  readonly trigger: string | null;
  readonly body: ReadableStream<Uint8Array<ArrayBuffer>>;
  readonly #options: Omit<WatcherOptions, "initial">;
  #controller: ReadableStreamDefaultController<Uint8Array<ArrayBuffer>> | undefined;
  /** The unsent initial objects in reverse order. They are popped when sent, so that they can be freed. */
  readonly #initial: CachedObject[];
  #afterInitialSent: boolean;
  #queue: Uint8Array<ArrayBuffer>[] = [];
  #queuedBytes = 0;
  /** The objects of the next chunk, while the observer is on. */
  readonly #observed: CachedObject[] = [];
  /** The part of the queue that is the watch's backlog, to which the limits do not apply. */
  #backlogBytes = 0;
  #backlogEvents = 0;
  /** Changes up to this revision are skipped. */
  #after: number;
  #hasDemand = false;
  /** Whether frames were pending at the last {@linkcode endIfStalled} and the client has not read since. */
  #isBehind = false;
  readonly #flush = () => this.#drain();
  #ending = false;
  #ended = false;
  #revision: number;

  constructor({ initial, ...options }: WatcherOptions) {
    this.#initial = initial.toReversed();
    this.#options = options;
    this.trigger = options.trigger;
    this.#revision = this.#after = options.after;
    this.#afterInitialSent = options.afterInitial === null;
    this.body = new ReadableStream<Uint8Array<ArrayBuffer>>({
      start: (controller) => {
        this.#controller = controller;
      },
      pull: () => {
        this.#hasDemand = true;
        this.#isBehind = false;
        this.#drain();
      },
      cancel: () => this.#finish("client"),
    }, { highWaterMark: 0 });
  }

  get ended(): boolean {
    return this.#ended;
  }

  /** Whether the queue, with its backlog, is as long as it may get. */
  get isFull(): boolean {
    return exceedsLimits(this.#queuedBytes, this.#queue.length);
  }

  /** The revision of the last event or bookmark queued for this client. */
  get revision(): number {
    return this.#revision;
  }

  /**
   * @param isBacklog whether the change comes from the ring buffer or the store's history. Such changes do not count
   * as unread, or a watch with a large backlog would be ended before its first event every time.
   */
  offer(change: Change, isBacklog = false): void {
    if (!this.#isOpen() || change.revision <= this.#after) return;
    const type = change.typeFor(this.#options.matches);
    if (type === null) return;
    const frame = change.frame(type, this.#options.encode, this.#options.sharedAs);
    if (frame === null) return;
    this.#revision = change.revision;
    if (type !== "DELETED" && change.object !== null) this.#observe(change.object);
    this.#push(frame, isBacklog);
  }

  /** Ignores further offers up to `revision`, for a watch that is ahead of the cache when it subscribes. */
  skipThrough(revision: number): void {
    this.#after = revision;
  }

  bookmark(revision: number): void {
    if (this.#options.bookmark === null || !this.#isOpen() || revision <= this.#revision) return;
    this.#revision = revision;
    this.#push(this.#options.bookmark(revision), true);
  }

  endIfStalled(): void {
    if (this.#isBehind) this.#finish("stalled");
    this.#isBehind = !this.#hasDemand && !this.#isEmpty();
  }

  /** Sends a final frame, such as an ERROR, and ends the watch. */
  endWith(frame: Uint8Array<ArrayBuffer>): void {
    if (!this.#isOpen()) return;
    this.#push(frame, true);
    this.end();
  }

  /** Ends the stream after the client has read the queued frames. */
  end(): void {
    if (this.#ended || this.#ending) return;
    this.#ending = true;
    this.#scheduleFlush();
  }

  /** An ending watch takes nothing more, because its cache may have been reloaded, with a gap. */
  #isOpen(): boolean {
    return !this.#ended && !this.#ending;
  }

  #observe(object: CachedObject): void {
    if (this.#options.observer?.isOn()) this.#observed.push(object);
  }

  #push(frame: Uint8Array<ArrayBuffer>, isBacklog = false): void {
    this.#queue.push(frame);
    this.#queuedBytes += frame.length;
    if (isBacklog) {
      this.#backlogBytes += frame.length;
      this.#backlogEvents++;
    }
    if (exceedsLimits(this.#queuedBytes - this.#backlogBytes, this.#queue.length - this.#backlogEvents)) {
      this.#queue = [];
      this.#finish("stalled");
      return;
    }
    this.#scheduleFlush();
  }

  #scheduleFlush(): void {
    if (this.#hasDemand || this.#ending) this.#options.pacer.request(this.#flush);
  }

  #drain(): void {
    if (this.#ended || !this.#hasDemand && !this.#ending) return;
    const parts = this.#hasDemand ? this.#take() : [];
    if (parts.length > 0) {
      this.#hasDemand = false;
      this.#controller?.enqueue(this.#options.pacer.joined(parts));
      if (this.#observed.length > 0) this.#options.observer?.sent(this.#observed.splice(0));
    }
    if (this.#ending && this.#isEmpty()) this.#finish("server");
  }

  #isEmpty(): boolean {
    return this.#queue.length === 0 && this.#afterInitialSent && this.#initial.length === 0;
  }

  #take(): Uint8Array<ArrayBuffer>[] {
    const { encode, afterInitial } = this.#options;
    const parts: Uint8Array<ArrayBuffer>[] = [];
    let length = 0;
    while (this.#initial.length > 0 && length < limits.chunkBytes) {
      const object = this.#initial.pop() as CachedObject;
      const frame = encode("ADDED", object);
      this.#observe(object);
      parts.push(frame);
      length += frame.length;
    }
    if (this.#initial.length > 0) return parts;
    if (!this.#afterInitialSent && afterInitial !== null) {
      this.#afterInitialSent = true;
      parts.push(afterInitial);
    }
    for (const frame of this.#queue) parts.push(frame);
    this.#queue = [];
    this.#queuedBytes = this.#backlogBytes = this.#backlogEvents = 0;
    return parts;
  }

  #finish(reason: "client" | "server" | "stalled"): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#queue = [];
    if (reason !== "client") this.#controller?.close();
    this.#options.onEnd(reason);
  }
}

export function exceedsLimits(bytes: number, events: number): boolean {
  return bytes > limits.watcherPendingBytes || events > limits.watcherPendingEvents;
}
