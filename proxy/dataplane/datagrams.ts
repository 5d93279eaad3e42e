import { Mutex } from "../../platform/async/mod.ts";
import type {
  Counter,
  DatagramAddress,
  Datagrams,
  DatagramSocket,
  Gauge,
  Platform,
  Timer,
} from "../../platform/mod.ts";
import { NetworkError } from "../../platform/mod.ts";
import { type AffinityMap, chooseEndpoint, createAffinityMap, endpointKey } from "../core/choose.ts";
import { type Flow, FlowTable } from "../core/flows.ts";
import {
  candidatePorts,
  endpointsFor,
  hasAddress,
  type ListenAddress,
  listenAddressesOf,
  type NodeNetwork,
  type OwnNode,
  permittedEndpoints,
} from "../core/listeners.ts";
import type { ConnectionFilter } from "../core/permits.ts";
import type { Endpoint, RouteTable } from "../core/table.ts";
import * as limits from "../limits.ts";

export interface DatagramDataplaneDeps extends Pick<Platform, "clock" | "timers" | "random" | "log" | "metrics"> {
  readonly datagrams: Datagrams;
  readonly node: NodeNetwork;
  readonly permits: ConnectionFilter;
  /** Returns the share of the datagrams between a client and an endpoint that injected faults drop. */
  readonly lossOf?: (client: string, endpoint: string) => number;
  /** Returns the time that injected faults add to a round trip between a client and an endpoint. */
  readonly delayMsOf?: (client: string, endpoint: string) => number;
  /** Returns the address from which to send to an endpoint while a fault would drop this node's own packets. */
  readonly exemptSourceFor?: (endpoint: string) => string | undefined;
}

interface BoundSocket {
  binding: ListenAddress;
  readonly socket: DatagramSocket;
}

interface ClientFlow extends Flow {
  readonly client: DatagramAddress;
  /** Null while it is being bound. */
  socket: DatagramSocket | null;
  /** The datagrams that arrived before the socket was open. */
  readonly early: Uint8Array[];
  dropped: boolean;
  readonly openedAt: number;
  /** The client's datagrams, kept for resending while they are few and unanswered (probably DNS). Otherwise null. */
  questions: Uint8Array[] | null;
}

/**
 * The userspace UDP proxy. Only one process can bind an address, so the first proxy to do so serves it for the cluster,
 * and the others retry periodically to take over if it dies. Each client gets a flow: an endpoint and a dedicated
 * socket for replies. A flow ends when it is idle, evicted, or its endpoint stops serving, in which case its
 * unanswered queries are resent.
 */
export class DatagramDataplane {
  readonly #own: OwnNode | null;
  readonly #deps: DatagramDataplaneDeps;
  readonly #affinity: AffinityMap = createAffinityMap(limits.maxAffinityEntries);
  readonly #bound = new Map<string, BoundSocket>();
  readonly #flows = new FlowTable<ClientFlow>(limits.maxFlows, limits.flowIdleMs);
  readonly #datagramsTotal: Counter;
  readonly #flowCount: Gauge;
  /** Recent DNS queries denied by policy. They are retried, since the client may be a newly started pod. */
  readonly #denied: { key: string; datagram: Uint8Array; client: DatagramAddress; cameAt: number }[] = [];
  /** The timers of the datagrams that an injected fault delays. */
  readonly #delayed = new Set<Timer>();
  #table: RouteTable = new Map();
  /** Whether an address that takes no new clients is still bound for its open flows. */
  #hasDraining = false;
  readonly #mutex = new Mutex();
  #retry: Timer | null = null;
  #sweep: Timer | null = null;
  #stopped = false;

  /** @param own the node on which node ports are served, or null for none */
  constructor(own: OwnNode | null, deps: DatagramDataplaneDeps) {
    this.#own = own;
    this.#deps = deps;
    this.#datagramsTotal = deps.metrics.counter("sauropod_proxy_datagrams_total", "Service datagrams by outcome.");
    this.#flowCount = deps.metrics.gauge("sauropod_proxy_flows", "UDP clients that are being served.");
  }

  /** Replaces the table at once. Resolves when each address is bound here, or found to belong to another proxy. */
  apply(table: RouteTable): Promise<void> {
    this.#table = table;
    // Drop flows whose endpoint no longer serves, so that the client's next datagram picks a new one.
    const staleFlows = this.#flows.retain((flow) => this.#isCurrent(flow));
    this.#drop(staleFlows);
    const since = this.#deps.clock.monotonic() - limits.dnsQueryRetentionMs;
    // Resend recent queries, since resolvers wait seconds to retry. Clients must restart longer exchanges themselves.
    for (const { binding, questions, client, openedAt } of staleFlows) {
      if (openedAt > since) { for (const query of questions ?? []) this.#received(binding, query, client); }
    }
    return this.#mutex.run(() => this.#bindAll());
  }

  /** Checks the denied DNS queries again, after the policies have changed. */
  judgeAgain(): void {
    const since = this.#deps.clock.monotonic() - limits.dnsQueryRetentionMs;
    for (const { key, datagram, client, cameAt } of this.#denied.splice(0)) {
      if (cameAt > since) this.#received(key, datagram, client, cameAt);
    }
  }

  /** Ends the flows that a change of the injected faults concerns. The client's next datagram opens a new one. */
  applyFaults(): void {
    const { lossOf, exemptSourceFor } = this.#deps;
    this.#drop(
      this.#flows.retain(({ client, endpoint }) =>
        lossOf?.(client.host, endpoint.ip) !== 1 && exemptSourceFor?.(endpoint.ip) === undefined
      ),
    );
    this.judgeAgain();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#retry?.cancel();
    this.#sweep?.cancel();
    for (const timer of this.#delayed) timer.cancel();
    await this.#mutex.idle();
    this.#drop(this.#flows.retain(() => false));
    for (const { socket } of this.#bound.values()) await socket.close();
    this.#bound.clear();
  }

  #isCurrent(flow: ClientFlow): boolean {
    const bound = this.#bound.get(flow.binding);
    const route = bound === undefined ? undefined : this.#table.get(bound.binding.route);
    if (bound === undefined || route === undefined) return false;
    const isOwn = ({ ip, port }: Endpoint) => ip === flow.endpoint.ip && port === flow.endpoint.port;
    return route.serving?.some(isOwn) ||
      endpointsFor(route, bound.binding, this.#deps.node.nodeOf(flow.client.host)).some(isOwn);
  }

  async #bindAll(): Promise<void> {
    if (this.#stopped) return;
    const desired = listenAddressesOf(this.#table, this.#own, "UDP");
    const draining = new Set(this.#flows.values().map(({ binding }) => binding));
    this.#hasDraining = false;
    for (const [key, bound] of [...this.#bound]) {
      const binding = desired.get(key);
      if (
        binding === undefined && draining.has(key) && hasAddress(this.#table.get(bound.binding.route), bound.binding)
      ) {
        this.#hasDraining = true;
        continue;
      }
      if (binding !== undefined) {
        bound.binding = binding;
        continue;
      }
      this.#bound.delete(key);
      await bound.socket.close();
    }
    let missing = false;
    for (const [key, binding] of desired) {
      if (this.#stopped || this.#bound.has(key)) continue;
      const socket = await this.#bind(key, binding);
      if (socket === null) missing = true;
      else this.#bound.set(key, { binding, socket });
    }
    if (!missing || this.#stopped) return;
    this.#retry?.cancel();
    // Add jitter, so that proxies waiting to take over an address do not all retry at once.
    const waitMs = limits.electionRetryMs * (0.75 + 0.5 * this.#deps.random.next());
    this.#retry = this.#deps.timers.schedule(waitMs, () => void this.apply(this.#table));
  }

  async #bind(key: string, binding: ListenAddress): Promise<DatagramSocket | null> {
    const { datagrams, log } = this.#deps;
    const { ip, port, route } = binding;
    const receive = (datagram: Uint8Array, from: DatagramAddress) => this.#received(key, datagram, from);
    let reason: unknown;
    for (const each of candidatePorts(binding, this.#deps.node)) {
      try {
        const socket = await datagrams.bind({ host: ip, port: each }, receive);
        log.info("serving UDP Services", { service: route, ip, port, ...(each === port ? {} : { at: each }) });
        return socket;
      } catch (error) {
        if (error instanceof NetworkError && error.addressInUse) {
          log.debug("another proxy serves this UDP port", { service: route, ip, port: each });
          return null;
        }
        reason = error;
      }
    }
    log.warn("cannot receive datagrams for a service", { service: route, ip, port, error: String(reason) });
    return null;
  }

  /** Forwards a client's datagram. @param cameAt the original arrival time, when retrying a denied one */
  #received(key: string, datagram: Uint8Array, client: DatagramAddress, cameAt?: number): void {
    if (this.#stopped) return;
    const flow = this.#flows.use(`${key} ${client.host}:${client.port}`, this.#deps.clock.monotonic()) ??
      this.#open(key, client);
    if (flow === "denied") {
      if (cameAt === undefined) this.#datagramsTotal.add(1, { outcome: "denied" });
      if (this.#bound.get(key)?.binding.port !== limits.dnsPort || datagram.length > limits.maxDeniedBytes) return;
      const held = { key, datagram, client, cameAt: cameAt ?? this.#deps.clock.monotonic() };
      if (this.#denied.push(held) > limits.maxDeniedClients) this.#denied.shift();
      return;
    }
    if (flow === null) return this.#datagramsTotal.add(1, { outcome: "no_endpoint" });
    const loss = this.#deps.lossOf?.(client.host, flow.endpoint.ip) ?? 0;
    if (loss > 0 && this.#deps.random.next() < loss) return;
    this.#datagramsTotal.add(1, { outcome: "forwarded" });
    if (flow.questions !== null && flow.questions.push(datagram) > limits.maxRetainedDnsQueries) flow.questions = null;
    const delayMs = this.#deps.delayMsOf?.(client.host, flow.endpoint.ip) ?? 0;
    if (delayMs === 0) return this.#forward(flow, datagram);
    if (this.#delayed.size >= limits.maxDelayedDatagrams) return;
    const timer: Timer = this.#deps.timers.schedule(delayMs, () => {
      this.#delayed.delete(timer);
      if (!flow.dropped) this.#forward(flow, datagram);
    });
    this.#delayed.add(timer);
  }

  #forward(flow: ClientFlow, datagram: Uint8Array): void {
    if (flow.socket !== null) flow.socket.send(datagram, addressOf(flow.endpoint));
    else if (flow.early.length < limits.maxPendingDatagrams) flow.early.push(datagram);
  }

  /** Opens a flow for a client. Returns null if no endpoint is ready. */
  #open(key: string, client: DatagramAddress): ClientFlow | "denied" | null {
    const { clock, random, node, permits } = this.#deps;
    const bound = this.#bound.get(key);
    const route = bound === undefined ? undefined : this.#table.get(bound.binding.route);
    if (bound === undefined || route === undefined) return null;
    const now = clock.monotonic();
    const all = endpointsFor(route, bound.binding, node.nodeOf(client.host));
    const choice = {
      route,
      endpoints: permittedEndpoints(all, { route, binding: bound.binding, clientIP: client.host }, permits),
      clientIP: client.host,
      tried: new Set<string>(),
    };
    const endpoint = chooseEndpoint(choice, this.#affinity, random.next(), now);
    if (endpoint === null) return all.length > 0 ? "denied" : null;
    const flow: ClientFlow = {
      key: `${key} ${client.host}:${client.port}`,
      binding: key,
      endpoint,
      client,
      socket: null,
      early: [],
      dropped: false,
      openedAt: now,
      questions: [],
    };
    const evicted = this.#flows.add(flow, now);
    if (evicted !== null) this.#drop([evicted]);
    this.#flowCount.set(this.#flows.size);
    this.#armSweep();
    void this.#connect(flow, bound);
    return flow;
  }

  /** Opens the flow's socket and sends the datagrams that were queued meanwhile. */
  async #connect(flow: ClientFlow, bound: BoundSocket): Promise<void> {
    const { datagrams, clock, log, node } = this.#deps;
    const wanted = endpointKey(flow.endpoint);
    // A Service IP is local on every machine, so replies from remote pods would never return. Use the node's IP.
    const { ip, port } = bound.binding;
    const host = this.#deps.exemptSourceFor?.(flow.endpoint.ip) ??
      (node.listenPort(ip, port) === null ? ip : this.#own?.address ?? ip);
    let socket: DatagramSocket;
    try {
      socket = await datagrams.bind({ host, port: 0 }, (datagram, { host, port }) => {
        // Any host can send to this socket, so accept only datagrams from the endpoint.
        if (flow.dropped || `${host}:${port}` !== wanted) return;
        flow.questions = null;
        this.#flows.use(flow.key, clock.monotonic());
        bound.socket.send(datagram, flow.client);
      });
    } catch (error) {
      log.warn("failed to open a UDP socket for a client", { client: flow.key, error: String(error) });
      this.#drop(this.#flows.retain((each) => each !== flow));
      return;
    }
    if (flow.dropped) return await socket.close();
    flow.socket = socket;
    for (const datagram of flow.early.splice(0)) socket.send(datagram, addressOf(flow.endpoint));
  }

  #drop(flows: readonly ClientFlow[]): void {
    for (const flow of flows) {
      flow.dropped = true;
      void flow.socket?.close();
    }
    this.#flowCount.set(this.#flows.size);
  }

  /** Schedules the idle sweep, which repeats only while there are flows. */
  #armSweep(): void {
    if (this.#sweep !== null || this.#stopped) return;
    this.#sweep = this.#deps.timers.schedule(limits.flowIdleMs / 4, () => {
      this.#sweep = null;
      this.#drop(this.#flows.expire(this.#deps.clock.monotonic()));
      if (this.#flows.size > 0) this.#armSweep();
      if (this.#hasDraining) void this.#mutex.run(() => this.#bindAll());
    });
  }
}

function addressOf(endpoint: Endpoint): DatagramAddress {
  return { host: endpoint.ip, port: endpoint.port };
}
