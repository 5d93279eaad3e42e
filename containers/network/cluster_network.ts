import { type Launcher, LaunchError, type NetworkCall } from "../launch/types.ts";
import { ipv4Bytes, overlaps, parseRange, type Range } from "./addresses.ts";
import {
  deleteLinkMessage,
  deleteRouteMessage,
  linkUpMessage,
  loopbackIndex,
  type Route,
  routeMessage,
} from "./links.ts";
import {
  allowForwarding,
  endForwarding,
  hasDefaultRoute,
  type ProcFiles,
  readGatewayRoutes,
  readLinkNames,
} from "./host.ts";
import { linkPrefix, networkName, ownLinkIndex } from "./own_links.ts";
import {
  accept,
  address,
  beginsConnection,
  deleteTableMessage,
  drop,
  flipPort,
  forAnyAddressSocket,
  fromOtherLinks,
  masquerade,
  redirect,
  refusals,
  replaceTableMessage,
  type Rule,
} from "./rules.ts";

export interface ClusterNetworkConfig {
  /** A /16, of pods, nodes and Services: `10.64.0.0/16`. */
  readonly clusterCidr: string;
  /** Inside it, `10.64.240.0/20`, or apart from it. */
  readonly serviceCidr: string;
  /** Inside the /16: addresses of load balancers, for which the machine answers as for those of Services. */
  readonly balancerCidr?: string;
  /** Pods have addresses of another range and links of somebody else's making, who says what may reach them. */
  readonly podsElsewhere?: boolean;
  /** Who takes what pods begin with other networks by TCP, while there is no default route. */
  readonly relay?: { readonly address: string; readonly port: number };
  /** Addresses of the cluster's other machines and ranges of their pods, as of now; absent: it has this machine alone. */
  readonly peers?: () => Promise<readonly string[]>;
}

export interface NetworkDeps {
  readonly launcher: Pick<Launcher, "changeNetwork">;
  readonly disk: ProcFiles;
}

/** How the network came out on this machine. */
export interface NetworkFacts {
  /** What will not work, in sentences. */
  readonly lacking: readonly string[];
  /**
   * Where a Service's port is to be listened on at its address. It is another one, to which the kernel leads: a program
   * that has the port at every address of the machine, as web servers do, and a Service would not let each other listen.
   */
  readonly listenPort: (port: number) => number;
}

/**
 * What all workers of a cluster share on their machine. Whoever needs it makes it: every call may be repeated, by several
 * processes at once.
 */
export interface ClusterNetwork {
  /**
   * From here on no packet for the cluster's range leaves the machine, also when the pod or the bridge that it is for has
   * gone. Comes before anything that dials such an address, and goes last.
   */
  addUnreachableRoutes(): Promise<void>;
  setUp(): Promise<NetworkFacts>;
  /** Takes everything but the fence away, also what is left of pods. */
  tearDown(): Promise<void>;
  removeUnreachableRoutes(): Promise<void>;
}

const netfilter = 12;
const loopbackName = "lo\0";

export function createClusterNetwork(config: ClusterNetworkConfig, { launcher, disk }: NetworkDeps): ClusterNetwork {
  const range = parseRange(config.clusterCidr);
  const served = [config.serviceCidr, ...config.balancerCidr === undefined ? [] : [config.balancerCidr]];
  const services = served.map(parseRange);
  const tables = tablesOf(range);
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
        routeCall("set lo up", linkUpMessage(loopbackIndex)), // a network namespace begins without it
        ...unreachableRoutes,
      ]),
    async setUp() {
      await launcher.changeNetwork([
        ...unreachableRoutes,
        ...served.map((cidr) => routeCall(`add a local route for ${cidr}`, routeMessage(local(cidr)))),
      ]);
      const isRouter = await allowForwarding(disk).then((found) => found.isRouter, () => null);
      const lacking = isRouter === null
        ? ["Pods cannot reach other networks: /proc/sys/net/ipv4 cannot be written to here"]
        : [];
      const made = await makeTable(isRouter ?? true);
      return { ...made, lacking: [...lacking, ...made.lacking] };
    },
    async tearDown() {
      const bridges = (await readLinkNames(disk)).filter((name) => name.startsWith(linksOf(range)));
      const workers = bridges.map((name) => Number(name.slice(linksOf(range).length))).filter(Number.isInteger);
      const names = [...Object.values(tables), ...workers.map((worker) => nodeTableOf(range, worker))];
      await launcher.changeNetwork([
        ...await linkRemovals(linksOf(range), { disk }),
        ...served.map((cidr) => removal(`remove the local route for ${cidr}`, deleteRouteMessage(local(cidr)))),
        ...(await readGatewayRoutes(disk)).filter(({ to }) => overlaps(to, range))
          .map((route) => removal("remove a route to another host's pods", deleteRouteMessage(route))),
      ]);
      try {
        await launcher.changeNetwork([
          tableCall(`remove table ${table}`, deleteTableMessage(...names)),
        ]);
      } catch (error) {
        if (!(error instanceof LaunchError)) throw error; // A kernel without nftables has no table.
      }
      const others = (await readLinkNames(disk)).some((name) => name.startsWith(linkPrefix));
      if (!others) await endForwarding(disk).catch(() => {}); // where it cannot be written to it was never set
    },
    removeUnreachableRoutes: () =>
      launcher.changeNetwork(
        cidrs.map((cidr) => removal(`remove the unreachable route for ${cidr}`, deleteRouteMessage(unreachable(cidr)))),
      ),
  };

  /** Rules that a kernel lacks a part for are left out, the least needed first. */
  async function makeTable(isRouter: boolean): Promise<NetworkFacts> {
    const outbound = [
      ...outboundRules(range),
      ...services.flatMap(servicePortRules),
      // pasta's route goes with it, so the relay takes over when it fails.
      ...config.relay === undefined || await hasDefaultRoute(disk) ? [] : [relayRule(range, config.relay)],
    ];
    const peers = (await config.peers?.() ?? []).map(parseRange);
    const inbound = config.podsElsewhere === true
      ? []
      : [...peerRules(range, peers), ...inboundRules(range, cidrs.map(parseRange), { isRouter })];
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
        await launcher.changeNetwork([tableCall(`make table ${table}`, replaceTableMessage(table, rules))]);
        return { lacking, listenPort: (port) => port ^ servicePortBit };
      } catch (error) {
        if (!(error instanceof LaunchError)) throw error;
        reason = error.message;
      }
    }
    const sentence =
      `Pods cannot reach other networks: the kernel has no nftables with address translation (${reason})`;
    return { lacking: [sentence], listenPort: (port) => port };
  }
}

/** All addresses of a cluster: its /16, and the range of Services where that lies outside of it. */
export function ownCidrs(
  { clusterCidr, serviceCidr }: Pick<ClusterNetworkConfig, "clusterCidr" | "serviceCidr">,
): string[] {
  return overlaps(parseRange(clusterCidr), parseRange(serviceCidr)) ? [clusterCidr] : [clusterCidr, serviceCidr];
}

/** Pods speak to the outside with the machine's address, among themselves with their own. */
function outboundRules(range: Range): Rule[] {
  const expressions = [...address("from", "in", range), ...address("to", "outside", range), ...masquerade()];
  return [{ hook: "postrouting", expressions }];
}

function relayRule(range: Range, relay: NonNullable<ClusterNetworkConfig["relay"]>): Rule {
  const leaving = [...address("from", "in", range), ...address("to", "outside", range)];
  return redirect("prerouting", leaving, ipv4Bytes(relay.address), relay.port);
}

/** The cluster's tables: the one made here, and two that proxies write and that outlive them. */
export function tablesOf({ address }: Range): Record<"shared" | "services" | "policies", string> {
  const shared = `sauropod-${networkName(address)}`;
  return { shared, services: `${shared}-services`, policies: `${shared}-policies` };
}

/** Of a worker that has a network namespace of its own. */
export function nodeTableOf(range: Range, worker: number): string {
  return `${tablesOf(range).shared}-node-${worker}`;
}

/** What the names of all the cluster's links begin with. */
export function linksOf({ address }: Range): string {
  return `${linkPrefix}${networkName(address)}-`;
}

/** 80 is served at 32848: few programs listen up there at every address. */
const servicePortBit = 0x8000;

function servicePortRules(services: Range): Rule[] {
  const toService = address("to", "in", services);
  return [...flipPort("prerouting", toService, servicePortBit), ...flipPort("output", toService, servicePortBit)];
}

/** The cluster's own machines, and the pods there, come first: what is below is for strangers. */
function peerRules(range: Range, peers: readonly Range[]): Rule[] {
  return (["forward", "input"] as const).flatMap((hook) =>
    peers.map((peer) => {
      return { hook, expressions: [...address("from", "in", peer), ...address("to", "in", range), ...accept()] };
    })
  );
}

/**
 * Other machines, and other clusters, begin no connection with pods, nodes or Services, though this one would answer for
 * them. And where nobody had asked for a router, this is none for anyone but pods,
 * though its links pass packets on.
 */
function inboundRules(range: Range, own: readonly Range[], { isRouter }: { readonly isRouter: boolean }): Rule[] {
  const toPods = [...address("to", "in", range), ...address("from", "outside", range), ...beginsConnection()];
  const fromElsewhere = [...fromOtherLinks(linksOf(range)), ...fromOtherLinks(loopbackName)];
  const forStrangers = [...fromOtherLinks(linkPrefix), ...beginsConnection()];
  return [
    ...refusals("forward", toPods),
    ...own.flatMap((each) => refusals("input", [...address("to", "in", each), ...fromElsewhere])),
    ...(isRouter ? [] : [{ hook: "forward", expressions: [...forStrangers, ...drop()] } as const]),
  ];
}

/** A program that listens at every address of the machine does not answer at a Service's. It may ask one by UDP, though. */
function serviceRules(services: Range): Rule[] {
  return refusals("input", [...address("to", "in", services), ...beginsConnection(), ...forAnyAddressSocket()]);
}

/** For all links whose names begin so. */
export async function linkRemovals(prefix: string, { disk }: Pick<NetworkDeps, "disk">): Promise<NetworkCall[]> {
  return (await readLinkNames(disk)).filter((name) => name.startsWith(prefix)).flatMap((name) => {
    const index = ownLinkIndex(name);
    return index === null ? [] : [removal(`remove ${name}`, deleteLinkMessage(index))];
  });
}

/** One that finds nothing has nothing left to do. */
export function removal(label: string, message: Uint8Array): NetworkCall {
  return { ...routeCall(label, message), unless: ["ENODEV", "ESRCH", "ENOENT"] };
}

export function routeCall(label: string, message: Uint8Array, side: NetworkCall["side"] = "host"): NetworkCall {
  return { side, label, kind: "netlink", family: 0, message };
}

export function tableCall(label: string, message: Uint8Array): NetworkCall {
  return { side: "host", label, kind: "netlink", family: netfilter, message };
}
