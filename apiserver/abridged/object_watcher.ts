import type { KubeObject } from "../../api/meta.ts";
import { type CachedObject, type ChangeType } from "../watchcache/cached.ts";
import type { Change } from "../watchcache/change.ts";
import type { FlushPacer } from "../watchcache/pacer.ts";
import type { ResourceCache, Subscriber } from "../watchcache/resource_cache.ts";

export interface ObjectChange {
  readonly type: ChangeType | "BOOKMARK";
  /** All watchers share this object, so none may modify it. */
  readonly object: KubeObject;
}

export interface ObjectSink {
  onChanges(changes: readonly ObjectChange[]): void;
  onEnd(): void;
}

interface ObjectWatcherOptions {
  readonly trigger: string | null;
  readonly matches: (object: CachedObject) => boolean;
  readonly pacer: FlushPacer;
  readonly sharedObjectOf: (source: CachedObject) => KubeObject;
}

/** A watch in the server's own process. It is paced like any other, but gets parsed objects in place of frames. */
export class ObjectWatcher implements Subscriber {
  readonly trigger: string | null;
  readonly #cache: ResourceCache;
  readonly #sink: ObjectSink;
  readonly #options: ObjectWatcherOptions;
  #queue: ObjectChange[] = [];
  #hasEnded = false;

  constructor(cache: ResourceCache, sink: ObjectSink, options: ObjectWatcherOptions) {
    this.trigger = options.trigger;
    this.#cache = cache;
    this.#sink = sink;
    this.#options = options;
  }

  offer(change: Change): void {
    const type = change.typeFor(this.#options.matches);
    const source = type && change.subject(type);
    if (type === null || source === null) return;
    this.#push({ type, object: this.#options.sharedObjectOf(source) });
  }

  /** This watch never has to resume after a timeout, so it needs no periodic bookmark. */
  bookmark(): void {}

  /** Tells the client that it has every change up to `revision`. */
  caughtUp(revision: number): void {
    this.#push({ type: "BOOKMARK", object: { metadata: { resourceVersion: String(revision) } } });
  }

  end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#cache.unsubscribe(this);
    this.#sink.onEnd();
  }

  #push(change: ObjectChange): void {
    if (this.#queue.push(change) === 1) this.#options.pacer.request(this.#flush);
  }

  readonly #flush = (): void => {
    const changes = this.#queue;
    this.#queue = [];
    if (!this.#hasEnded) this.#sink.onChanges(changes);
  };
}
