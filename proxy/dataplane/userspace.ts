import { parseAddress, tcpAddress } from "../../platform/address.ts";
import { abortAfter, Mutex } from "../../platform/async/mod.ts";
import type { ByteConnection, Counter, Platform, StreamListener, Streams, Timer } from "../../platform/mod.ts";
import { NetworkError, splice } from "../../platform/mod.ts";
import { type AffinityMap, chooseEndpoint, createAffinityMap, endpointKey } from "../core/choose.ts";
import {
  candidatePorts,
  endpointsFor,
  type ListenAddress,
  listenAddressesOf,
  type NodeNetwork,
  type OwnNode,
  permittedEndpoints,
} from "../core/listeners.ts";
import type { ConnectionFilter } from "../core/permits.ts";
import type { Endpoint, Route, RouteTable } from "../core/table.ts";
import * as limits from "../limits.ts";

export interface DataplaneDeps extends Pick<Platform, "clock" | "timers" | "random" | "log" | "metrics"> {
  readonly streams: Streams;
  readonly node: NodeNetwork;
  readonly permits: ConnectionFilter;
  /** Whether an injected fault drops the packets between a client and an endpoint, which the proxy must not relay. */
  readonly isCut?: (client: string, endpoint: string) => boolean;
  /** The address from which to connect to an endpoint. Undefined: the kernel chooses. */
  readonly sourceFor?: (endpoint: string) => string | undefined;
  /** The address to dial for an endpoint. Default: its own. */
  readonly addressOf?: (endpoint: Endpoint) => string;
}

interface BoundListener {
  binding: ListenAddress;
  readonly listener: StreamListener;
}

/**
 * The userspace TCP proxy. Every proxy in the cluster listens on each ClusterIP:port with SO_REUSEPORT, picks an
 * endpoint and copies bytes. With session affinity, one proxy binds the address exclusively and another takes over if
 * it dies. A new route table affects only new connections.
 */
export class UserspaceDataplane {
  /** Maps each privileged `ip:port` that could not be bound to the fallback port in use. */
  readonly mapped = new Map<string, number>();
  readonly #own: OwnNode | null;
  readonly #deps: DataplaneDeps;
  readonly #affinity: AffinityMap = createAffinityMap(limits.maxAffinityEntries);
  readonly #bound = new Map<string, BoundListener>();
  readonly #open = new Set<ByteConnection>();
  /** The addresses of the client and the endpoint, for each connection to an endpoint. */
  readonly #relayed = new Map<ByteConnection, readonly [client: string, endpoint: string]>();
  readonly #connections: Counter;
  /** Addresses that failed to bind, so that each failure is logged only once. */
  readonly #failedAddresses = new Set<string>();
  readonly #shutdown = new AbortController();
  /** The number of denied clients that are waiting for a second policy check. */
  #deniedCount = 0;
  #table: RouteTable = new Map();
  readonly #mutex = new Mutex();
  #retry: Timer | null = null;
  #stopped = false;

  /** @param own the node on which node ports are served, or null for none */
  constructor(own: OwnNode | null, deps: DataplaneDeps) {
    this.#own = own;
    this.#deps = deps;
    this.#connections = deps.metrics.counter("sauropod_proxy_connections_total", "Service connections by outcome.");
  }

  /** Replaces the table at once. Resolves when each of its addresses has a listener, or has failed to get one. */
  apply(table: RouteTable): Promise<void> {
    this.#table = table;
    return this.#mutex.run(() => this.#listen());
  }

  closeCutConnections(): void {
    for (const [backend, ends] of this.#relayed) if (this.#deps.isCut?.(...ends)) backend.close();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#shutdown.abort();
    this.#retry?.cancel();
    await this.#mutex.idle();
    for (const { listener } of this.#bound.values()) await listener.close();
    this.#bound.clear();
    for (const connection of this.#open) connection.close();
  }

  /** Opens the missing listeners, and closes those that the table no longer has. */
  async #listen(): Promise<void> {
    if (this.#stopped) return;
    const desired = listenAddressesOf(this.#table, this.#own, "TCP");
    for (const [key, bound] of [...this.#bound]) {
      const binding = desired.get(key);
      if (binding !== undefined && binding.exclusive === bound.binding.exclusive) {
        bound.binding = binding;
        continue;
      }
      this.#bound.delete(key);
      this.mapped.delete(key);
      await bound.listener.stopAccepting();
    }
    for (const key of this.#failedAddresses) if (!desired.has(key)) this.#failedAddresses.delete(key);
    let retryMs = Infinity;
    for (const [key, binding] of desired) {
      if (this.#stopped || this.#bound.has(key)) continue;
      const bound = await this.#bind(key, binding);
      if (bound === "taken") retryMs = Math.min(retryMs, limits.electionRetryMs);
      else if (bound === "refused") retryMs = Math.min(retryMs, limits.bindRetryMs);
      else this.#bound.set(key, bound);
    }
    if (retryMs === Infinity || this.#stopped) return;
    this.#retry?.cancel();
    // Add jitter, so that proxies waiting to take over an address do not all retry at once.
    const waitMs = retryMs * (0.75 + 0.5 * this.#deps.random.next());
    this.#retry = this.#deps.timers.schedule(waitMs, () => void this.apply(this.#table));
  }

  async #bind(key: string, binding: ListenAddress): Promise<BoundListener | "taken" | "refused"> {
    const { log } = this.#deps;
    const { ip, port, route, exclusive } = binding;
    let reason: unknown;
    for (const each of candidatePorts(binding, this.#deps.node)) {
      try {
        const listener = await this.#deps.streams.listen(
          tcpAddress(ip, each),
          { reusePort: !exclusive },
          (connection) => {
            void this.#serve(connection, this.#bound.get(key)?.binding ?? binding);
          },
        );
        if (each === port + limits.lowPortOffset) {
          this.mapped.set(key, each);
          log.info("cannot bind a privileged port: listening on a higher one", {
            service: route,
            ip,
            port,
            at: each,
          });
        }
        this.#failedAddresses.delete(key);
        return { binding, listener };
      } catch (error) {
        if (exclusive && error instanceof NetworkError && error.addressInUse) return "taken";
        reason = error;
      }
    }
    const isFirst = !this.#failedAddresses.has(key);
    this.#failedAddresses.add(key);
    if (isFirst) log.warn("cannot listen for a service", { service: route, ip, port, error: String(reason) });
    return "refused";
  }

  async #serve(client: ByteConnection, binding: ListenAddress): Promise<void> {
    const route = this.#table.get(binding.route);
    if (route === undefined || this.#open.size >= limits.maxConnections) return client.close();
    this.#open.add(client);
    try {
      const clientIP = hostOf(client.remote);
      const endpoints = await this.#endpointsFor(route, binding, clientIP);
      if (endpoints === "denied") return this.#connections.add(1, { outcome: "denied" });
      const backend = await this.#dial(route, endpoints, clientIP);
      if (backend === null) {
        this.#connections.add(1, { outcome: "no_endpoint" });
        return;
      }
      if (this.#stopped) return backend.close();
      this.#open.add(backend);
      this.#relayed.set(backend, [clientIP, hostOf(backend.remote)]);
      this.#connections.add(1, { outcome: "connected" });
      try {
        await splice(client, backend, { bufferBytes: limits.spliceBufferBytes, until: "both" });
      } finally {
        this.#open.delete(backend);
        this.#relayed.delete(backend);
      }
    } finally {
      this.#open.delete(client);
      client.close();
    }
  }

  async #endpointsFor(route: Route, binding: ListenAddress, clientIP: string): Promise<readonly Endpoint[] | "denied"> {
    const { node, permits, timers } = this.#deps;
    const all = endpointsFor(route, binding, node.nodeOf(clientIP));
    let open = permittedEndpoints(all, { route, binding, clientIP }, permits);
    if (open.length > 0 || all.length === 0) return open;
    // Wait and check again: the client may be a new pod that the policies do not include yet.
    if (this.#deniedCount >= limits.maxDeniedClients) return "denied";
    this.#deniedCount++;
    await timers.sleep(limits.deniedRetryMs, this.#shutdown.signal).catch(() => {});
    this.#deniedCount--;
    open = permittedEndpoints(all, { route, binding, clientIP }, permits);
    return open.length > 0 ? open : "denied";
  }

  /** Connects to an endpoint, trying others on failure. Retrying is safe because no data has been sent yet. */
  async #dial(route: Route, endpoints: readonly Endpoint[], clientIP: string): Promise<ByteConnection | null> {
    const { clock, random, timers, streams, sourceFor, addressOf, log } = this.#deps;
    const tried = new Set<string>();
    for (let i = 0; i < limits.maxDialTries && !this.#stopped; i++) {
      const endpoint: Endpoint | null = chooseEndpoint(
        { route, endpoints, clientIP, tried },
        this.#affinity,
        random.next(),
        clock.monotonic(),
      );
      if (endpoint === null) return null;
      using deadline = abortAfter(timers, limits.dialTimeoutMs, () => new Error("the endpoint does not answer"));
      try {
        // No answer would come, so the attempt lasts until its deadline.
        if (this.#deps.isCut?.(clientIP, endpoint.ip)) await timers.sleep(2 * limits.dialTimeoutMs, deadline.signal);
        const from = sourceFor?.(endpoint.ip);
        const options = { signal: deadline.signal, ...from === undefined ? {} : { from } };
        return await streams.dial(tcpAddress(addressOf?.(endpoint) ?? endpoint.ip, endpoint.port), options);
      } catch (error) {
        tried.add(endpointKey(endpoint));
        log.debug("failed to connect to an endpoint", {
          service: route.name,
          endpoint: endpointKey(endpoint),
          error: String(error),
        });
      }
    }
    return null;
  }
}

function hostOf(address: string): string {
  try {
    const parsed = parseAddress(address);
    return parsed.kind === "tcp" ? parsed.host : "";
  } catch {
    return ""; // The simulator uses names, not IP addresses.
  }
}
