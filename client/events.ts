import { truncateUtf8 } from "../base/bytes.ts";
import { Deque } from "../base/deque.ts";
import type { KubeObject } from "../api/meta.ts";
import { qualifiedNameProblems } from "../api/names.ts";
import { apiVersionOf, events, type ResourceInfo } from "../api/resources.ts";
import { formatMicroTime, formatTime } from "../api/time.ts";
import type { Clock, Log, Random, Timers } from "../platform/mod.ts";
import { ApiError, isAlreadyExists, isNotFound } from "./errors.ts";
import * as limits from "./limits.ts";
import type { RestClient } from "./types.ts";

export interface ObjectReference {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly namespace?: string;
  readonly name?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  /** e.g. `spec.containers{web}` */
  readonly fieldPath?: string;
}

/** core/v1 Event, as the recorder writes it. */
export interface EventObject extends KubeObject {
  involvedObject: ObjectReference;
  reason?: string;
  message?: string;
  type?: string;
  count?: number;
  firstTimestamp?: string;
  lastTimestamp?: string;
  source?: { component?: string; host?: string };
  reportingComponent?: string;
  reportingInstance?: string;
  eventTime?: string;
  action?: string;
  related?: ObjectReference;
  series?: { count?: number; lastObservedTime?: string };
}

/** The fields that events.k8s.io adds. An Event with them also has `eventTime`, and a `series` once it repeats. */
export interface EventDetails {
  /** The action that the component took or tried, such as `Binding`. */
  readonly action: string;
  readonly related?: ObjectReference;
}

export interface EventRecorder {
  /** Queues an Event about `object` without blocking or throwing. Events over the limits are dropped. */
  event(
    object: ObjectReference,
    type: "Normal" | "Warning",
    reason: string,
    message: string,
    details?: EventDetails,
  ): void;
  /** The number of Events dropped by the queue limit, the rate limit or a failed write. */
  readonly dropped: number;
  /** Resolves when all queued Events have been written or dropped. */
  flush(): Promise<void>;
  /** Discards the queued Events and stops recording. */
  stop(): void;
}

export interface EventRecorderDeps {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Pick<Random, "next" | "int">;
  readonly log: Log;
  /** Names this process in Events that have {@linkcode EventDetails}. Defaults to the host or the component. */
  readonly instance?: string;
  /** Applies the rate limit per distinct message, as events.k8s.io does. Default false. */
  readonly limitsByMessage?: boolean;
  /**
   * Events that follow a write within this time are batched, so that they share a request and an fsync in the store.
   * The first Event after an idle period is not delayed. Default 0.
   */
  readonly gatherMs?: number;
  /** Overrides the queue limit of 4,096, for a component that emits large bursts of Events. */
  readonly queuedEventsMax?: number;
}

/**
 * Returns a reference to `object` for {@linkcode EventRecorder.event}.
 * @param fieldPath names a part of the object, such as a container; by default the reference is to the whole
 * @example
 * ```ts
 * import { pods } from "sauropod/resources";
 * referenceTo(pods, { metadata: { namespace: "default", name: "web" } }, "spec.containers{app}");
 * ```
 */
export function referenceTo(info: ResourceInfo, object: KubeObject, fieldPath?: string): ObjectReference {
  const { namespace, name, uid, resourceVersion } = object.metadata ?? {};
  return {
    apiVersion: apiVersionOf(info),
    kind: info.kind,
    ...(namespace === undefined ? {} : { namespace }),
    ...(name === undefined ? {} : { name }),
    ...(uid === undefined ? {} : { uid }),
    ...(resourceVersion === undefined ? {} : { resourceVersion }),
    ...(fieldPath === undefined ? {} : { fieldPath }),
  };
}

/** The API's limit on `reportingInstance`. */
const maxInstanceBytes = 128;

interface Series {
  readonly name: string;
  readonly namespace: string;
  count: number;
}

interface PendingEvent {
  readonly object: ObjectReference;
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  message: string;
  readonly details: EventDetails | undefined;
  /** Milliseconds since the epoch. */
  readonly at: number;
  /** The first attempt chooses the name, so that a retry cannot create a second Event. */
  name?: string;
}

/**
 * Records Events like client-go's broadcaster. A repeated Event increments its count. More than ten in ten minutes that
 * differ only by message are combined. Each object and type is limited to a burst of 25, then one per five minutes.
 * @param source the reporting component, and its node if it has one
 * @param seriesMax lowers the limits on cached series and queued Events, which are 4,096 each by default
 * @example
 * ```ts
 * import type { RestClient } from "sauropod/client";
 * import { createNodePlatform } from "sauropod/node";
 * declare const client: RestClient;
 * const platform = createNodePlatform({ component: "mine" });
 * const recorder = createEventRecorder({ component: "mine" }, { ...platform, client });
 * recorder.event({ kind: "Pod", namespace: "default", name: "web" }, "Normal", "Checked", "The pod is healthy");
 * ```
 */
export function createEventRecorder(
  source: { readonly component: string; readonly host?: string },
  deps: EventRecorderDeps,
  seriesMax = Infinity,
): EventRecorder {
  return new Recorder(source, deps, Math.min(seriesMax, limits.maxEventSeries));
}

class Recorder implements EventRecorder {
  readonly #source: { readonly component: string; readonly host?: string };
  readonly #deps: EventRecorderDeps;
  readonly #queue = new Deque<PendingEvent>();
  readonly #series: BoundedMap<Series>;
  readonly #similarEvents: BoundedMap<{ readonly messages: Set<string>; since: number }>;
  readonly #tokenBuckets: BoundedMap<{ tokens: number; at: number }>;
  readonly #stop = new AbortController();
  readonly #queuedMax: number;
  readonly #isNameQualified: boolean;
  #idle: Promise<void> = Promise.resolve();
  #writing = false;
  #dropped = 0;
  #batchUntil = -Infinity;
  #isFlushing = false;
  #endPause = () => {};

  constructor(
    source: { readonly component: string; readonly host?: string },
    deps: EventRecorderDeps,
    seriesMax: number,
  ) {
    this.#queuedMax = deps.queuedEventsMax ?? Math.min(seriesMax, limits.maxQueuedEvents);
    this.#series = new BoundedMap(seriesMax);
    this.#similarEvents = new BoundedMap(seriesMax);
    this.#tokenBuckets = new BoundedMap(seriesMax);
    this.#source = source;
    this.#isNameQualified = qualifiedNameProblems(source.component).length === 0;
    this.#deps = deps;
  }

  get dropped(): number {
    return this.#dropped;
  }

  event(
    object: ObjectReference,
    type: "Normal" | "Warning",
    reason: string,
    message: string,
    details?: EventDetails,
  ): void {
    if (this.#stop.signal.aborted || type === "Normal" && this.#deps.client.discardsNormalEvents) return;
    if (this.#queue.size >= this.#queuedMax || !this.#admit(object, this.#deps.limitsByMessage ? message : type)) {
      this.#dropped++;
      return;
    }
    this.#queue.push({
      object,
      type,
      reason,
      message: truncateUtf8(message, limits.maxEventMessageBytes),
      details,
      at: this.#deps.clock.now(),
    });
    if (this.#queue.size >= limits.maxConcurrentEvents) this.#endPause();
    if (!this.#writing) {
      this.#writing = true;
      this.#idle = this.#drain();
    }
  }

  flush(): Promise<void> {
    this.#isFlushing = this.#writing;
    this.#endPause();
    return this.#idle;
  }

  stop(): void {
    this.#stop.abort();
    this.#queue.clear();
    this.#endPause();
  }

  async #drain(): Promise<void> {
    const { clock, gatherMs = 0 } = this.#deps;
    try {
      while (this.#queue.size > 0) {
        const waitMs = this.#batchUntil - clock.monotonic();
        if (waitMs > 0 && !this.#isFlushing && this.#queue.size < limits.maxConcurrentEvents) await this.#pause(waitMs);
        const batch = this.#takeBatch();
        const hasBacklog = this.#queue.size > 0;
        this.#batchUntil = hasBacklog ? -Infinity : clock.monotonic() + gatherMs;
        await Promise.all(batch.map((pending) => this.#write(pending)));
      }
    } finally {
      this.#writing = false;
      this.#isFlushing = false;
    }
  }

  /** Waits for `waitMs`, or until a batch is full or `flush()` or `stop()` is called. */
  #pause(waitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#deps.timers.schedule(waitMs, resolve);
      this.#endPause = () => {
        timer.cancel();
        resolve();
      };
    });
  }

  /** Dequeues a batch with at most one Event per object, which preserves each object's order and counts. */
  #takeBatch(): PendingEvent[] {
    const round: PendingEvent[] = [];
    const objects = new Set<string>();
    while (round.length < limits.maxConcurrentEvents) {
      const next = this.#queue.at(0);
      if (next === undefined || objects.has(identify(next.object))) break;
      objects.add(identify(next.object));
      round.push(next);
      this.#queue.shift();
    }
    return round;
  }

  /** Applies a token bucket per object and `subject`, so that a flood of warnings cannot hide a later success. */
  #admit(object: ObjectReference, subject: string): boolean {
    const now = this.#deps.clock.monotonic();
    const key = `${identify(object)} ${subject}`;
    const bucket = this.#tokenBuckets.get(key) ?? { tokens: limits.eventBurst, at: now };
    bucket.tokens = Math.min(limits.eventBurst, bucket.tokens + (now - bucket.at) / limits.eventRefillMs);
    bucket.at = now;
    this.#tokenBuckets.set(key, bucket);
    if (bucket.tokens < 1) return false;
    bucket.tokens -= 1;
    return true;
  }

  async #write(pending: PendingEvent): Promise<void> {
    const { log, random, timers } = this.#deps;
    const group = [identify(pending.object), pending.object.fieldPath ?? "", pending.type, pending.reason].join("\n");
    const key = this.#aggregate(group, pending);
    for (let tries = 1; !this.#stop.signal.aborted; tries++) {
      try {
        return await this.#writeOnce(key, pending);
      } catch (error) {
        // Do not retry permanent errors (4xx other than 429), such as a terminating namespace.
        const isPermanent = error instanceof ApiError && error.code !== 429 && error.code < 500;
        if (isPermanent || tries >= limits.maxEventTries) {
          this.#dropped++;
          log.debug("cannot write an Event", { reason: pending.reason, error: String(error) });
          return;
        }
        await timers.sleep(limits.eventRetryMs * (0.5 + random.next()), this.#stop.signal).catch(() => {});
      }
    }
  }

  /** Returns the Event's series key. Too many distinct messages for one reason merge into a combined series. */
  #aggregate(group: string, pending: PendingEvent): string {
    const now = this.#deps.clock.monotonic();
    let similar = this.#similarEvents.get(group);
    if (similar === undefined || now - similar.since > limits.similarEventsWindowMs) {
      similar = { messages: new Set(), since: now };
    }
    this.#similarEvents.set(group, similar);
    if (similar.messages.size < limits.maxSimilarEvents || similar.messages.has(pending.message)) {
      similar.messages.add(pending.message);
      return `${group}\n${pending.message}`;
    }
    pending.message = truncateUtf8(`(combined from similar events): ${pending.message}`, limits.maxEventMessageBytes);
    return `${group}\n(combined)`;
  }

  #newName({ object, at }: PendingEvent): string {
    const nanoseconds = BigInt(Math.trunc(at)) * 1_000_000n + BigInt(this.#deps.random.int(1_000_000));
    return `${(object.name ?? "unknown").slice(0, 230)}.${nanoseconds.toString(16)}`;
  }

  #detailedFields(details: EventDetails, at: number): Partial<EventObject> {
    const { component, host } = this.#source;
    // The API refuses such an Event unless its component is a qualified name, which a long name is not.
    if (!this.#isNameQualified) return details;
    const reportingInstance = truncateUtf8(this.#deps.instance ?? host ?? component, maxInstanceBytes);
    return { ...details, eventTime: formatMicroTime(at), reportingInstance };
  }

  async #writeOnce(key: string, pending: PendingEvent): Promise<void> {
    const { client } = this.#deps;
    const time = formatTime(pending.at);
    const series = this.#series.get(key);
    if (series !== undefined) {
      try {
        await client.patch(events, { name: series.name, namespace: series.namespace }, "merge", {
          count: series.count + 1,
          lastTimestamp: time,
          message: pending.message,
          ...pending.details && { series: { count: series.count + 1, lastObservedTime: formatMicroTime(pending.at) } },
        });
        series.count++;
        return;
      } catch (error) {
        // If the Event has expired, start a new series.
        if (!isNotFound(error)) throw error;
        this.#series.delete(key);
      }
    }
    const namespace = pending.object.namespace ?? "default";
    const name = pending.name ??= this.#newName(pending);
    const event: EventObject = {
      metadata: { name, namespace },
      involvedObject: pending.object,
      reason: pending.reason,
      message: pending.message,
      type: pending.type,
      count: 1,
      firstTimestamp: time,
      lastTimestamp: time,
      source: this.#source,
      reportingComponent: this.#source.component,
      reportingInstance: this.#source.host ?? "",
      ...pending.details && this.#detailedFields(pending.details, pending.at),
    };
    try {
      await client.create<EventObject>(events, event, { ignoresResult: true });
    } catch (error) {
      // AlreadyExists means that an earlier attempt succeeded but its response was lost.
      if (!isAlreadyExists(error)) throw error;
    }
    this.#series.set(key, { name, namespace, count: 1 });
  }
}

/** A map that evicts the least recently written entry when it exceeds `bound` entries. */
class BoundedMap<V> {
  readonly #entries = new Map<string, V>();
  readonly #maxSize: number;
  constructor(bound: number) {
    this.#maxSize = bound;
  }
  get(key: string): V | undefined {
    return this.#entries.get(key);
  }
  set(key: string, value: V): void {
    this.#entries.delete(key);
    this.#entries.set(key, value);
    if (this.#entries.size > this.#maxSize) {
      for (const oldest of this.#entries.keys()) {
        this.#entries.delete(oldest);
        break;
      }
    }
  }
  delete(key: string): void {
    this.#entries.delete(key);
  }
}

function identify(object: ObjectReference): string {
  return [object.kind, object.namespace, object.name, object.uid].map((part) => part ?? "").join("/");
}
