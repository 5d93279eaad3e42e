import { parseAddress, tcpAddress } from "../../platform/address.ts";
import { abortAfter, Mutex } from "../../platform/async/mod.ts";
import {
  awaitRoundTrip,
  faultyByteConnection,
  type Link,
  type LinkCondition,
  LinkDirection,
} from "../../platform/faults/mod.ts";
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
  /** Returns the injected faults between two addresses, which the proxy applies to what it relays. */
  readonly conditionOf?: (client: string, server: string) => LinkCondition | null;
  /** The address from which to connect to an endpoint. Undefined: the kernel chooses. */
  readonly sourceFor?: (endpoint: string) => string | undefined;
  /** The address to dial for an endpoint. Default: its own. */
  readonly addressOf?: (endpoint: Endpoint) => string;
}

interface BoundListener {
  binding: ListenAddress;
  readonly listener: StreamListener;
}

/** The way of one relayed connection, on which faults are injected. */
interface RelayPath {
  readonly client: string;
  /** The node whose port the client dialled, if it did not dial the Service's own address. */
  readonly node: string | null;
  readonly endpoint: string;
  readonly link: Link;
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
  readonly #paths = new Set<RelayPath>();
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

  /** Applies a change of the injected faults to the open connections. */
  applyFaults(): void {
    for (const path of this.#paths) this.#applyFaultsTo(path);
  }

  #applyFaultsTo({ client, node, endpoint, link }: RelayPath): void {
    const { conditionOf } = this.#deps;
    const direct = conditionOf?.(client, endpoint) ?? null;
    const viaNode = node === null ? null : conditionOf?.(node, endpoint) ?? null;
    const condition = viaNode?.cut ? viaNode : direct ?? viaNode;
    // The condition is that of a round trip, so its delay and loss are applied in one direction only.
    link.out.set(condition);
    link.in.set(condition?.cut ? condition : null);
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#shutdown.abort();
    this.#retry?.cancel();
    await this.#mutex.idle();
    for (const { listener } of this.#bound.values()) await listener.close();
    this.#bound.clear();
    for (const connection of this.#open) connection.close();
    // A relay that waits for the end of a cut has to run on to notice that its connections are closed.
    for (const { link } of this.#paths) for (const direction of [link.out, link.in]) direction.set(null);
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
      const dialled = await this.#dial(route, endpoints, clientIP, binding.at === "node" ? binding.ip : null);
      if (dialled === null) {
        this.#connections.add(1, { outcome: "no_endpoint" });
        return;
      }
      const { backend, path } = dialled;
      this.#open.add(backend);
      try {
        if (this.#stopped) return backend.close();
        this.#connections.add(1, { outcome: "connected" });
        await splice(client, backend, { bufferBytes: limits.spliceBufferBytes, until: "both" });
      } finally {
        this.#open.delete(backend);
        this.#paths.delete(path);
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
  async #dial(
    route: Route,
    endpoints: readonly Endpoint[],
    clientIP: string,
    node: string | null,
  ): Promise<{ backend: ByteConnection; path: RelayPath } | null> {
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
      const link = { out: new LinkDirection(this.#deps), in: new LinkDirection(this.#deps) };
      const path = { client: clientIP, node, endpoint: endpoint.ip, link };
      this.#paths.add(path);
      this.#applyFaultsTo(path);
      try {
        // Across a cut no answer comes, so the attempt lasts until its deadline.
        await awaitRoundTrip(link, deadline.signal);
        const from = sourceFor?.(endpoint.ip);
        const options = { signal: deadline.signal, ...from === undefined ? {} : { from } };
        const connection = await streams.dial(tcpAddress(addressOf?.(endpoint) ?? endpoint.ip, endpoint.port), options);
        return { backend: faultyByteConnection(connection, link), path };
      } catch (error) {
        this.#paths.delete(path);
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
