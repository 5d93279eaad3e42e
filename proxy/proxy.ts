import type { Pod } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { pods } from "../api/resources.ts";
import { toError } from "../base/errors.ts";
import { createInformer, type RestClient } from "../client/mod.ts";
import type { Informer } from "../client/types.ts";
import { type WatchChanges, WatchedCheck } from "../platform/async/mod.ts";
import type { LinkCondition } from "../platform/faults/mod.ts";
import type { Component, Platform, Timer } from "../platform/mod.ts";
import type { NetfilterSocket } from "../platform/netfilter.ts";
import { cidrMatcher } from "./core/addresses.ts";
import { dialAddress, forwardRoutes } from "./core/forwards.ts";
import { type HealthCheck, healthCheckOf } from "./core/health.ts";
import { hostPortRoutes } from "./core/host_ports.ts";
import { loopbackNetwork, type NodeNetwork } from "./core/listeners.ts";
import { type ConnectionFilter, createConnectionFilter } from "./core/permits.ts";
import type { Policies } from "./core/policies.ts";
import { buildRouteTable, type Endpoint, type Route, type RouteContext, routesOf } from "./core/table.ts";
import { routeSplitter } from "./core/targets.ts";
import { DatagramDataplane } from "./dataplane/datagrams.ts";
import { UserspaceDataplane } from "./dataplane/userspace.ts";
import { HealthCheckServer } from "./health_ports.ts";
import type { NftablesWriter, WriterEvents } from "./kernel/writer.ts";
import * as limits from "./limits.ts";
import { type ProxyMetrics, proxyMetrics } from "./metrics.ts";
import { PolicyView } from "./policy_view.ts";
import { type ServiceChange, ServiceView } from "./service_view.ts";
import type { ControlPlaneForward, Machine, PodRanges } from "./types.ts";
import { onChange } from "./watching.ts";

export interface ProxyConfig {
  readonly nodeName: string;
  /** The address on which node ports are served. If absent, they are not served. */
  readonly nodeAddress?: string;
  /** Defaults to the loopback network. */
  readonly network?: NodeNetwork;
  /** The range of simulated pod addresses, to which no traffic is ever sent. */
  readonly simulatedCidr?: string;
  /** Returns the control plane ports to serve. It reuses its array until they change. */
  readonly forwards?: () => readonly ControlPlaneForward[];
  readonly timers: { readonly coalesceMs?: number };
}

export type ProxyDeps =
  & Pick<Platform, "clock" | "timers" | "random" | "network" | "log" | "metrics">
  & {
    readonly client: RestClient;
    /** The client for reading this node's pods, to serve their `hostPort`s. If absent, host ports are not served. */
    readonly podClient?: RestClient;
    /** If absent, NetworkPolicies are not enforced and all connections are proxied in userspace. */
    readonly kernel?: KernelOptions;
    /** Reports that the result of `forwards` or `readMachine` may have changed. If absent, they are polled. */
    readonly watchMachine?: WatchChanges;
  };

export interface KernelOptions {
  readonly mode: "nft" | "userspace";
  readonly ranges: PodRanges;
  readonly open: () => Promise<NetfilterSocket>;
  readonly readMachine: () => Promise<Machine>;
  /** If absent, the tables and the writer's role are polled. */
  readonly events?: WriterEvents;
  /** Reports a problem to the user. An empty string clears it. */
  readonly report: (problem: string) => void;
}

/** The injected faults that concern a proxy. */
export interface ProxyFaults {
  /**
   * The proxies of a machine share its Services' addresses and its tables. One that is about to be stopped or cut off
   * leaves both to the others, and keeps only its node's ports.
   */
  readonly yieldsToOthers: boolean;
  /** Returns the faults of a round trip between two addresses. The proxy applies them to what it relays. */
  readonly conditionOf: (client: string, server: string) => LinkCondition | null;
  /**
   * The proxy also serves clients on the endpoint's side of a fault that lies between the proxy and the endpoint. This
   * returns the source address whose packets pass the kernel's rules then, and otherwise undefined.
   */
  readonly exemptSourceFor: (endpoint: string) => string | undefined;
}

export interface Proxy extends Component {
  /** Resolves once the faults are in effect. */
  setFaults(faults: ProxyFaults): Promise<void>;
}

/** Starts the proxy, which serves Services and enforces NetworkPolicies. Its kernel rules remain after it stops. */
export function startProxy(config: ProxyConfig, deps: ProxyDeps): Proxy {
  const proxy = new ServiceProxy(config, deps);
  return { ready: proxy.start(), stop: () => proxy.stop(), setFaults: (faults) => proxy.setFaults(faults) };
}

class ServiceProxy {
  readonly #config: ProxyConfig;
  readonly #deps: ProxyDeps;
  readonly #proxyMetrics: ProxyMetrics;
  readonly #services: ServiceView;
  readonly #policies: PolicyView | null;
  readonly #ownPods: Informer<Pod & KubeObject> | null;
  readonly #dataplanes: readonly [UserspaceDataplane, DatagramDataplane];
  readonly #healthPorts: HealthCheckServer | null;
  readonly #splitRoutes: ReturnType<typeof routeSplitter> | null;
  /** These three maps are keyed by Service. */
  readonly #routeCounts = new Map<string, number>();
  readonly #userspaceRoutes = new Map<string, readonly Route[]>();
  readonly #checks = new Map<string, HealthCheck>();
  readonly #stale = { carried: true, checks: false };
  #hostPorts: [string, Route][] = [];
  #forwards: readonly ControlPlaneForward[] = [];
  #routeContext: RouteContext;
  #machine: Machine = { nodes: [], others: [] };
  #enforced: Policies | null = null;
  #permits: ConnectionFilter | null = null;
  #writer: NftablesWriter | null = null;
  #faults: ProxyFaults = { yieldsToOthers: false, conditionOf: () => null, exemptSourceFor: () => undefined };
  #syncTimer: Timer | null = null;
  #machineChecks: WatchedCheck | null = null;
  #state: "starting" | "idle" | "queued" | "stopped" = "starting";

  constructor(config: ProxyConfig, deps: ProxyDeps) {
    const { kernel, network, podClient, metrics } = deps;
    const { nodeName, nodeAddress, simulatedCidr, network: node = loopbackNetwork } = config;
    const changed = () => this.#changed();
    const isSimulated = cidrMatcher(simulatedCidr === undefined ? [] : [simulatedCidr]);
    this.#config = config;
    this.#deps = deps;
    this.#routeContext = { zones: new Map(), isSimulated, isGivenOut: (ip) => node.listenPort(ip, 0) !== null };
    this.#proxyMetrics = proxyMetrics(metrics, deps.clock);
    this.#services = new ServiceView(changed, this.#proxyMetrics, deps);
    this.#policies = kernel === undefined ? null : new PolicyView(isSimulated, changed, deps);
    this.#splitRoutes = kernel?.mode === "nft" ? routeSplitter(kernel.ranges) : null;
    const own = nodeAddress === undefined ? null : { name: nodeName, address: nodeAddress };
    const permits: ConnectionFilter = (connection) => this.#permits?.(connection) ?? true;
    const exemptSourceFor = (ip: string) => this.#faults.exemptSourceFor(ip);
    // Set the source explicitly: the kernel would pick the other cluster's node IP, which bypasses its policies.
    const sourceFor = (ip: string) =>
      cidrMatcher(this.#machine.linkedClusters ?? [])(ip) ? nodeAddress : exemptSourceFor(ip);
    const addressOf = ({ ip, port }: Endpoint) => dialAddress(this.#forwards, ip, port);
    const conditionOf = (client: string, server: string) => this.#faults.conditionOf(client, server);
    function lossOf(client: string, endpoint: string): number {
      const condition = conditionOf(client, endpoint);
      return condition?.cut ? 1 : condition?.lossRate ?? 0;
    }
    function delayMsOf(client: string, endpoint: string): number {
      const condition = conditionOf(client, endpoint);
      return condition === null
        ? 0
        : condition.delayMs + (condition.jitterMs && condition.jitterMs * deps.random.next());
    }
    const permitsDatagrams: ConnectionFilter = (flow) => lossOf(flow.from, flow.to) < 1 && permits(flow);
    const { streams, datagrams } = network;
    this.#dataplanes = [
      new UserspaceDataplane(own, { ...deps, node, permits, conditionOf, sourceFor, addressOf, streams }),
      new DatagramDataplane(own, {
        ...deps,
        node,
        permits: permitsDatagrams,
        lossOf,
        delayMsOf,
        exemptSourceFor,
        datagrams,
      }),
    ];
    this.#healthPorts = own === null ? null : new HealthCheckServer(own.address, deps);
    this.#ownPods = podClient === undefined || own === null
      ? null
      : createInformer(podClient, pods, { fieldSelector: `spec.nodeName=${nodeName}` }, deps);
    if (this.#ownPods !== null) {
      onChange(this.#ownPods, (pod) => {
        if (hostPortRoutes([pod], "").length === 0) return;
        this.#stale.carried = true;
        changed();
      });
    }
    const size = metrics.gauge("sauropod_proxy_routes", "Service ports in the table.");
    metrics.onCollect(() => size.set(this.#routeCounts.values().reduce((a, b) => a + b, this.#hostPorts.length)));
  }

  async start(): Promise<void> {
    this.#ownPods?.start();
    const policies = this.#policies?.start((problem) => this.#deps.kernel?.report(problem));
    // Wait for all inputs before the first sync, since a partial table would drop or wrongly allow connections.
    await Promise.all([this.#services.start(), policies, this.#ownPods?.synced, this.#openKernel()]);
    this.#watchMachine();
    await this.#sync();
  }

  async stop(): Promise<void> {
    if (this.#state === "stopped") return;
    this.#state = "stopped";
    this.#syncTimer?.cancel();
    this.#machineChecks?.stop();
    const parts = [this.#services, this.#policies, this.#ownPods, this.#writer, this.#healthPorts, ...this.#dataplanes];
    await Promise.all(parts.map((each) => each?.stop()));
  }

  async setFaults(faults: ProxyFaults): Promise<void> {
    const hasChanged = faults.yieldsToOthers !== this.#faults.yieldsToOthers;
    this.#faults = faults;
    if (this.#state === "stopped") return;
    for (const dataplane of this.#dataplanes) dataplane.applyFaults();
    if (!hasChanged) return;
    await this.#writer?.setYielding(faults.yieldsToOthers);
    if (this.#state !== "starting") await this.#listen();
  }

  async #openKernel(): Promise<void> {
    const { kernel } = this.#deps;
    if (kernel === undefined) return;
    // Imported lazily because it is Linux-only.
    const { NftablesWriter } = await import("./kernel/writer.ts");
    this.#machine = await kernel.readMachine();
    const open = () => kernel.open().catch((error) => toError(error));
    const deps = { ...this.#deps, socket: await open(), open, report: kernel.report, events: kernel.events };
    this.#writer = new NftablesWriter(kernel.ranges, { hasServices: kernel.mode === "nft" }, deps);
    await this.#writer.setYielding(this.#faults.yieldsToOthers);
    if (this.#state === "stopped") await this.#writer.stop();
  }

  #watchMachine(): void {
    const { kernel, watchMachine, log } = this.#deps;
    if (this.#state === "stopped" || (kernel === undefined && this.#config.forwards === undefined)) return;
    this.#readForwards();
    this.#machineChecks = new WatchedCheck({
      periodMs: limits.machineCheckMs,
      watch: watchMachine,
      check: () =>
        this.#readMachine().then(() => false, (error) => {
          log.warn("failed to list the host's nodes", { error: String(error) });
          return true;
        }),
    }, this.#deps);
  }

  async #readMachine(): Promise<void> {
    this.#readForwards();
    const machine = await this.#deps.kernel?.readMachine();
    if (machine === undefined || JSON.stringify(machine) === JSON.stringify(this.#machine)) return;
    this.#machine = machine;
    this.#changed();
  }

  #readForwards(): void {
    const forwards = this.#config.forwards?.();
    if (forwards === undefined || forwards === this.#forwards) return;
    this.#forwards = forwards;
    this.#stale.carried = true;
    this.#changed();
  }

  #changed(): void {
    if (this.#state !== "idle") return;
    this.#state = "queued";
    this.#proxyMetrics.queued();
    // Kernel updates are incremental, so batching would save little.
    const waitMs = this.#config.timers.coalesceMs ?? (this.#splitRoutes === null ? limits.coalesceMs : 0);
    this.#syncTimer = this.#deps.timers.schedule(waitMs, () => {
      this.#sync().catch((error) => this.#deps.log.error("failed to sync proxy rules", { error: String(error) }));
    });
  }

  async #sync(): Promise<void> {
    if (this.#state === "stopped") return;
    this.#state = "idle";
    const done = this.#proxyMetrics.syncs();
    const { kernel } = this.#deps;
    const names = [this.#config.nodeName, ...this.#machine.nodes.map(({ name }) => name)];
    const zones = new Map(names.map((name) => [name, this.#services.zoneOf(name)]));
    const before = this.#enforced;
    const policies = this.#policies?.current ?? null;
    const all = String([...zones]) !== String([...this.#routeContext.zones]) ||
      holdsPods(before) !== holdsPods(policies);
    this.#routeContext = { ...this.#routeContext, zones };
    this.#enforced = policies;
    for (const change of this.#services.take({ all })) {
      try {
        this.#applyChange(change);
      } catch (error) {
        this.#deps.log.error("skipping an invalid Service", {
          service: change.key,
          error: String(error),
        });
        this.#applyChange({ key: change.key, service: undefined, slices: [] });
      }
    }
    this.#permits = policies === null || kernel === undefined
      ? null
      : createConnectionFilter(policies, this.#machine, kernel.ranges);
    if (policies !== before) this.#dataplanes[1].judgeAgain();
    this.#writer?.write(this.#machine, policies);
    const { carried, checks } = this.#stale;
    this.#stale.carried = this.#stale.checks = false;
    await Promise.all([carried && this.#listen(), checks && this.#healthPorts?.apply(this.#checks.values())]);
    done();
  }

  #applyChange({ key, service, slices }: ServiceChange): void {
    const routes = service === undefined ? [] : routesOf(service, slices, this.#routeContext);
    const { targets, carried } = this.#splitRoutes?.(routes, this.#machine.nodes, holdsPods(this.#enforced)) ??
      { targets: [], carried: routes };
    const check = service === undefined || routes.length === 0
      ? null
      : healthCheckOf(service, slices, this.#config.nodeName);
    this.#writer?.setTargets(key, targets);
    setOrDelete(this.#routeCounts, key, routes.length === 0 ? null : routes.length);
    if (setOrDelete(this.#userspaceRoutes, key, carried.length === 0 ? null : carried)) this.#stale.carried = true;
    if (setOrDelete(this.#checks, key, check)) this.#stale.checks = true;
  }

  async #listen(): Promise<void> {
    this.#hostPorts = hostPortRoutes(this.#ownPods?.list() ?? [], this.#config.nodeAddress ?? "");
    const services = buildRouteTable([...this.#userspaceRoutes.values()].flat());
    const table = new Map([...services, ...this.#hostPorts, ...forwardRoutes(this.#forwards)]);
    if (this.#faults.yieldsToOthers) {
      for (const [key, route] of table) table.set(key, { ...route, clusterIP: "", externalIPs: [] });
    }
    await Promise.all(this.#dataplanes.map((each) => each.apply(table)));
  }
}

/** Returns whether new pods are blocked from sending until the API shows their IP, as under any egress policy. */
function holdsPods(policies: Policies | null): boolean {
  return policies !== null && policies.rules.egress !== null;
}

/** Sets the key, or deletes it if `value` is null. @returns whether the map was modified */
function setOrDelete<T>(map: Map<string, T>, key: string, value: T | null): boolean {
  if (value === null) return map.delete(key);
  map.set(key, value);
  return true;
}
