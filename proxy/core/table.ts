import type { EndpointHints, EndpointSlice, Service } from "../../api/gen/types.ts";
import type { Protocol } from "../types.ts";
import { isHostAddress, isPort } from "./addresses.ts";

export interface Endpoint {
  readonly ip: string;
  readonly port: number;
  /** "" when it is not known. */
  readonly node: string;
}

/** One port of a Service: its frontend addresses and its endpoints. Immutable. */
export interface Route {
  /** `namespace/name:port`, for logs. */
  readonly name: string;
  readonly protocol: Protocol;
  /** "" when it has none. */
  readonly clusterIP: string;
  /** Further addresses that serve the port: `externalIPs` and load balancer ingress IPs. */
  readonly externalIPs: readonly string[];
  readonly port: number;
  /** 0 when it has none. */
  readonly nodePort: number;
  /** The ready endpoints, or the serving terminating ones if none is ready. Sorted by IP, then port. */
  readonly endpoints: readonly Endpoint[];
  /**
   * For UDP, the endpoints that serve. An open flow stays with one of them, as a TCP connection would, even if it
   * terminates or a traffic policy no longer leads there. @see CleanStaleEntries of kubernetes/pkg/proxy/conntrack
   */
  readonly serving?: readonly Endpoint[] | undefined;
  /**
   * The endpoints for each node's pods under `internalTrafficPolicy` or hints; null means all. It covers all nodes,
   * because any proxy may receive any node's clients.
   */
  readonly internalByNode: ByNode | null;
  /** The endpoints that serve each node's node port, under `externalTrafficPolicy` or hints; null means all. */
  readonly externalByNode: ByNode | null;
  /** 0: no affinity. */
  readonly affinityMs: number;
}

/** Has an entry for every node in {@linkcode RouteContext.zones}. */
type ByNode = ReadonlyMap<string, readonly Endpoint[]>;

export interface RouteContext {
  /** The nodes of this machine, each with its zone or "". */
  readonly zones: ReadonlyMap<string, string>;
  /** Detects simulated pod addresses. Those endpoints are omitted, as real hosts may own the addresses. */
  readonly isSimulated: (address: string) => boolean;
  /** Detects addresses that the cluster allocates to Services, which `externalIPs` must not claim. */
  readonly isGivenOut: (address: string) => boolean;
}

/** Routes keyed and sorted by `clusterIP:port/protocol`. The table is replaced on change, never mutated. */
export type RouteTable = ReadonlyMap<string, Route>;

const serviceLabel = "kubernetes.io/service-name";
const proxyNameLabel = "service.kubernetes.io/service-proxy-name";
const headlessLabel = "service.kubernetes.io/headless";
const defaultAffinitySeconds = 10_800;

interface Candidate extends Endpoint {
  readonly ready: boolean;
  readonly serving: boolean;
  readonly terminating: boolean;
  readonly hints: EndpointHints | undefined;
}

export function routeKey(clusterIP: string, port: number, protocol: string): string {
  return `${clusterIP}:${port}/${protocol}`;
}

export function protocolOf(given: string | undefined): Protocol {
  return given === "UDP" || given === "SCTP" ? given : "TCP";
}

/** The `namespace/name` of the Service that a slice belongs to. */
export function serviceOf({ metadata }: Readonly<EndpointSlice>): string {
  return `${metadata?.namespace}/${metadata?.labels?.[serviceLabel] ?? ""}`;
}

export function buildRouteTable(routes: readonly Route[]): RouteTable {
  const keyed = routes.map((route) =>
    [routeKey(route.clusterIP || route.name, route.port, route.protocol), route] as const
  );
  // Sort the keys, so that iteration order does not depend on the order of events.
  return new Map(keyed.sort(([a], [b]) => a < b ? -1 : a > b ? 1 : 0));
}

function isProxied(service: Readonly<Service>): boolean {
  const { spec, metadata } = service;
  const labels = metadata?.labels ?? {};
  return spec?.type !== "ExternalName" && isHostAddress(spec?.clusterIP) && labels[proxyNameLabel] === undefined &&
    labels[headlessLabel] === undefined;
}

/** Invalid addresses and ports, which earlier releases could store, are skipped, so they cannot collide with others. */
export function routesOf(
  service: Readonly<Service>,
  slices: readonly Readonly<EndpointSlice>[],
  context: RouteContext,
): Route[] {
  if (!isProxied(service)) return [];
  const spec = service.spec ?? {};
  const affinity = spec.sessionAffinity === "ClientIP"
    ? spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? defaultAffinitySeconds
    : 0;
  const ingress = service.status?.loadBalancer?.ingress ?? [];
  // With `ipMode: Proxy`, traffic must go through the load balancer, so its IP is not intercepted.
  const balancers = ingress.flatMap(({ ip, ipMode }) => ipMode === "Proxy" ? [] : ip ?? []);
  const given = [...spec.externalIPs?.filter((ip) => !context.isGivenOut(ip)) ?? [], ...balancers];
  const externalIPs = [...new Set(given.filter(isHostAddress))];
  return (spec.ports ?? []).filter(({ port }) => isPort(port)).map((port) => {
    const protocol = protocolOf(port.protocol);
    const candidates = candidatesOf(slices, port.name ?? "", protocol)
      .filter(({ ip, node }) => node === "" || !context.isSimulated(ip));
    const endpoints = usable(candidates);
    const hinted = hintedByNode(candidates, endpoints, context);
    return {
      name: `${service.metadata?.namespace}/${service.metadata?.name}:${port.name ?? port.port}`,
      protocol,
      clusterIP: spec.clusterIP ?? "",
      externalIPs,
      port: port.port,
      nodePort: isPort(port.nodePort) ? port.nodePort : 0,
      endpoints,
      ...protocol === "UDP" && { serving: candidates.filter(({ serving }) => serving).map(endpointOf) },
      internalByNode: spec.internalTrafficPolicy === "Local" ? localByNode(candidates, context) : hinted,
      externalByNode: spec.externalTrafficPolicy === "Local" ? localByNode(candidates, context) : hinted,
      affinityMs: affinity * 1000,
    };
  });
}

/** Only the slices say what is ready. `publishNotReadyAddresses` is for the controller that writes them. */
function candidatesOf(
  slices: readonly Readonly<EndpointSlice>[],
  portName: string,
  protocol: string,
): Candidate[] {
  const found = new Map<string, Candidate>();
  for (const slice of slices) {
    const port = slice.ports?.find((each) => (each.name ?? "") === portName && (each.protocol ?? "TCP") === protocol)
      ?.port;
    if (!isPort(port) || slice.addressType !== "IPv4") continue;
    for (const endpoint of slice.endpoints ?? []) {
      const { ready, serving, terminating } = endpoint.conditions ?? {};
      // An endpoint's addresses are interchangeable, so use the first.
      const ip = endpoint.addresses?.[0];
      if (!isHostAddress(ip)) continue;
      const candidate = {
        ip,
        port,
        node: endpoint.nodeName ?? "",
        ready: ready ?? true,
        serving: serving ?? true,
        terminating: terminating ?? false,
        hints: endpoint.hints,
      };
      // An endpoint that is moving between slices briefly appears in both. Prefer the ready entry.
      const key = `${ip}:${port}`;
      const old = found.get(key);
      if (old === undefined || (!old.ready && candidate.ready)) found.set(key, candidate);
    }
  }
  return [...found.values()].sort((a, b) => a.ip < b.ip ? -1 : a.ip > b.ip ? 1 : a.port - b.port);
}

function localByNode(candidates: readonly Candidate[], { zones }: RouteContext): ByNode {
  const byNode = Map.groupBy(candidates, (each) => each.node);
  return new Map([...zones.keys(), ...byNode.keys()].map((node) => [node, usable(byNode.get(node) ?? [])]));
}

/**
 * Applies topology hints (KEP-2433, KEP-3015). Node hints, then zone hints, are used if every ready endpoint has them
 * and some match. Returns null if there are no hints.
 */
function hintedByNode(
  candidates: readonly Candidate[],
  all: readonly Endpoint[],
  { zones }: RouteContext,
): ByNode | null {
  if (!candidates.some((each) => each.hints !== undefined)) return null;
  const ready = candidates.filter((each) => each.ready);
  const hintedFor = (kind: keyof EndpointHints, wanted: string) => {
    if (!ready.every(({ hints }) => (hints?.[kind]?.length ?? 0) > 0)) return null;
    const found = ready.filter(({ hints }) => hints?.[kind]?.some(({ name }) => name === wanted));
    return found.length === 0 ? null : usable(found);
  };
  return new Map(
    [...zones].map(([node, zone]) => [node, hintedFor("forNodes", node) ?? hintedFor("forZones", zone) ?? all]),
  );
}

/** Returns the ready endpoints, or the serving terminating ones if none is ready (KEP-1669). */
function usable(candidates: readonly Candidate[]): Endpoint[] {
  const ready = candidates.filter((each) => each.ready);
  const chosen = ready.length > 0 ? ready : candidates.filter((each) => each.serving && each.terminating);
  return chosen.map(endpointOf);
}

function endpointOf({ ip, port, node }: Candidate): Endpoint {
  return { ip, port, node };
}
