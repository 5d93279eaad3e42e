/** The model of a request to a Service: the proxy's own table chooses the pod, and faults and timing decide the result. */
import type { Pod, Service } from "../../../api/gen/types.ts";
import type { Prng } from "../../../base/prng.ts";
import { type ConnectionCondition, connectionConditionOf, type FaultTable } from "../../../cluster/host/faults/mod.ts";
import { zoneOfLabels } from "../../../cluster/model/mod.ts";
import { isPortClosed, portOwner, simulatedStartMs, unlessInvalid } from "../../../kubelet/portable.ts";
import type { Platform } from "../../../platform/mod.ts";
import { routesOf, serviceOf } from "../../../proxy/mod.ts";
import * as limits from "../limits.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import { requestErrors, type RequestRow } from "../recording/rows.ts";
import { defaultDnsTtlMs } from "./dns_ttl.ts";
import { nodeSettingsOf } from "./service_notes.ts";

export interface Backend {
  readonly ip: string;
  readonly port: number;
  readonly protocol: string;
  readonly node: string;
  readonly namespace: string;
  readonly pod: string;
  readonly uid: string;
  /** It is false for a terminating pod, which gets requests only while no ready one can. */
  readonly isReady: boolean;
}

type BackendsByNode = ReadonlyMap<string, readonly Backend[]>;

/** One port of a Service. */
export interface Frontend {
  readonly name: string;
  readonly port: number;
  /** Null for a headless Service, whose clients connect to the pods. */
  readonly clusterIP: string | null;
  /** How long a client stays with its pod after its last request, or 0 without `sessionAffinity`. */
  readonly affinityMs: number;
  readonly protocol: string;
  readonly backends: readonly Backend[];
  /** The backends for the clients on each node, and for requests to its node port. Null means all backends. */
  readonly internalByNode: BackendsByNode | null;
  readonly externalByNode: BackendsByNode | null;
}

export type RequestOutcome = Omit<RequestRow, "dueMs">;

/** The ports of a Service, from the time at which proxies and the DNS learnt of them. */
interface Version {
  readonly sinceMs: number;
  readonly frontends: readonly Frontend[];
}

/** The facts that decide a request to a backend. They hold for as long as its pod and the faults stay the same. */
interface BackendState {
  readonly table: FaultTable;
  readonly pod: Readonly<Pod> | undefined;
  readonly condition: ReturnType<ConnectionCondition>;
  readonly isStopped: boolean;
  readonly isPortClosed: boolean;
  /** The monotonic time from which its container answers, or null if that does not run. */
  readonly servesFromMs: number | null;
}

/** The latency of a modelled request without faults, and Linux's first timeouts for a lost SYN and lost data. */
const baseLatencyMs = 1;
const retransmitsMs = [1_000, 200];

interface ModelledRequest {
  /** The time at which it is sent, which is after the view's last change. */
  readonly atMs: number;
  readonly timeoutMs: number;
  /** Without a path, it is a mere connection. */
  readonly path?: string | undefined;
}

/** Returns the time that a request spends in the network. Any time above the timeout means that it is lost. */
export function networkLatencyMs(condition: ReturnType<ConnectionCondition>, timeoutMs: number, random: Prng): number {
  const { cut = false, delayMs = 0, jitterMs = 0, lossRate = 0 } = condition ?? {};
  if (cut) return Infinity;
  let latencyMs = baseLatencyMs;
  // The handshake and the request take a round trip each.
  for (let waitMs of retransmitsMs) {
    latencyMs += delayMs + (jitterMs && jitterMs * random.next());
    for (; lossRate > 0 && latencyMs <= timeoutMs && random.next() < lossRate; waitMs *= 2) latencyMs += waitMs;
  }
  return latencyMs;
}

export class ServiceModel {
  readonly #view: ClusterView;
  readonly #platform: Platform;
  /** How long a client keeps the addresses of a headless Service. */
  readonly dnsTtlMs: number;
  /** The versions of each Service that has been asked for, as far back as a DNS cache or a health check may reach. */
  readonly #versions = new Map<string, readonly Version[]>();
  readonly #states = new WeakMap<Backend, BackendState>();
  #conditions: { readonly table: FaultTable; readonly of: ConnectionCondition } | undefined;

  constructor(view: ClusterView, platform: Platform, dnsTtlMs = defaultDnsTtlMs) {
    this.#view = view;
    this.#platform = platform;
    this.dnsTtlMs = dnsTtlMs;
    const follow = <T>(keyOf: (object: T) => string) => {
      const changed = (object: T) => this.#changed(keyOf(object));
      return { added: changed, updated: (_: T, object: T) => changed(object), deleted: changed };
    };
    view.slices.subscribe(follow(serviceOf));
    view.services.subscribe(follow(({ metadata }: Readonly<Service>) => `${metadata?.namespace}/${metadata?.name}`));
  }

  #changed(key: string): void {
    if (!this.#versions.has(key)) return;
    const frontends = this.#read(key);
    this.#platform.timers.schedule(limits.endpointLagMs, () => {
      this.#view.willChange();
      const sinceMs = this.#platform.clock.monotonic();
      const versions = [...this.#versions.get(key) ?? [], { sinceMs, frontends }];
      const reachMs = Math.max(this.dnsTtlMs, limits.healthCheckLagMs);
      const oldest = versions.findLastIndex((each) => each.sinceMs <= sinceMs - reachMs);
      this.#versions.set(key, versions.slice(Math.max(0, oldest)));
    });
  }

  #read(key: string): Frontend[] {
    const service = this.#view.services.get(key);
    const slices = this.#view.slices.byIndex("service", key);
    if (service === undefined) return [];
    const { namespace = "default" } = service.metadata ?? {};
    const isHeadless = service.spec?.clusterIP === "None";
    // The DNS records of a headless Service follow its endpoints, as the table of any other Service does.
    const proxied = isHeadless ? { ...service, spec: { ...service.spec, clusterIP: "192.0.2.1" } } : service;
    const nodes = nodeSettingsOf(service).length > 0 && !isHeadless ? this.#view.nodes.list() : [];
    const zones = new Map(nodes.map(({ metadata }) => [metadata?.name ?? "", zoneOfLabels(metadata?.labels)]));
    const routes = routesOf(proxied, slices, { zones, isSimulated: () => false, isGivenOut: () => false });
    const byAddress = new Map(this.#view.endpointsOf(key).map((each) => [each.addresses[0], each]));
    const backendOf = (protocol: string) => ({ ip, port, node }: Pick<Backend, "ip" | "port" | "node">): Backend[] => {
      const endpoint = byAddress.get(ip);
      // Unlike a proxy, the DNS does not fall back on terminating pods.
      if (isHeadless && endpoint?.conditions?.ready === false) return [];
      // Endpoints that a program writes may have nothing but an address.
      const { metadata, spec } = (endpoint && this.#view.podOfEndpoint(endpoint, namespace)) ?? {};
      return [{
        ip,
        port,
        protocol,
        node: node || (spec?.nodeName ?? ""),
        namespace: metadata?.namespace ?? namespace,
        pod: endpoint?.targetRef?.name ?? metadata?.name ?? "",
        uid: endpoint?.targetRef?.uid ?? metadata?.uid ?? "",
        isReady: endpoint?.conditions?.ready !== false,
      }];
    };
    const backendsByNode = (byNode: typeof routes[number]["internalByNode"], protocol: string): BackendsByNode | null =>
      byNode && zones.size > 0
        ? new Map([...byNode].map(([node, own]) => [node, own.flatMap(backendOf(protocol))]))
        : null;
    return routes.toSorted((a, b) => Number(a.protocol !== "TCP") - Number(b.protocol !== "TCP")).map((
      { name, port, protocol, clusterIP, affinityMs, endpoints, internalByNode, externalByNode },
    ) => ({
      name: name.slice(name.lastIndexOf(":") + 1),
      port,
      clusterIP: isHeadless ? null : clusterIP,
      affinityMs: isHeadless ? 0 : affinityMs,
      protocol,
      backends: endpoints.flatMap(backendOf(protocol)),
      internalByNode: backendsByNode(internalByNode, protocol),
      externalByNode: backendsByNode(externalByNode, protocol),
    }));
  }

  /**
   * @param port a number or a name; by default the first, with TCP ports before others
   * @param atMs when the client looked the Service up, at most the TTL before the last change. The default is now.
   */
  frontend(namespace: string, service: string, port: string | undefined, atMs = Infinity): Frontend | undefined {
    const versions = this.#versions.getOrInsertComputed(
      `${namespace}/${service}`,
      (key) => [{ sinceMs: -Infinity, frontends: this.#read(key) }],
    );
    const { frontends = [] } = versions.findLast(({ sinceMs }) => sinceMs <= atMs) ?? {};
    return frontends.find((each) => port === undefined || port === each.name || port === `${each.port}`);
  }

  /** Returns what becomes of a request to a simulated pod. */
  outcome(backend: Backend, { atMs, timeoutMs, path }: ModelledRequest, random: Prng): RequestOutcome {
    const { pod: name } = backend;
    const { condition, isStopped, isPortClosed, servesFromMs } = this.#stateOf(backend);
    let latencyMs = isStopped ? Infinity : networkLatencyMs(condition, timeoutMs, random);
    const arrives = latencyMs <= timeoutMs && backend.protocol === "TCP";
    const answer = arrives ? this.#view.programs?.answer(backend, path, random) : undefined;
    latencyMs += answer?.latencyMs ?? 0;
    if (latencyMs > timeoutMs) return { latencyMs: timeoutMs, pod: name, error: requestErrors.timeout };
    if (answer !== undefined) return { latencyMs, pod: name, error: answer.error };
    if (isPortClosed) return { latencyMs, pod: name, error: requestErrors.refused };
    const error = servesFromMs === null ? requestErrors.stopped : atMs < servesFromMs ? requestErrors.starting : "";
    return { latencyMs, pod: name, error };
  }

  #stateOf(backend: Backend): BackendState {
    const pod = this.#view.pods.get(`${backend.namespace}/${backend.pod}`);
    const table = this.#view.faults;
    const known = this.#states.get(backend);
    if (known?.table === table && known.pod === pod) return known;
    const state = {
      table,
      pod,
      condition: this.condition(null, backend.ip),
      isStopped: this.#view.isStopped(backend.node),
      isPortClosed: pod !== undefined && backend.protocol === "TCP" && isPortClosed(pod, backend.port),
      servesFromMs: pod?.metadata?.uid === backend.uid ? this.#servesFromMs(pod, backend) : null,
    };
    this.#states.set(backend, state);
    return state;
  }

  #servesFromMs(pod: Readonly<Pod>, { port, protocol }: Backend): number | null {
    const owner = portOwner(pod, port, protocol);
    const since = owner && this.#view.runningSince(pod, owner.container.name);
    if (since === undefined) return null;
    const startMs = unlessInvalid(() => simulatedStartMs(pod), 0) ?? 0;
    const { clock } = this.#platform;
    return since + startMs - clock.now() + clock.monotonic();
  }

  /** Returns the faults between two ends. A client of null is outside the nodes. */
  condition(client: string | null, address: string): ReturnType<ConnectionCondition> {
    const table = this.#view.faults;
    if (this.#conditions?.table !== table) this.#conditions = { table, of: connectionConditionOf(table) };
    return this.#conditions.of(client, address);
  }
}
