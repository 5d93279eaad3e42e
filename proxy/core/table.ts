import type { EndpointHints, EndpointSlice, Service } from "../../api/gen/types.ts";
import type { Protocol } from "../types.ts";
import { isHostAddress, isPort } from "./addresses.ts";

/** Where a connection may go. */
export interface Endpoint {
  readonly ip: string;
  readonly port: number;
  /** "" when it is not known. */
  readonly node: string;
}

/** One port of one service: what is listened on, and where that leads. Immutable. */
export interface Route {
  /** `namespace/name:port`, for logs. */
  readonly name: string;
  readonly protocol: Protocol;
  /** "" when it has none. */
  readonly clusterIP: string;
  /** Addresses of the machine itself at which the port is served too: `externalIPs`, and what a load balancer gave. */
  readonly externalIPs: readonly string[];
  readonly port: number;
  /** 0 when it has none. */
  readonly nodePort: number;
  /** Sorted by ip, then port. Ready ones; when none is ready, those that serve while they terminate. */
  readonly endpoints: readonly Endpoint[];
  /**
   * The endpoints that serve each node's pods, under `internalTrafficPolicy` or hints; null means all. Any proxy may
   * get any node's clients.
   */
  readonly internalByNode: ByNode | null;
  /** The endpoints that serve each node's node port, under `externalTrafficPolicy` or hints; null means all. */
  readonly externalByNode: ByNode | null;
  /** 0: no affinity. */
  readonly affinityMs: number;
}

/** Has every node of {@linkcode RouteContext.zones}. */
type ByNode = ReadonlyMap<string, readonly Endpoint[]>;

/** The facts about nodes that routes depend on. */
export interface RouteContext {
  /** The nodes of this machine, each with its zone or "". */
  readonly zones: ReadonlyMap<string, string>;
  /** Such endpoints of a node are left out: their addresses may be somebody else's on a real network. */
  readonly isSimulated: (address: string) => boolean;
  /** The cluster gives this address to Services: none takes it by `externalIPs`. */
  readonly isGivenOut: (address: string) => boolean;
}

/** Routes by `clusterIP:port/protocol`, in that order. Never changed: a new one takes its place. */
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

export function tableOf(routes: readonly Route[]): RouteTable {
  const keyed = routes.map((route) =>
    [routeKey(route.clusterIP || route.name, route.port, route.protocol), route] as const
  );
  // Maps keep the order of insertion: sorted, so that it does not depend on who came first.
  return new Map(keyed.sort(([a], [b]) => a < b ? -1 : a > b ? 1 : 0));
}

function isProxied(service: Readonly<Service>): boolean {
  const { spec, metadata } = service;
  const labels = metadata?.labels ?? {};
  return spec?.type !== "ExternalName" && isHostAddress(spec?.clusterIP) && labels[proxyNameLabel] === undefined &&
    labels[headlessLabel] === undefined;
}

/**
 * Earlier releases stored objects that the API now refuses. Their invalid addresses and ports are left out, so that they
 * cannot collide with those of others.
 * @param slices its own
 */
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
  // A balancer of `ipMode: Proxy` wants to see the connections itself.
  const balancers = ingress.flatMap(({ ip, ipMode }) => ipMode === "Proxy" ? [] : ip ?? []);
  const given = [...spec.externalIPs?.filter((ip) => !context.isGivenOut(ip)) ?? [], ...balancers];
  const externalIPs = [...new Set(given.filter(isHostAddress))];
  return (spec.ports ?? []).filter(({ port }) => isPort(port)).map((port) => {
    const protocol = protocolOf(port.protocol);
    const candidates = candidatesOf(slices, port.name ?? "", protocol, spec.publishNotReadyAddresses ?? false)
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
      internalByNode: spec.internalTrafficPolicy === "Local" ? localByNode(candidates, context) : hinted,
      externalByNode: spec.externalTrafficPolicy === "Local" ? localByNode(candidates, context) : hinted,
      affinityMs: affinity * 1000,
    };
  });
}

function candidatesOf(
  slices: readonly Readonly<EndpointSlice>[],
  portName: string,
  protocol: string,
  publishNotReady: boolean,
): Candidate[] {
  const found = new Map<string, Candidate>();
  for (const slice of slices) {
    const port = slice.ports?.find((each) => (each.name ?? "") === portName && (each.protocol ?? "TCP") === protocol)
      ?.port;
    if (!isPort(port) || slice.addressType !== "IPv4") continue;
    for (const endpoint of slice.endpoints ?? []) {
      const { ready, serving, terminating } = endpoint.conditions ?? {};
      // All addresses of an endpoint are one backend: the first stands for it.
      const ip = endpoint.addresses?.[0];
      if (!isHostAddress(ip)) continue;
      const candidate = {
        ip,
        port,
        node: endpoint.nodeName ?? "",
        ready: publishNotReady || (ready ?? true),
        serving: serving ?? ready ?? true,
        terminating: terminating ?? false,
        hints: endpoint.hints,
      };
      // An endpoint that moves between slices is in two of them for a moment: the readier statement counts.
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
 * KEP-2433 and KEP-3015: hints of a kind count when every ready endpoint has them, and some are for this node, or else for
 * its zone. Null: none count.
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

/** KEP-1669: without a ready endpoint, those that still serve while they terminate. */
function usable(candidates: readonly Candidate[]): Endpoint[] {
  const ready = candidates.filter((each) => each.ready);
  const chosen = ready.length > 0 ? ready : candidates.filter((each) => each.serving && each.terminating);
  return chosen.map(({ ip, port, node }) => ({ ip, port, node }));
}
