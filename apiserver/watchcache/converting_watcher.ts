import { ApiError, internalServerError } from "../../api/status.ts";
import { Mutex } from "../../platform/async/mod.ts";
import { limits } from "../limits.ts";
import type { CachedObject, Conversion, StoredResource } from "./cached.ts";
import { Change } from "./change.ts";
import type { Subscriber } from "./resource_cache.ts";
import { Watcher, type WatcherOptions } from "./watcher.ts";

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
  #pendingSteps = 0;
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

  offer(change: Change, isBacklog = false): void {
    if (change.revision <= this.#options.after) return;
    this.#queue(async (inner) => {
      const { conversion, resource } = this.#options;
      inner.offer(await convertedChange(conversion, resource, change), isBacklog);
    });
  }

  endIfStalled(): void {
    this.#inner?.endIfStalled();
  }

  bookmark(revision: number): void {
    if (this.#options.bookmark !== null) this.#queue((inner) => inner.bookmark(revision));
  }

  end(): void {
    this.#queue((inner) => inner.end());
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
    if (this.ended) return;
    if (++this.#pendingSteps > limits.watcherPendingEvents) {
      // The backlog is too long. End the watch, and the client resumes from its last event.
      this.#ended = true;
      if (this.#inner === null) this.#finish();
      else this.#inner.end();
      return;
    }
    void this.#mutex.run(async () => {
      this.#pendingSteps--;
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
