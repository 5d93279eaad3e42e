import { NetworkError, type Platform } from "../../platform/mod.ts";
import { buildQuery, type Message, type Question } from "./core/message.ts";
import { isInAnyZone, labelsBeforeZone, nameKey } from "./core/names.ts";
import type { ForwardSettings } from "./core/settings.ts";
import { type DnsServer, exchange, type ExchangeDeps, type ExchangeResult } from "./exchange.ts";
import * as limits from "./limits.ts";

export type ForwarderDeps = ExchangeDeps & Pick<Platform, "clock" | "random">;

export interface QueryOptions {
  /** The client uses TCP and accepts long responses. A UDP client gets a truncated one and retries itself. */
  readonly overTcp: boolean;
  readonly dnssecOk: boolean;
  readonly checkingDisabled: boolean;
}

export class TooManyQueriesError extends NetworkError {}

export class Forwarder {
  readonly #settings: ForwardSettings;
  readonly #servers: readonly DnsServer[];
  readonly #deps: ForwarderDeps;
  /** Servers that failed to respond are tried last until this time. */
  readonly #backoffUntil = new Map<DnsServer, number>();
  /** Questions for which all servers failed are rejected immediately until this time. The oldest entry is first. */
  readonly #failedUntil = new Map<string, number>();
  #roundRobinIndex = 0;
  #inFlight = 0;

  constructor(settings: ForwardSettings, servers: readonly DnsServer[], deps: ForwarderDeps) {
    this.#settings = settings;
    this.#servers = servers;
    this.#deps = deps;
  }

  get servers(): readonly DnsServer[] {
    return this.#servers;
  }

  takes({ name }: Question): boolean {
    const { zone, except } = this.#settings;
    const below = labelsBeforeZone(name, zone);
    return below !== null && (below.length === 0 || !isInAnyZone(name, except));
  }

  /** Tries the servers in turn and returns the first response. @throws {NetworkError} if none responds in time */
  async ask(question: Question, options: QueryOptions): Promise<ExchangeResult> {
    const { clock, random } = this.#deps;
    if (this.#servers.length === 0) throw new NetworkError("no upstream resolver is configured");
    if (this.#inFlight >= this.#settings.maxConcurrent) throw new TooManyQueriesError("too many queries in flight");
    const key = `${nameKey(question.name)} ${question.type}`;
    if ((this.#failedUntil.get(key) ?? -Infinity) > clock.monotonic()) {
      throw new NetworkError("no server answered this question a moment ago");
    }
    this.#inFlight++;
    try {
      const deadline = clock.monotonic() + limits.forwardTimeoutMs;
      const order = this.#order();
      let failure: unknown;
      for (let i = 0;; i++) {
        const server = order[i % order.length];
        const remainingMs = deadline - clock.monotonic();
        if (server === undefined || remainingMs <= 0) throw failure;
        const edns = { udpBytes: limits.maxUdpBytes, version: 0, dnssecOk: options.dnssecOk };
        const message: Message = {
          ...buildQuery(random.int(0x10000), question, edns),
          checkingDisabled: options.checkingDisabled,
          // This asks the server to say whether it has validated the answer (RFC 6840 section 5.7).
          authenticData: true,
        };
        // Try UDP first, whatever the client used, because some resolvers support only UDP.
        const overTcp = this.#settings.forceTcp;
        try {
          const timeoutMs = Math.min(limits.forwardAttemptMs, remainingMs);
          const answer = await exchange(server, message, { overTcp, timeoutMs }, this.#deps);
          this.#backoffUntil.delete(server);
          if (!answer.message.isTruncated || overTcp || !options.overTcp) return answer;
          return await exchange(server, message, { overTcp: true, timeoutMs }, this.#deps);
        } catch (error) {
          if (!(error instanceof NetworkError)) throw error;
          failure = error;
          this.#backoffUntil.set(server, clock.monotonic() + limits.upstreamCooldownMs);
          // An unreachable server fails instantly, so limit the attempts as well as the time.
          if (i + 1 >= Math.max(order.length, 3)) throw error;
        }
      }
    } catch (error) {
      this.#noteFailure(key);
      throw error;
    } finally {
      this.#inFlight--;
    }
  }

  /** Caches a failure so that client retries get SERVFAIL immediately instead of timing out again (RFC 9520). */
  #noteFailure(key: string): void {
    this.#failedUntil.delete(key);
    this.#failedUntil.set(key, this.#deps.clock.monotonic() + limits.failureCacheMs);
    const [oldest = ""] = this.#failedUntil.keys();
    if (this.#failedUntil.size > limits.maxCachedFailures) this.#failedUntil.delete(oldest);
  }

  #order(): readonly DnsServer[] {
    const { clock, random } = this.#deps;
    const { policy } = this.#settings;
    const count = this.#servers.length;
    const first = policy === "sequential"
      ? 0
      : policy === "random"
      ? random.int(count)
      : this.#roundRobinIndex++ % count;
    const order = [...this.#servers.slice(first), ...this.#servers.slice(0, first)];
    const now = clock.monotonic();
    const isInBackoff = (server: DnsServer) => (this.#backoffUntil.get(server) ?? -Infinity) > now;
    return [...order.filter((each) => !isInBackoff(each)), ...order.filter(isInBackoff)];
  }
}
