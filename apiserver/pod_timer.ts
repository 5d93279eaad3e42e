/** Notes when pods are stored, sent to clients and bound, while a benchmark asks for that (`api/pod_timing.ts`). */
import type { KubeObject } from "../api/meta.ts";
import type { PodMark, PodMarks, TimedClient } from "../api/pod_timing.ts";
import { methodNotServed } from "../api/status.ts";
import { utf8 } from "../base/bytes.ts";
import { peekText } from "../base/json_peek.ts";
import type { Timer, Timers } from "../platform/mod.ts";
import type { Exchange } from "./exchange.ts";
import { limits } from "./limits.ts";
import { respondBytes } from "./respond.ts";
import type { CachedObject } from "./watchcache/cached.ts";
import type { Change } from "./watchcache/change.ts";
import type { ResourceCache, Subscriber } from "./watchcache/resource_cache.ts";
import type { SendObserver } from "./watchcache/watcher.ts";

const uidPath = ["metadata", "uid"];

interface Client extends TimedClient {
  readonly id: string;
}

function clientOf({ user, request }: Exchange, isBatched: boolean): Client {
  const userAgent = request.headers.get("user-agent") ?? "";
  return { user: user.name, userAgent, isBatched, id: `${isBatched}\n${userAgent}\n${user.name}` };
}

export class PodTimer {
  readonly #pods: () => ResourceCache;
  readonly #timers: Timers;
  readonly #now: () => number;
  /** The pods that were created during the timing and have no node, by key, with the clients that have got them. */
  readonly #unbound = new Map<string, { readonly uid: string; readonly sentTo: Set<string> }>();
  readonly #subscriber: Subscriber = {
    trigger: null,
    offer: (change) => this.#onChange(change),
    bookmark() {},
    end() {},
  };
  #marks: PodMark[] = [];
  #clients = new Map<string, { readonly index: number; readonly client: TimedClient }>();
  /** It ends the timing if the benchmark has gone away. It is null while nothing is timed. */
  #expiry: Timer | null = null;

  /** @param now returns milliseconds since the epoch, with their fraction */
  constructor(pods: () => ResourceCache, timers: Timers, now: () => number) {
    this.#pods = pods;
    this.#timers = timers;
    this.#now = now;
  }

  get isOn(): boolean {
    return this.#expiry !== null;
  }

  /** Returns the time for `Exchange.arrivedAtMs`. */
  arrivalTime(): number | undefined {
    return this.isOn ? this.#now() : undefined;
  }

  /** @throws ApiError 405 */
  handle({ request: { method } }: Exchange): Response {
    if (method !== "POST" && method !== "DELETE") throw methodNotServed();
    const result: PodMarks = { clients: [...this.#clients.values()].map(({ client }) => client), marks: this.#marks };
    this.#marks = [];
    this.#clients = new Map();
    if (method === "DELETE") this.stop();
    else {
      this.#expiry?.cancel();
      this.#expiry = this.#timers.schedule(limits.podTimingMs, () => this.stop());
      this.#pods().subscribe(this.#subscriber);
    }
    return respondBytes(200, "application/json", utf8(JSON.stringify(result)));
  }

  stop(): void {
    if (this.#expiry === null) return;
    this.#expiry.cancel();
    this.#expiry = null;
    this.#pods().unsubscribe(this.#subscriber);
    this.#unbound.clear();
    this.#clients.clear();
    this.#marks = [];
  }

  /** The store's response to a write may come before its watch shows that write, so both are noted. */
  created({ metadata: { uid = "", namespace, name } = {} }: KubeObject): void {
    if (this.isOn) this.#add(["created", uid, this.#now(), `${namespace}/${name}`]);
  }

  bound(uid: string, exchange: Exchange): void {
    if (!this.isOn || exchange.arrivedAtMs === undefined) return;
    this.#add(["binding", uid, exchange.arrivedAtMs, this.#indexOf(clientOf(exchange, false))]);
    this.#add(["bound", uid, this.#now()]);
  }

  /** Every watch of pods gets an observer, because a scheduler's watch is older than the timing. */
  observerFor(exchange: Exchange, gatherMs: number | null): SendObserver {
    const client = clientOf(exchange, (gatherMs ?? 0) > 0);
    return { isOn: () => this.isOn, sent: (pods) => this.#onSent(pods, client) };
  }

  #onSent(pods: readonly CachedObject[], client: Client): void {
    if (this.#unbound.size === 0) return;
    const now = this.#now();
    for (const { key } of pods) {
      const pod = this.#unbound.get(key);
      if (pod === undefined || pod.sentTo.has(client.id)) continue;
      pod.sentTo.add(client.id);
      this.#add(["sent", pod.uid, now, this.#indexOf(client)]);
    }
  }

  #onChange({ object, previous }: Change): void {
    if (object === null) return void this.#unbound.delete(previous?.key ?? "");
    if (previous === null && this.#unbound.size < limits.podTimingMarks) {
      const uid = peekText(object.bytes, uidPath);
      this.#add(["created", uid, this.#now(), `${object.namespace}/${object.name}`]);
      this.#unbound.set(object.key, { uid, sentTo: new Set() });
    }
    const pod = this.#unbound.get(object.key);
    if (pod === undefined || object.nodeName === "") return;
    this.#unbound.delete(object.key);
    this.#add(["bound", pod.uid, this.#now()]);
  }

  #indexOf({ id, user, userAgent, isBatched }: Client): number {
    return this.#clients.getOrInsertComputed(id, () => ({
      index: this.#clients.size,
      client: { user, userAgent, isBatched },
    })).index;
  }

  #add(mark: PodMark): void {
    if (this.#marks.length < limits.podTimingMarks) this.#marks.push(mark);
  }
}
