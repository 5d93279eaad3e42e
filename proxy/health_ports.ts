import { tcpAddress } from "../platform/address.ts";
import { Mutex } from "../platform/async/mod.ts";
import type { Listener, Platform, Timer } from "../platform/mod.ts";
import type { HealthCheck } from "./core/health.ts";
import * as limits from "./limits.ts";

type HealthDeps = Pick<Platform, "network" | "timers" | "log">;

/** Serves one node's health check node ports, with kube-proxy's status, headers and fields. */
export class HealthCheckServer {
  readonly #address: string;
  readonly #deps: HealthDeps;
  readonly #listeners = new Map<number, Listener>();
  #checks = new Map<number, HealthCheck>();
  readonly #mutex = new Mutex();
  #retry: Timer | null = null;

  constructor(nodeAddress: string, deps: HealthDeps) {
    this.#address = nodeAddress;
    this.#deps = deps;
  }

  apply(checks: Iterable<HealthCheck>): Promise<void> {
    this.#checks = new Map(Array.from(checks, (check) => [check.port, check]));
    return this.#mutex.run(() => this.#listen());
  }

  stop(): Promise<void> {
    return this.apply([]);
  }

  async #listen(): Promise<void> {
    const { network, timers, log } = this.#deps;
    this.#retry?.cancel();
    this.#retry = null;
    for (const [port, listener] of this.#listeners) {
      if (this.#checks.has(port)) continue;
      this.#listeners.delete(port);
      await listener.close();
    }
    for (const [port, first] of this.#checks) {
      if (this.#listeners.has(port)) continue;
      try {
        const handler = async () => healthResponse(this.#checks.get(port) ?? { ...first, localEndpoints: 0 });
        this.#listeners.set(port, await network.http.serve({ address: tcpAddress(this.#address, port), handler }));
      } catch (error) {
        log.warn("cannot listen for health checks", { ...first.service, port, error: String(error) });
        this.#retry ??= timers.schedule(limits.bindRetryMs, () => void this.apply(this.#checks.values()));
      }
    }
  }
}

function healthResponse({ service, localEndpoints }: HealthCheck): Response {
  return Response.json({ service, localEndpoints, serviceProxyHealthy: true }, {
    status: localEndpoints > 0 ? 200 : 503,
    headers: { "x-content-type-options": "nosniff", "x-load-balancing-endpoint-weight": String(localEndpoints) },
  });
}
