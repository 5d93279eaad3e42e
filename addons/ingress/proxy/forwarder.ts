import { concatBytes } from "../../../base/bytes.ts";
import type { Counter, Platform } from "../../../platform/mod.ts";
import { HttpError, type RequestHead } from "../core/message.ts";
import type { Source, Target } from "../core/rule.ts";
import {
  applyHeaderChange,
  type Client,
  type DirectResponse,
  type ForwardDecision,
  routeRequest,
  type Site,
} from "../core/site.ts";
import * as limits from "../limits.ts";
import type { BackendBalancer } from "./backends.ts";
import { type Body, type BodyStream, clientClosedError, type ProxyResponse, RequestLifetime } from "./call.ts";
import { buildDirectResponse } from "./reply.ts";
import type { Watchdog } from "./watchdog.ts";

type ForwarderDeps = Pick<Platform, "timers" | "random" | "metrics">;

const noSource: Source = { apiVersion: "", kind: "", namespace: "", name: "", uid: "" };
const overloadedReply: DirectResponse = { status: 503, message: "too many requests are under way" };
/** The maximum timer delay. A larger one would fire immediately. */
const timerMsMax = 2 ** 31 - 1;

/** Executes the routing decision for each request, independent of the HTTP version. */
export class Forwarder {
  underWay = 0;
  #mirrors = 0;
  readonly #backends: BackendBalancer;
  readonly #watchdog: Watchdog;
  readonly #deps: ForwarderDeps;
  readonly #requests: Counter;
  readonly #series = new WeakMap<Source, Map<number, Pick<Counter, "add">>>();
  readonly #random = () => this.#deps.random.next();
  readonly #onRequestEnd = () => void this.underWay--;

  constructor(backends: BackendBalancer, watchdog: Watchdog, deps: ForwarderDeps) {
    this.#backends = backends;
    this.#watchdog = watchdog;
    this.#deps = deps;
    this.#requests = deps.metrics.counter(
      "ingress_requests_total",
      "Requests by the object that routed them, and status",
    );
  }

  async handle(
    site: Site,
    client: Client,
    head: RequestHead,
    body: Body,
    call: RequestLifetime,
  ): Promise<ProxyResponse> {
    const decision = ++this.underWay > limits.inFlightRequestsMax
      ? overloadedReply
      : routeRequest(site, head, client, this.#random);
    call.onEnd(this.#onRequestEnd);
    if ("status" in decision) return this.#reply(decision, head);
    const { rule, target, responseChanges } = decision;
    const { timeoutMs, silenceMs } = rule.action;
    call.silenceMs = silenceMs;
    call.touch();
    const timer = timeoutMs > timerMsMax ? null : this.#deps.timers.schedule(timeoutMs, () => call.expire());
    if (timer !== null) call.onEnd(() => timer.cancel());
    if (body instanceof Uint8Array) this.#mirror(decision, body);
    try {
      const upstreamBody = body instanceof Uint8Array ? body : this.#monitorBody(body, decision, call);
      const response = await this.#backends.send(target, decision.head, upstreamBody, call);
      if (call.failure !== undefined) throw call.failure;
      if (response.tunnel !== undefined) timer?.cancel();
      call.touch();
      this.#count(rule.source, response.head.status);
      if (responseChanges.length === 0) return response;
      return {
        ...response,
        head: { ...response.head, fields: responseChanges.reduce(applyHeaderChange, response.head.fields) },
      };
    } catch (error) {
      if (!(error instanceof HttpError)) throw error;
      return this.#reply({ rule, status: error.status, message: error.message }, head);
    }
  }

  #reply(reply: DirectResponse, to: RequestHead): ProxyResponse {
    this.#count(reply.rule?.source ?? noSource, reply.status);
    return buildDirectResponse(reply, to);
  }

  #count(source: Source, status: number): void {
    const { kind, namespace, name } = source;
    this.#series.getOrInsertComputed(source, () => new Map())
      .getOrInsertComputed(status, () => this.#requests.with({ kind, namespace, name, code: String(status) })).add();
  }

  /** Wraps a request body so that a malformed or oversized one ends the call, and a small one is copied to mirrors. */
  #monitorBody(body: BodyStream, forward: ForwardDecision, call: RequestLifetime): BodyStream {
    let copy: Uint8Array[] | null = forward.mirrors.length > 0 ? [] : null;
    let length = 0;
    return {
      get trailers() {
        return body.trailers;
      },
      read: async () => {
        try {
          const bytes = await body.read();
          length += bytes?.length ?? 0;
          if (length > forward.rule.action.bodyBytesMax) throw new HttpError(413, "the body is too large");
          if (length > limits.mirrorBytesMax || (copy?.length ?? 0) > limits.mirrorChunksMax) copy = null;
          if (bytes !== null) copy?.push(bytes);
          else if (copy !== null) this.#mirror({ ...forward, head: { ...forward.head, length } }, concatBytes(copy));
          return bytes;
        } catch (error) {
          call.end(error instanceof HttpError ? error : clientClosedError);
          throw error;
        }
      },
    };
  }

  #mirror({ mirrors, head }: ForwardDecision, body: Uint8Array): void {
    for (const target of mirrors) {
      if (this.#mirrors < limits.mirrorsMax && head.upgrade === "") void this.#sendToMirror(target, head, body);
    }
  }

  async #sendToMirror(target: Target, head: RequestHead, body: Uint8Array): Promise<void> {
    const call = new RequestLifetime(this.#watchdog);
    this.#mirrors++;
    // Ignore errors: nothing waits for a mirror, and BackendBalancer has logged the failure.
    await this.#backends.send(target, head, body, call).catch(() => {});
    this.#mirrors--;
    call.end();
  }
}
