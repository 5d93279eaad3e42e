import { conflict, expired, internalServerError, timeout } from "../../api/status.ts";
import type { Exchange, Filter } from "../../apiserver/mod.ts";
import type { ResourceRequest } from "../../apiserver/request_info.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import type { Platform } from "../../platform/mod.ts";
import { bookkeeping } from "../objects/bookkeeping.ts";
import type { Fault, StepActivity } from "./faults.ts";
import { writesLeaderLock } from "./leader_lock.ts";

/** The user in the operator's kubeconfig. Faults affect only this user's requests. */
export const operatorUser = "operator";

/** The maximum number of chunks buffered for a delayed watch. Chunks are small. */
const heldChunksMax = 10_000;

interface Watch {
  readonly resource: string;
  release(): void;
  /** Ends the stream and discards the delayed events. */
  end(): void;
}

export interface InjectorDeps extends Pick<Platform, "clock" | "timers"> {
  /** Kills the operator; resolves when it is gone. */
  kill(): Promise<void>;
  /** Returns the name of the most recently created object of this kind. */
  newest(kind: string): string | undefined;
  /** Whether the scenario ignores all objects of this kind. */
  isIgnored(kind: string): boolean;
  record(line: string): void;
}

/** The apiserver's filter that injects faults into the operator's requests, and observes them. */
export class FaultInjector {
  /** When the operator last wrote, opened a watch, or was hit by a fault. */
  lastActivityMs = 0;
  /** The longest interval between two activities within a step. */
  longestPauseMs = 0;
  /** The number of faults that have affected a write or a watch. */
  injected = 0;
  /** Whether the running instance has sent any request. */
  hasConnected = false;
  /** `namespace/name` of the Leases that the operator has used. */
  readonly leases = new Set<string>();
  readonly #deps: InjectorDeps;
  readonly #watches = new Set<Watch>();
  readonly #pausedResources = new Set<string>();
  /** Resources whose next resumed watch fails with "too old resource version". */
  readonly #expired = new Set<string>();
  /** The objects of ignored kinds that the operator has written in this step. */
  readonly #ignoredWritten = new Set<string>();
  #faults: readonly Fault[] = [];
  #writes = 0;
  #notified = new Set<string>();

  constructor(deps: InjectorDeps) {
    this.#deps = deps;
  }

  get activity(): StepActivity {
    return { writes: this.#writes, notified: [...this.#notified] };
  }

  get watched(): Set<string> {
    return new Set(this.#watches.values().map(({ resource }) => resource));
  }

  get isHolding(): boolean {
    return this.#pausedResources.size > 0;
  }

  beginStep(faults: readonly Fault[]): void {
    this.#faults = faults;
    this.#writes = 0;
    this.#ignoredWritten.clear();
    this.#notified = new Set();
    this.lastActivityMs = this.#deps.clock.monotonic();
    for (const fault of faults) {
      if (!("resource" in fault) || this.#pausedResources.has(fault.resource)) continue;
      this.#pausedResources.add(fault.resource);
      if (this.watched.has(fault.resource)) this.injected++;
      this.#deps.record(`! events of ${fault.resource} stop reaching the operator`);
    }
  }

  releaseWatches(): void {
    for (const resource of this.#pausedResources) {
      const isBroken = this.#faults.some((each) => each.kind === "broken-watch" && each.resource === resource);
      this.#deps.record(isBroken ? `! the watch of ${resource} expires` : `! the delayed events of ${resource} arrive`);
      if (isBroken) this.#expired.add(resource);
      this.#pausedResources.delete(resource);
      for (const watch of this.#watches) if (watch.resource === resource) watch[isBroken ? "end" : "release"]();
    }
    this.lastActivityMs = this.#deps.clock.monotonic();
  }

  /** Forgets the connections of an instance that has ended. */
  disconnect(): void {
    for (const watch of this.#watches) watch.end();
    this.#expired.clear();
    this.hasConnected = false;
    this.lastActivityMs = this.#deps.clock.monotonic();
  }

  readonly filter: Filter = async (exchange, next) => {
    if (exchange.user.name !== operatorUser) return await next(exchange);
    if (!this.hasConnected) this.lastActivityMs = this.#deps.clock.monotonic();
    this.hasConnected = true;
    const { info } = exchange;
    if (info.kind !== "resource") return await next(exchange);
    if (info.verb === "watch") return await this.#watch(exchange, info, next);
    if (info.info.group === "coordination.k8s.io" && info.name !== "") {
      this.leases.add(`${info.namespace}/${info.name}`);
    }
    const countsAsActivity = !["get", "list"].includes(info.verb) &&
      !bookkeeping.test(`${info.info.group}/${info.info.resource}`) &&
      !info.query.has("dryRun") && !writesLeaderLock(info.info.kind, exchange.body);
    return await (countsAsActivity ? this.#write(exchange, info, next) : next(exchange));
  };

  #noteActivity(): void {
    const now = this.#deps.clock.monotonic();
    this.longestPauseMs = Math.max(this.longestPauseMs, now - this.lastActivityMs);
    this.lastActivityMs = now;
  }

  async #write(exchange: Exchange, request: ResourceRequest, next: Parameters<Filter>[1]): Promise<Response> {
    const { verb, info, namespace, name, subresource } = request;
    const write = ++this.#writes;
    const has = (kind: Fault["kind"]) =>
      this.#faults.some((each) => each.kind === kind && "write" in each && each.write === write);
    const where = namespace === "" || namespace === "default" ? "" : ` in ${namespace}`;
    const record = (outcome: string, target = name) =>
      this.#deps.record(
        `write ${write}: ${verb} ${info.kind}${target && ` ${target}`}${
          subresource && `/${subresource}`
        }${where}${outcome}`,
      );
    const isHit = has("conflict") || has("kill") || has("lost-response");
    if (isHit) this.injected++;
    // Repeated writes of an ignored object may be a heartbeat, so they can take a fault but do not prolong the step.
    const key = `${info.kind} ${namespace}/${name}`;
    const prolongsStep = isHit || !this.#ignoredWritten.has(key);
    if (name !== "" && this.#deps.isIgnored(info.kind)) this.#ignoredWritten.add(key);
    if (prolongsStep) this.#noteActivity();
    if (has("conflict")) {
      const canConflict = verb === "update" || verb === "patch" && fromUtf8(exchange.body).includes("resourceVersion");
      record("");
      this.#deps.record(`! the write is refused with ${canConflict ? "a conflict" : "an internal error"}`);
      throw canConflict ? conflict(info, name) : internalServerError(new Error("injected by sauropod explore"));
    }
    const [outcome] = await Promise.allSettled([next(exchange)]);
    if (outcome.status === "rejected") record(` (${outcome.reason?.status?.reason ?? "failed"})`);
    // A create has no name in its URL and its body may be protobuf, so use the name of the newest object.
    else record("", name || verb === "create" && this.#deps.newest(info.kind) || "");
    if (prolongsStep) this.lastActivityMs = this.#deps.clock.monotonic();
    if (has("kill")) {
      this.#deps.record("! the operator is killed before it sees the response, and starts again");
      await this.#deps.kill();
    } else if (has("lost-response")) {
      this.#deps.record("! the response is lost, and the operator sees a timeout");
      throw timeout("the response was dropped by sauropod explore");
    }
    if (outcome.status === "rejected") throw outcome.reason;
    return outcome.value;
  }

  async #watch(exchange: Exchange, { info, query }: ResourceRequest, next: Parameters<Filter>[1]): Promise<Response> {
    const resource = info.group === "" ? info.resource : `${info.resource}.${info.group}`;
    const isResumed = !["", "0"].includes(query.get("resourceVersion") ?? "") && !query.has("sendInitialEvents");
    if (this.#expired.delete(resource) && isResumed) {
      const error = expired("too old resource version");
      // Only client-go requests protobuf, and it also accepts an HTTP error instead of an ERROR event.
      if (exchange.request.headers.get("accept")?.includes("protobuf")) throw error;
      return new Response(`${JSON.stringify({ type: "ERROR", object: error.status })}\n`, {
        headers: { "content-type": "application/json" },
      });
    }
    const response = await next(exchange);
    this.#noteActivity();
    return response.ok && response.body !== null
      ? new Response(this.#relay(resource, response.body), response)
      : response;
  }

  #relay(resource: string, source: ReadableStream<Uint8Array>): ReadableStream<Uint8Array> {
    const reader = source.getReader();
    const pending: Uint8Array[] = [];
    let sink: ReadableStreamDefaultController<Uint8Array> | undefined;
    const stop = () => this.#watches.delete(watch) && Boolean(reader.cancel().catch(() => {}));
    const watch: Watch = {
      resource,
      release: () => pending.splice(0).forEach((chunk) => sink?.enqueue(chunk)),
      end: () => void (stop() && sink?.close()),
    };
    const pump = async () => {
      for (
        let next;
        !(next = await reader.read()).done && this.#watches.has(watch) && pending.length < heldChunksMax;
      ) {
        // Copy the chunk, because the apiserver reuses its buffers.
        pending.push(next.value.slice());
        this.#notified.add(resource);
        if (!this.#pausedResources.has(resource)) watch.release();
      }
    };
    this.#watches.add(watch);
    return new ReadableStream({
      start(controller) {
        sink = controller;
        pump().then(watch.end, watch.end);
      },
      cancel: () => void stop(),
    });
  }
}
