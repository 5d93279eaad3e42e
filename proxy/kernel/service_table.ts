import * as nft from "../../containers/network/nftables/mod.ts";
import { ipv4ToNumber, parseCidrRange } from "../core/addresses.ts";
import { endpointKey } from "../core/choose.ts";
import { podRangeOf } from "../core/permits.ts";
import type { Endpoint } from "../core/table.ts";
import type { AddressOwners, KernelRoute } from "../core/targets.ts";
import { maxUnusedMaps } from "../limits.ts";
import type { LocalNode, PodRanges } from "../types.ts";

const { destinationAddress, sourceAddress, encodeField } = nft;

/** The clients that a map applies to: all, local pods (keyed by node), or everything except local pods. */
type Clients = "all" | "pods" | "others";

/**
 * Implements Services with nftables (ADR 41). All targets with N endpoints share one map from `address . protocol .
 * port . lot` to `address . port`, and one rule that picks a random `lot` below N. Each endpoint is thus one element,
 * and rules change only when a size first appears or is last used. Unmatched packets go to the machine itself, where a
 * proxy listens or the connection is refused.
 *
 * An instance tracks what it has written, so replace it after an error.
 */
export class ServiceTable {
  readonly #session: nft.Session;
  readonly #ranges: PodRanges;
  readonly #nodes: readonly LocalNode[];
  readonly #name: string;
  /** The elements that were written, by the address of their target. */
  readonly #written = new Map<string, readonly nft.SetElement[]>();
  readonly #maps = new Map<string, MapUse>();
  #layout = nft.emptyLayout;

  constructor(session: nft.Session, ranges: PodRanges, nodes: readonly LocalNode[]) {
    this.#session = session;
    this.#ranges = ranges;
    this.#nodes = nodes;
    this.#name = nft.nftTableNames(nft.parseRange(ranges.clusterCidr)).services;
  }

  /** Reads the table back, and returns whether no rule or set element is missing. */
  isComplete(): boolean {
    const sizeOf = (set: string) =>
      set === "pods" ? podElements(this.#nodes).length : this.#maps.get(set)?.elements ?? 0;
    return nft.isComplete(this.#session, this.#name, this.#layout, sizeOf);
  }

  /** Writes the targets at the `changed` addresses. The first call writes all of them. */
  write(claims: AddressOwners, changed: Iterable<string>): void {
    const isFirst = this.#layout === nft.emptyLayout;
    const mapsBefore = this.#maps.size;
    const difference: Difference = { added: isFirst ? podElements(this.#nodes) : [], replaced: [], gone: [] };
    const udp = new Map<string, Set<string>>();
    for (const address of isFirst ? claims.addresses() : changed) {
      const target = claims.get(address);
      this.#replace(address, target, difference);
      // An endpoint that stops serving may have no element any more, and still have flows.
      if (address.endsWith("/UDP")) udp.set(address, endpointKeysOf(target));
    }
    // Make before break: add a resized target to its new map before removing it from the old one. Otherwise a packet
    // that is between the two rules would miss both.
    const additions = [
      ...nft.elementChanges(this.#name, "delete", difference.replaced),
      ...nft.elementChanges(this.#name, "add", difference.added),
    ];
    const made = isFirst || this.#maps.size > mapsBefore ? this.#updateLayout(additions) : additions;
    nft.commit(this.#session, isFirst ? [...nft.emptyTable(this.#name), ...made] : made);
    const deletions = nft.elementChanges(this.#name, "delete", difference.gone);
    const unused = [...this.#maps].filter(([, { elements }]) => elements === 0);
    const hasTooManyUnused = unused.length > maxUnusedMaps;
    if (hasTooManyUnused) { for (const [name] of unused) this.#maps.delete(name); }
    nft.commit(this.#session, hasTooManyUnused ? this.#updateLayout(deletions) : deletions);
    if (udp.size === 0) return;
    nft.deleteUdpConntrackFlows(
      this.#session,
      (flow) => udp.get(`${flow.dialled}/UDP`)?.has(flow.answeredBy) === false,
    );
  }

  /** Records the element changes for one address. */
  #replace(address: string, target: KernelRoute | undefined, { added, replaced, gone }: Difference): void {
    const old = new Map(this.#written.get(address)?.map((each) => [each.key + each.set, each]));
    const next = target === undefined ? [] : this.#elementsOf(target);
    for (const { set } of old.values()) {
      const use = this.#maps.get(set);
      if (use !== undefined) use.elements--;
    }
    for (const element of next) {
      const same = old.size === 0 ? undefined : old.get(element.key + element.set);
      if (same !== undefined) old.delete(same.key + same.set);
      if (same?.value === element.value) continue;
      if (same !== undefined) replaced.push(same);
      added.push(element);
    }
    for (const element of old.values()) gone.push(element);
    if (next.length === 0) this.#written.delete(address);
    else this.#written.set(address, next);
  }

  /** Builds a target's map elements and adds them to their maps' usage counts. */
  #elementsOf({ ip, protocol, port, endpoints, byNode }: KernelRoute): nft.SetElement[] {
    const destinationKey = encodeField.address(ipv4ToNumber(ip)) + encodeField.protocol(nft.protocolNumbers[protocol]) +
      encodeField.port(port);
    const bucketElements = (clients: Clients, prefix: string, among: readonly Endpoint[]) => {
      const size = among.length;
      const set = `${clients}-${size}`;
      if (size > 0) this.#maps.getOrInsert(set, { clients, size, elements: 0 }).elements += size;
      return among.map((endpoint, lot) => ({
        set,
        key: prefix + destinationKey + encodeField.lot(lot),
        value: encodeField.address(ipv4ToNumber(endpoint.ip)) + encodeField.port(endpoint.port),
      }));
    };
    if (byNode === null) return bucketElements("all", "", endpoints);
    const podClientElements = this.#nodes.flatMap(({ name, podCidr }) =>
      bucketElements("pods", encodeField.address(parseCidrRange(podCidr)?.first ?? 0), byNode.get(name) ?? [])
    );
    return [...podClientElements, ...bucketElements("others", "", endpoints)];
  }

  #updateLayout(elements: readonly nft.NftChange[]): nft.NftChange[] {
    const old = this.#layout;
    this.#layout = layoutOf(this.#maps, this.#ranges);
    return nft.layoutChanges(this.#name, old, this.#layout, elements);
  }
}

interface MapUse {
  readonly clients: Clients;
  readonly size: number;
  elements: number;
}

type Difference = Record<"added" | "replaced" | "gone", nft.SetElement[]>;

/** Returns the endpoints with which an open UDP flow stays: those that serve or, if none does, those that get new flows. */
function endpointKeysOf(target: KernelRoute | undefined): Set<string> {
  const { endpoints = [], serving = [], byNode } = target ?? {};
  return new Set((serving.length > 0 ? serving : [endpoints, ...byNode?.values() ?? []].flat()).map(endpointKey));
}

/** Pairs each possible local pod address with itself: nftables cannot compare two fields, but can look up the pair. */
function podElements(nodes: readonly LocalNode[]): nft.SetElement[] {
  return nodes.map(podRangeOf).flatMap(({ first, last }) =>
    Array.from({ length: last - first + 1 }, (_, i) => ({ set: "pods", key: encodeField.address(first + i).repeat(2) }))
  );
}

/** Runs before the cluster's shared table, whose priority is -100. */
const priority = -110;

function layoutOf(maps: ReadonlyMap<string, MapUse>, ranges: PodRanges): nft.TableLayout {
  const cluster = nft.parseRange(ranges.clusterCidr);
  const links = nft.linkPrefixOf(cluster);
  const fromPod = (is: "in" | "outside") => nft.matchSet([sourceAddress, sourceAddress], is, "pods");
  const sets = new Map<string, nft.SetSchema>([["pods", { key: [sourceAddress, destinationAddress] }]]);
  const picks = [...maps].map(([name, { clients, size }]) => {
    const key = [
      ...clients === "pods" ? [nft.sourceSubnet] : [],
      destinationAddress,
      nft.protocol,
      nft.port,
      nft.randomField(size),
    ];
    sets.set(name, { key, value: [destinationAddress, nft.port] });
    return [...clients === "all" ? [] : fromPod(clients === "pods" ? "in" : "outside"), ...nft.dnatByMap(key, name)];
  });
  const own = nft.ownCidrs(ranges);
  const toCluster = own.map((cidr) => [...nft.address("to", "in", nft.parseRange(cidr)), ...nft.jump("pick")]);
  const toOutside = nft.address("to", "outside", cluster);
  /** Builds one rule per cluster range, matching DNATed connections whose original destination is in that range. */
  const ifOurs = (...rest: nft.Attribute[]) =>
    own.map((
      cidr,
    ) => [
      ...nft.matchDnatted(),
      ...nft.matchRange(nft.originalDestination, "in", parseCidrRange(cidr) ?? emptyRange),
      ...rest,
    ]);
  const chains = new Map<string, nft.Chain>([
    ["pick", { rules: picks }],
    ["prerouting", {
      at: { hook: "prerouting", type: "nat", priority },
      rules: [...toCluster, [...toOutside, ...nft.matchLinkPrefix("from", links), ...nft.jump("pick")]],
    }],
    ["output", { at: { hook: "output", type: "nat", priority }, rules: toCluster }],
    // The shared table blocks outside clients from pods. This chain blocks them from endpoints that are not pods.
    ["forward", {
      at: { hook: "forward", type: "filter", priority: 0 },
      rules: ifOurs(
        ...nft.matchNewConnection(),
        ...own.flatMap((cidr) => nft.address("from", "outside", nft.parseRange(cidr))),
        ...toOutside,
        ...nft.drop(),
      ),
    }],
    // Preserve the client's address, and masquerade only where replies would otherwise bypass this machine.
    ["postrouting", {
      at: { hook: "postrouting", type: "nat", priority: 90 },
      rules: [
        [...nft.matchSet([sourceAddress, destinationAddress], "in", "pods"), ...nft.masquerade()],
        [...nft.matchLinkPrefix("to", "lo\0"), ...nft.accept()],
        ...[ranges.serviceCidr, ranges.balancerCidr].map(nft.parseRange)
          .flatMap((served) => ifOurs(...nft.address("from", "in", served), ...nft.masquerade())),
        [...nft.matchLinkPrefix("to", links), ...nft.accept()],
        ...ifOurs(...fromPod("outside"), ...nft.masquerade()),
      ],
    }],
  ]);
  return { sets, chains };
}

const emptyRange = { first: 0, last: 0 };
