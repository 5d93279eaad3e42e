import { type Launcher, LaunchError, type NetworkCall } from "../launch/types.ts";
import { ipv4Bytes, type Ipv4Cidr, overlaps, parseRange } from "./addresses.ts";
import { adoptEarlierForwarding, enableForwarding, type ForwardingLinks, restoreForwarding } from "./forwarding.ts";
import { hasDefaultRoute, type ProcFiles, readGatewayRoutes, readLinkNames } from "./host.ts";
import {
  deleteLinkMessage,
  deleteRouteMessage,
  linkUpMessage,
  loopbackIndex,
  type Route,
  routeMessage,
} from "./links.ts";
import { linkIndexFromName, linkNamePrefix, networkName, tunnelLink, tunnelPort } from "./own_links.ts";
import {
  accept,
  address,
  deleteTableMessage,
  dnatRule,
  drop,
  masquerade,
  matchEstablished,
  matchLinkPrefix,
  matchNewConnection,
  matchOtherInputLinks,
  matchOtherOutputLinks,
  matchUdpPort,
  matchWildcardSocket,
  rejectRules,
  replaceTableMessage,
  type Rule,
  xorPortRules,
} from "./rules.ts";

export interface ClusterNetworkConfig {
  /** The /16 for pods, nodes and Services, such as `10.64.0.0/16`. */
  readonly clusterCidr: string;
  /** The Service range. It lies either inside `clusterCidr`, as `10.64.240.0/20` does, or wholly outside it. */
  readonly serviceCidr: string;
  /** The range of load balancer addresses, inside `clusterCidr`. Like the Service range, it is local to the host. */
  readonly balancerCidr?: string;
  /** An address inside `clusterCidr` at which pods reach the host. With a relay, their TCP connections go there. */
  readonly hostAddress?: string;
  /** The range in which the proxies serve the control plane's ports, inside `clusterCidr` and local to the host too. */
  readonly controlPlaneCidr?: string;
  /** Whether another network provider, such as a CNI plug-in, addresses and connects pods and filters their traffic. */
  readonly podsElsewhere?: boolean;
  /** The relay that takes pods' outgoing TCP connections while there is no default route. */
  readonly relay?: { readonly address: string; readonly port: number };
  /** Returns the current addresses and pod CIDRs of the other hosts. It is absent in a single-host cluster. */
  readonly peers?: () => Promise<readonly string[]>;
  /** Returns the /16 of each other cluster on this host whose pods and this cluster's may connect to one another. */
  readonly linkedClusters?: () => Promise<readonly string[]>;
}

export interface NetworkDeps {
  readonly launcher: Pick<Launcher, "changeNetwork">;
  readonly disk: ProcFiles;
}

export interface NetworkCapabilities {
  /** One sentence for each feature that will not work. */
  readonly lacking: readonly string[];
  /**
   * Maps a Service port to the port on which the proxy listens, and to which nftables redirects. They differ so that a
   * Service does not conflict with a host program that is bound to the same port on the wildcard address.
   */
  readonly listenPort: (port: number) => number;
}

/** The state that a cluster's nodes on one host share. Methods are idempotent, and safe across processes. */
export interface ClusterNetwork {
  /**
   * Adds `unreachable` routes for the cluster's ranges, so that their packets never leave the host, even when a pod or
   * bridge is gone. They are added before anything dials such an address, and are removed last.
   */
  addUnreachableRoutes(): Promise<void>;
  setUp(): Promise<NetworkCapabilities>;
  /** Removes everything except the unreachable routes, including the leftover links of pods. */
  tearDown(): Promise<void>;
  removeUnreachableRoutes(): Promise<void>;
}

const netlinkNetfilter = 12;
const loopbackName = "lo\0";

export function createClusterNetwork(config: ClusterNetworkConfig, { launcher, disk }: NetworkDeps): ClusterNetwork {
  const range = parseRange(config.clusterCidr);
  const served = [config.serviceCidr, config.balancerCidr, config.controlPlaneCidr].filter((cidr) =>
    cidr !== undefined
  );
  const services = served.map(parseRange);
  const localCidrs = [...served, ...config.hostAddress === undefined ? [] : [`${config.hostAddress}/32`]];
  const tables = nftTableNames(range);
  const table = tables.shared;
  const cidrs = ownCidrs(config);
  const unreachable = (cidr: string): Route => ({ kind: "unreachable", to: parseRange(cidr) });
  const unreachableRoutes = cidrs.map((cidr) =>
    routeCall(`add an unreachable route for ${cidr}`, routeMessage(unreachable(cidr)))
  );
  const local = (cidr: string): Route => ({ kind: "local", to: parseRange(cidr) });
  return {
    addUnreachableRoutes: () =>
      launcher.changeNetwork([
        routeCall("set lo up", linkUpMessage(loopbackIndex)), // Loopback starts down in a new network namespace.
        ...unreachableRoutes,
      ]),
    async setUp() {
      await launcher.changeNetwork([
        ...unreachableRoutes,
        ...localCidrs.map((cidr) => routeCall(`add a local route for ${cidr}`, routeMessage(local(cidr)))),
      ]);
      const lacking: string[] = [];
      const forwarding = await enableForwarding(disk).catch(() => {
        lacking.push("Pods cannot reach other networks: /proc/sys/net/ipv4 cannot be written to here");
        return null;
      });
      const made = await makeTable(forwarding);
      return { ...made, lacking: [...lacking, ...made.lacking] };
    },
    async tearDown() {
      // If the sysctls are read-only, forwarding was never enabled.
      await adoptEarlierForwarding(disk).catch(() => {});
      const bridges = (await readLinkNames(disk)).filter((name) => name.startsWith(linkPrefixOf(range)));
      const workers = bridges.map((name) => Number(name.slice(linkPrefixOf(range).length))).filter(Number.isInteger);
      const names = [...Object.values(tables), ...workers.map((worker) => nodeTableName(range, worker))];
      await launcher.changeNetwork([
        ...await linkDeleteCalls(linkPrefixOf(range), { disk }),
        idempotentDeleteCall("remove the VXLAN device", deleteLinkMessage(tunnelLink(range.address).index)),
        ...localCidrs.map((cidr) =>
          idempotentDeleteCall(`remove the local route for ${cidr}`, deleteRouteMessage(local(cidr)))
        ),
        ...(await readGatewayRoutes(disk)).filter(({ to }) => overlaps(to, range))
          .map((route) => idempotentDeleteCall("remove a route to another host's pods", deleteRouteMessage(route))),
      ]);
      try {
        await launcher.changeNetwork([
          nftablesCall(`remove table ${table}`, deleteTableMessage(...names)),
        ]);
      } catch (error) {
        if (!(error instanceof LaunchError)) throw error; // A kernel without nftables has no table.
      }
      await restoreForwarding(disk).catch(() => {});
    },
    removeUnreachableRoutes: () =>
      launcher.changeNetwork(
        cidrs.map((cidr) =>
          idempotentDeleteCall(`remove the unreachable route for ${cidr}`, deleteRouteMessage(unreachable(cidr)))
        ),
      ),
  };

  /** If the kernel lacks a feature, this retries with fewer rules, dropping the least important first. */
  async function makeTable(forwarding: ForwardingLinks | null): Promise<NetworkCapabilities> {
    const linked = (await config.linkedClusters?.() ?? []).map(parseRange);
    const outbound = [
      ...linked.flatMap((other) => linkedClusterRules(range, other)),
      ...outboundRules(range),
      ...services.flatMap(servicePortRules),
      ...hostRelayRules(config),
      // The default route disappears when pasta exits, and the relay then takes over.
      ...config.relay === undefined || await hasDefaultRoute(disk) ? [] : [relayRule(range, config.relay)],
    ];
    const peers = (await config.peers?.() ?? []).map(parseRange);
    const inbound = config.podsElsewhere === true ? [] : [
      ...tunnelRules(range, peers),
      ...peerRules(range, peers),
      ...inboundRules(range, cidrs.map(parseRange)),
      ...forwarding === null ? [] : transitRules(cidrs.map(parseRange), forwarding),
    ];
    const attempts = [
      { rules: [...outbound, ...inbound, ...services.flatMap(serviceRules)], lacking: [] },
      { rules: [...outbound, ...inbound], lacking: [] },
      {
        rules: outbound,
        lacking: ["Machines that route to this one can reach pods: the kernel cannot track connections"],
      },
    ];
    let reason = "";
    for (const { rules, lacking } of attempts) {
      try {
        await launcher.changeNetwork([nftablesCall(`make table ${table}`, replaceTableMessage(table, rules))]);
        return { lacking, listenPort: (port) => port ^ servicePortBit };
      } catch (error) {
        if (!(error instanceof LaunchError)) throw error;
        reason = error.message;
      }
    }
    const warning = `Pods cannot reach other networks: the kernel has no nftables with address translation (${reason})`;
    return { lacking: [warning], listenPort: (port) => port };
  }
}

/** Returns the cluster's ranges: its /16, and the Service range if that lies outside it. */
export function ownCidrs(
  { clusterCidr, serviceCidr }: Pick<ClusterNetworkConfig, "clusterCidr" | "serviceCidr">,
): string[] {
  return overlaps(parseRange(clusterCidr), parseRange(serviceCidr)) ? [clusterCidr] : [clusterCidr, serviceCidr];
}

/** Masquerades traffic that leaves the cluster. Traffic between pods keeps its source address. */
function outboundRules(range: Ipv4Cidr): Rule[] {
  const expressions = [...address("from", "in", range), ...address("to", "outside", range), ...masquerade()];
  return [{ hook: "postrouting", expressions }];
}

function relayRule(range: Ipv4Cidr, relay: NonNullable<ClusterNetworkConfig["relay"]>): Rule {
  const leaving = [...address("from", "in", range), ...address("to", "outside", range)];
  return dnatRule("prerouting", leaving, ipv4Bytes(relay.address), relay.port);
}

/** Sends a rootless cluster's connections to the host through the relay, as pasta and slirp4netns cannot route them. */
function hostRelayRules({ hostAddress, relay }: ClusterNetworkConfig): Rule[] {
  if (hostAddress === undefined || relay === undefined) return [];
  const toHost = address("to", "in", parseRange(`${hostAddress}/32`));
  return (["prerouting", "output"] as const).map((hook) =>
    dnatRule(hook, toHost, ipv4Bytes(relay.address), relay.port)
  );
}

/** Names the cluster's nftables tables: two that are written here, and two that the proxies write and leave behind. */
export function nftTableNames({ address }: Ipv4Cidr): Record<"shared" | "faults" | "services" | "policies", string> {
  const shared = `sauropod-${networkName(address)}`;
  return { shared, faults: `${shared}-faults`, services: `${shared}-services`, policies: `${shared}-policies` };
}

export function nodeTableName(range: Ipv4Cidr, worker: number): string {
  return `${nftTableNames(range).shared}-node-${worker}`;
}

export function linkPrefixOf({ address }: Ipv4Cidr): string {
  return `${linkNamePrefix}${networkName(address)}-`;
}

/** The bit that is flipped in Service ports, so 80 is served at 32848. Few host programs listen that high. */
const servicePortBit = 0x8000;

function servicePortRules(services: Ipv4Cidr): Rule[] {
  const toServiceRange = address("to", "in", services);
  return [
    ...xorPortRules("prerouting", toServiceRange, servicePortBit),
    ...xorPortRules("output", toServiceRange, servicePortBit),
  ];
}

/**
 * Only the cluster's other hosts may send to the VXLAN port, since the packets inside may claim any source. Pods must not
 * send there either: they would arrive with their host's address, and so get past NetworkPolicies.
 */
function tunnelRules(range: Ipv4Cidr, peers: readonly Ipv4Cidr[]): Rule[] {
  const hosts = peers.filter(({ bits }) => bits === 32);
  if (hosts.length === 0) return [];
  const toTunnel = matchUdpPort(tunnelPort(range.address));
  return [
    ...hosts.flatMap((host): Rule[] => [
      { hook: "input", expressions: [...toTunnel, ...address("from", "in", host), ...accept()] },
      { hook: "forward", expressions: [...toTunnel, ...address("to", "in", host), ...drop()] },
    ]),
    { hook: "input", expressions: [...toTunnel, ...drop()] },
  ];
}

/** Accepts traffic from the cluster's other hosts and their pods. These rules precede those that reject outsiders. */
function peerRules(range: Ipv4Cidr, peers: readonly Ipv4Cidr[]): Rule[] {
  return (["forward", "input"] as const).flatMap((hook) =>
    peers.map((peer) => {
      return { hook, expressions: [...address("from", "in", peer), ...address("to", "in", range), ...accept()] };
    })
  );
}

/**
 * Pods of the other cluster may connect to this one's pods, with their own addresses, but not to its nodes. The name of
 * the link proves where a packet comes from. These rules precede all others.
 */
function linkedClusterRules(range: Ipv4Cidr, other: Ipv4Cidr): Rule[] {
  const outgoing = [...address("from", "in", range), ...address("to", "in", other), ...accept()];
  const arriving = [...matchLinkPrefix("from", linkPrefixOf(other)), ...address("to", "in", range)];
  const incoming = [...arriving, ...address("from", "in", other)];
  return [
    // Exempt this traffic from the egress relay and from masquerading.
    { hook: "prerouting", expressions: outgoing },
    { hook: "postrouting", expressions: outgoing },
    { hook: "forward", expressions: [...incoming, ...accept()] },
    // A forged source address could be one that this cluster's NetworkPolicies allow.
    { hook: "forward", expressions: [...arriving, ...drop()] },
    // Responses to the proxies and to hostNetwork pods.
    { hook: "input", expressions: [...incoming, ...matchEstablished(), ...accept()] },
  ];
}

/** Rejects connections from other hosts and clusters to pods, nodes and Services. */
function inboundRules(range: Ipv4Cidr, own: readonly Ipv4Cidr[]): Rule[] {
  const toPods = [...address("to", "in", range), ...address("from", "outside", range), ...matchNewConnection()];
  const fromExternalLinks = [...matchOtherInputLinks(linkPrefixOf(range)), ...matchOtherInputLinks(loopbackName)];
  return [
    ...rejectRules("forward", toPods),
    ...own.flatMap((each) => rejectRules("input", [...address("to", "in", each), ...fromExternalLinks])),
  ];
}

/** Drops the connections that do not come from a pod, and that the host would not forward without a cluster. */
function transitRules(own: readonly Ipv4Cidr[], { byHost, byCluster }: ForwardingLinks): Rule[] {
  const named = (side: "from" | "to", links: readonly string[]) =>
    links.map((link) => matchLinkPrefix(side, `${link}\0`));
  const withOwnPrefix = [...byHost, ...byCluster].filter((link) => link.startsWith(linkNamePrefix));
  const fromOthers = [matchOtherInputLinks(linkNamePrefix), ...named("from", withOwnPrefix)];
  // Packets for another cluster's pods are left to that cluster's table, which knows its other hosts.
  const toOthers = [matchOtherOutputLinks(linkNamePrefix), ...named("to", withOwnPrefix)];
  const dropNew = (sources: Rule["expressions"][], destinations: Rule["expressions"][]) =>
    sources.flatMap((from) => destinations.map((to) => [...from, ...matchNewConnection(), ...to, ...drop()]));
  // A link that appears before the next reconciliation inherits `default`, so the rules name the links that differ.
  const transit = byHost.includes("default")
    ? dropNew(named("from", byCluster), toOthers)
    : [...named("from", byHost).map((from) => [...from, ...accept()]), ...dropNew(fromOthers, toOthers)];
  return [...dropNew(fromOthers, own.map((each) => address("to", "in", each))), ...transit]
    .map((expressions) => ({ hook: "forward", expressions }));
}

/**
 * Rejects new connections to a Service address that a host program bound to the wildcard address would accept. Such a
 * program can still receive replies from a UDP Service.
 */
function serviceRules(services: Ipv4Cidr): Rule[] {
  return rejectRules("input", [...address("to", "in", services), ...matchNewConnection(), ...matchWildcardSocket()]);
}

export async function linkDeleteCalls(prefix: string, { disk }: Pick<NetworkDeps, "disk">): Promise<NetworkCall[]> {
  return (await readLinkNames(disk)).filter((name) => name.startsWith(prefix)).flatMap((name) => {
    const index = linkIndexFromName(name);
    return index === null ? [] : [idempotentDeleteCall(`remove ${name}`, deleteLinkMessage(index))];
  });
}

/** Returns a delete call that succeeds if the object is already gone. */
export function idempotentDeleteCall(label: string, message: Uint8Array): NetworkCall {
  return { ...routeCall(label, message), unless: ["ENODEV", "ESRCH", "ENOENT"] };
}

export function routeCall(label: string, message: Uint8Array, side: NetworkCall["side"] = "host"): NetworkCall {
  return { side, label, kind: "netlink", family: 0, message };
}

export function nftablesCall(label: string, message: Uint8Array): NetworkCall {
  return { side: "host", label, kind: "netlink", family: netlinkNetfilter, message };
}
