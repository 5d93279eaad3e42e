import { ApiError, internalServerError } from "../../api/status.ts";
import { Mutex } from "../../platform/async/mod.ts";
import { limits } from "../limits.ts";
import type { CachedObject, Conversion, StoredResource } from "./cached.ts";
import { Change } from "./change.ts";
import type { Subscriber } from "./resource_cache.ts";
import { exceedsLimits, Watcher, type WatcherOptions } from "./watcher.ts";

export interface ConvertingOptions extends WatcherOptions {
  readonly resource: StoredResource;
  readonly conversion: Conversion;
  /** Encodes the ERROR frame that ends the watch when a conversion fails. */
  readonly error: (error: ApiError) => Uint8Array<ArrayBuffer>;
}

/** Converts each event's object before sending it, one at a time and in order. A failure ends the watch. */
export class ConvertingWatcher implements Subscriber {
  readonly trigger: string | null;
  /** Resolves when the initial objects are converted. Rejects with ApiError. */
  readonly ready: Promise<void>;
  readonly #options: ConvertingOptions;
  #inner: Watcher | null = null;
  /** The changes that wait for their conversion, their bytes, and those that are not the watch's backlog. */
  #pendingChanges = 0;
  #pendingBytes = 0;
  #pendingLiveChanges = 0;
  #lastRevision = 0;
  #isEnding = false;
  #ended = false;
  readonly #mutex = new Mutex();

  constructor(options: ConvertingOptions) {
    this.#options = options;
    this.trigger = options.trigger;
    this.ready = this.#start();
    this.#mutex.run(() => this.ready).catch(() => {}); // The caller handles a failure of `ready`.
  }

  /** @throws TypeError if accessed before `ready` resolves */
  get body(): Watcher["body"] {
    if (this.#inner === null) throw new TypeError("the watch has not begun");
    return this.#inner.body;
  }

  get ended(): boolean {
    return this.#ended || this.#inner?.ended === true;
  }

  get isFull(): boolean {
    return exceedsLimits(this.#pendingBytes, this.#pendingChanges) || this.#inner?.isFull === true;
  }

  offer(change: Change, isBacklog = false): void {
    if (change.revision <= this.#options.after) return;
    // The client resumes after the revision of its last event, so the watch may end only between two revisions.
    if (this.#pendingLiveChanges >= limits.watcherPendingEvents && change.revision !== this.#lastRevision) this.end();
    this.#lastRevision = change.revision;
    const count = (sign: 1 | -1) => {
      this.#pendingChanges += sign;
      this.#pendingBytes += sign * change.size;
      if (!isBacklog) this.#pendingLiveChanges += sign;
    };
    count(1);
    this.#queue(async (inner) => {
      const { conversion, resource } = this.#options;
      const converted = await convertedChange(conversion, resource, change);
      count(-1);
      // Conversions are sent one by one, so dropping the queue for a limit could cut a revision in two.
      if (inner.isFull && change.revision !== inner.revision) inner.end();
      inner.offer(converted, true);
    });
  }

  skipThrough(revision: number): void {
    this.#queue((inner) => inner.skipThrough(revision));
  }

  endWith(frame: Uint8Array<ArrayBuffer>): void {
    this.#queue((inner) => inner.endWith(frame));
    this.#isEnding = true;
  }

  endIfStalled(): void {
    this.#inner?.endIfStalled();
  }

  bookmark(revision: number): void {
    if (this.#options.bookmark !== null) this.#queue((inner) => inner.bookmark(revision));
  }

  end(): void {
    this.#queue((inner) => inner.end());
    this.#isEnding = true;
  }

  async #start(): Promise<void> {
    const { initial, conversion, resource, matches } = this.#options;
    try {
      const served: readonly CachedObject[] = await conversion.objects(resource, initial);
      if (!this.#ended) this.#inner = new Watcher({ ...this.#options, initial: served.filter(matches) });
    } catch (error) {
      this.#finish();
      throw error;
    }
  }

  #queue(step: (inner: Watcher) => void | Promise<void>): void {
    if (this.ended || this.#isEnding) return;
    void this.#mutex.run(async () => {
      const inner = this.#inner;
      if (inner === null || this.ended) return;
      try {
        await step(inner);
      } catch (error) {
        this.#ended = true;
        inner.endWith(this.#options.error(error instanceof ApiError ? error : internalServerError(error)));
      }
    });
  }

  /** Ends a watch whose inner watcher was never created. */
  #finish(): void {
    this.#ended = true;
    this.#options.onEnd("server");
  }
}

const convertedChanges = new WeakMap<Change, Promise<Change>>();

/** Converts a change once for all watchers. A failure is not cached, so the next watcher retries. */
function convertedChange(conversion: Conversion, resource: StoredResource, change: Change): Promise<Change> {
  let converted = convertedChanges.get(change);
  if (converted === undefined) {
    const both = [change.object, change.previous].filter((it) => it !== null);
    converted = conversion.objects(resource, both).then((objects) => {
      const served = (it: CachedObject | null) => it === null ? null : objects[both.indexOf(it)] ?? null;
      return new Change(resource, change.revision, served(change.object), served(change.previous));
    });
    convertedChanges.set(change, converted);
    converted.catch(() => convertedChanges.delete(change));
  }
  return converted;
}
