/**
 * A stand-in for the part of the API that probes use: ConfigMaps, a scheduler and a ReplicaSet controller. It fails
 * exactly when it is told to, so the true length of each outage is known, whatever the probes make of it.
 */
import { serverInstanceHeader } from "../../../api/instance.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { HttpClient, Platform } from "../../../platform/mod.ts";

export type Service = "write" | "read" | "watch" | "schedule" | "reconcile";

export interface Plant {
  readonly service: Service;
  /** Times count from `StandInApi.begin`. */
  readonly fromMs: number;
  readonly toMs: number;
  /** An operation waits for the end of the outage, or gets an error status. */
  readonly mode: "hang" | "status";
  /** The share of the operations that it hits, which is 1 for a total outage. */
  readonly share: number;
  /** The only apiserver whose requests it hits, instead of a share of all. */
  readonly apiServer?: number;
}

type Stored = KubeObject & { spec?: Record<string, unknown> };

interface Watch {
  readonly collection: string;
  readonly selects: (object: Stored) => boolean;
  readonly send: (line: string) => void;
}

const serviceMs = 1;
const path = /^\/apis?\/(?:apps\/)?v1\/namespaces\/chaos-\w+\/(configmaps|pods|replicasets)(?:\/(.+))?$/;

export class StandInApi {
  readonly #platform: Platform;
  readonly #plants: readonly Plant[];
  readonly #apiServers: readonly string[];
  readonly #objects = new Map<string, Stored>();
  readonly #events: { readonly collection: string; readonly type: string; readonly object: Stored }[] = [];
  readonly #watches = new Set<Watch>();
  /** The hits that each partial outage owes, by kind of operation, so that they are spread evenly. */
  readonly #owed = new Map<string, number>();
  #zeroMs = Infinity;

  /** From now on, the platform's new HTTP clients reach the stand-in for the objects of a traffic's namespace. */
  constructor(platform: Platform, plants: readonly Plant[], apiServers: readonly string[]) {
    this.#platform = platform;
    this.#plants = plants;
    this.#apiServers = apiServers;
    const { http } = platform.network;
    const realClient = http.client.bind(http);
    http.client = (options): HttpClient => {
      const real = realClient(options);
      const fetch = async (text: string, init: RequestInit = {}) => {
        const url = new URL(text);
        const response = path.test(url.pathname) ? await this.#serve(url, init) : await real.fetch(text, init);
        // One apiserver stands for all in the abridged simulation, but each address must seem to be another.
        const headers = { ...Object.fromEntries(response.headers), [serverInstanceHeader]: url.origin };
        return new Response(response.body, { status: response.status, headers });
      };
      return { ...real, fetch };
    };
  }

  begin(): void {
    this.#zeroMs = this.#platform.clock.monotonic();
  }

  /** Returns the outage that hits an operation now, and how long it still lasts. */
  #plantOn(service: Service, url: URL, series = ""): { mode: Plant["mode"]; leftMs: number } | undefined {
    const nowMs = this.#platform.clock.monotonic() - this.#zeroMs;
    const plant = this.#plants.find((each) => each.service === service && each.fromMs <= nowMs && nowMs < each.toMs);
    if (plant === undefined) return undefined;
    const hit = { mode: plant.mode, leftMs: plant.toMs - nowMs };
    if (plant.apiServer !== undefined) return this.#apiServers[plant.apiServer] === url.origin ? hit : undefined;
    const owed = (this.#owed.get(service + series) ?? 0) + plant.share;
    this.#owed.set(service + series, owed % 1);
    return owed >= 1 ? hit : undefined;
  }

  async #serve(url: URL, { method = "GET", body, signal }: RequestInit): Promise<Response> {
    const [, collection = "", name] = path.exec(url.pathname) ?? [];
    const sent: Stored = body instanceof Uint8Array ? JSON.parse(new TextDecoder().decode(body)) : {};
    const key = `${collection}/${name ?? sent.metadata?.name}`;
    const isRequestProbed = collection === "configmaps" && (name !== undefined || method !== "GET");
    const ofPods = collection === "pods" ? "schedule" : "reconcile";
    const service = isRequestProbed ? method === "GET" ? "read" : "write" : method === "POST" ? ofPods : undefined;
    // The load's operations must not use up the hits of a partial outage.
    const hit = service && this.#plantOn(service, url, key.replace(/\d+$/, ""));
    const sleep = (ms: number) => this.#platform.timers.sleep(ms, signal ?? undefined);
    await sleep(serviceMs + (hit?.mode === "hang" && isRequestProbed ? hit.leftMs : 0));
    if (hit?.mode === "status") return failure(500, "InternalError");
    if (name === undefined && method === "GET") return this.#list(collection, url, signal);
    const existing = this.#objects.get(key);
    if (method === "POST") {
      if (existing !== undefined) return failure(409, "AlreadyExists");
      const act = () => this.#act(collection, sent);
      if (collection !== "configmaps") this.#platform.timers.schedule(serviceMs + (hit ? hit.leftMs : 0), act);
      return Response.json(this.#store(collection, "ADDED", sent));
    }
    if (existing === undefined) return failure(404, "NotFound");
    if (method === "GET") return Response.json(existing);
    const { preconditions = sent.metadata } = sent as { preconditions?: { resourceVersion?: string } };
    const expected = preconditions?.resourceVersion;
    if (expected && expected !== existing.metadata?.resourceVersion) return failure(409, "Conflict");
    const isDeletion = method === "DELETE";
    return Response.json(this.#store(collection, isDeletion ? "DELETED" : "MODIFIED", isDeletion ? existing : sent));
  }

  /** Does the work of the scheduler or the ReplicaSet controller. */
  #act(collection: string, { metadata = {}, spec }: Stored): void {
    if (collection === "pods") return void this.#store("pods", "MODIFIED", { metadata, spec: { nodeName: "node" } });
    const { name = "" } = metadata;
    const ownerReferences = [{ apiVersion: "apps/v1", kind: "ReplicaSet", name, uid: name }];
    const template = spec?.template as Stored;
    this.#store("pods", "ADDED", { metadata: { ...template.metadata, name: `${name}-pod`, ownerReferences } });
  }

  #store(collection: string, type: string, given: Stored): Stored {
    const object = { ...given, metadata: { ...given.metadata, resourceVersion: `${this.#events.length + 1}` } };
    const key = `${collection}/${given.metadata?.name}`;
    if (type === "DELETED") this.#objects.delete(key);
    else this.#objects.set(key, object);
    this.#events.push({ collection, type, object });
    const line = JSON.stringify({ type, object });
    for (const watch of this.#watches) if (watch.collection === collection && watch.selects(object)) watch.send(line);
    return object;
  }

  #list(collection: string, url: URL, signal: RequestInit["signal"]): Response {
    const [label, value] = url.searchParams.get("labelSelector")?.split("=") ?? [];
    const selects = ({ metadata }: Stored) => label === undefined || metadata?.labels?.[label] === value;
    if (!url.searchParams.has("watch")) {
      const items = [...this.#objects].filter(([key, each]) => key.startsWith(collection) && selects(each));
      return Response.json({
        items: items.map(([, each]) => each),
        metadata: { resourceVersion: `${this.#events.length}` },
      });
    }
    let watch: Watch;
    let delivered = Promise.resolve();
    const end = () => void this.#watches.delete(watch);
    signal?.addEventListener("abort", end);
    const start = (controller: ReadableStreamDefaultController<Uint8Array>) => {
      const send = (line: string) => {
        const hit = collection === "configmaps" ? this.#plantOn("watch", url) : undefined;
        const held = hit && this.#platform.timers.sleep(hit.leftMs);
        delivered = delivered.then(() => held).then(() => {
          if (this.#watches.has(watch)) controller.enqueue(new TextEncoder().encode(`${line}\n`));
        });
      };
      this.#watches.add(watch = { collection, selects, send });
      for (const { collection: own, ...event } of this.#events.slice(Number(url.searchParams.get("resourceVersion")))) {
        if (own === collection && selects(event.object)) send(JSON.stringify(event));
      }
    };
    return new Response(new ReadableStream({ start, cancel: end }), {
      headers: { "content-type": "application/json" },
    });
  }
}

function failure(code: number, reason: string): Response {
  return Response.json({ kind: "Status", status: "Failure", code, reason, message: reason }, { status: code });
}
