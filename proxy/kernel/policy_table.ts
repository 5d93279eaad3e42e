import * as nft from "../../containers/network/nftables/mod.ts";
import { ipv4ToNumber } from "../core/addresses.ts";
import { podRangeOf } from "../core/permits.ts";
import { type Direction, directions, type Policies, type Policy, type Ports } from "../core/policies.ts";
import type { Machine, PodRanges } from "../types.ts";

const { accept, constantField, matchSet, destinationAddress, sourceAddress, encodeField } = nft;

/** Sets by name, with the keys of their elements. */
type Sets = Map<string, nft.SetSchema & { readonly keys: ReadonlySet<string> }>;

/**
 * Enforces NetworkPolicies with nftables (ADR 40). Policy changes rewrite rules, while pod changes update only set
 * elements. Without policies there is no table. An instance tracks what it has written, so replace it after an error.
 */
export class PolicyTable {
  readonly #session: nft.Session;
  readonly #ranges: PodRanges;
  readonly #machine: Machine;
  readonly #name: string;
  #written: { readonly rules: string; readonly layout: nft.TableLayout; readonly sets: Sets } | null = null;

  constructor(session: nft.Session, ranges: PodRanges, machine: Machine) {
    this.#session = session;
    this.#ranges = ranges;
    this.#machine = machine;
    this.#name = nft.nftTableNames(nft.parseRange(ranges.clusterCidr)).policies;
  }

  /** Reads the table back, and returns whether no rule or set element is missing. */
  isComplete(): boolean {
    if (this.#written === null) return true;
    const { layout, sets } = this.#written;
    return nft.isComplete(this.#session, this.#name, layout, (set) => sets.get(set)?.keys.size ?? 0);
  }

  write(policies: Policies | null): void {
    const table = this.#name;
    const old = this.#written;
    if (policies === null) {
      this.#written = null;
      return nft.commit(this.#session, nft.dropTable(table));
    }
    const sets = setsOf(policies, this.#machine);
    const elements = [
      ...nft.elementChanges(table, "add", onlyIn(sets, old?.sets)),
      ...nft.elementChanges(table, "delete", onlyIn(old?.sets, sets)),
    ];
    const rules = JSON.stringify(policies.rules);
    if (old?.rules === rules) {
      this.#written = { ...old, sets };
      return nft.commit(this.#session, elements);
    }
    const layout = { sets, chains: chainsOf(policies, this.#ranges, this.#machine) };
    this.#written = { rules, layout, sets };
    const changes = nft.layoutChanges(table, old?.layout ?? nft.emptyLayout, layout, elements);
    nft.commit(this.#session, old === null ? [...nft.emptyTable(table), ...changes] : changes);
  }
}

function onlyIn(these: Sets = new Map(), those: Sets = new Map()): nft.SetElement[] {
  return [...these].flatMap(([set, { keys }]) =>
    Array.from(keys.difference(those.get(set)?.keys ?? new Set()), (key) => ({ set, key }))
  );
}

function setsOf({ rules, groups, namedPorts, known }: Policies, { others }: Machine): Sets {
  const keyOf = (ip: string) => encodeField.address(ipv4ToNumber(ip));
  const addresses = (ips: Iterable<string>) => ({ key: [sourceAddress], keys: new Set(Array.from(ips, keyOf)) });
  // Put all groups in one set, keyed by index, because the kernel looks up sets by a linear search of their names.
  const numbered = (all: readonly Iterable<string>[]) => ({
    key: [constantField(0), sourceAddress],
    keys: new Set(all.flatMap((ips, i) => Array.from(ips, (ip) => encodeField.lot(i) + keyOf(ip)))),
  });
  const sets: Sets = new Map([
    ["machines", addresses(others)],
    // Each address is paired with itself: nftables cannot compare two fields, but it can look up the pair.
    ["known", {
      key: [sourceAddress, destinationAddress],
      keys: new Set(Array.from(known, (ip) => keyOf(ip).repeat(2))),
    }],
  ]);
  for (const direction of directions) {
    const selected = batchesOf(rules[direction] ?? []).map((batch) =>
      [...new Set(batch.map(({ group }) => group))].flatMap((group) => [...groups[group] ?? []])
    );
    sets.set(`isolated-${direction}`, addresses(selected.flat()));
    sets.set(`batches-${direction}`, numbered(selected));
  }
  const named = namedPorts.flatMap((byPod, i) =>
    [...byPod].flatMap(([ip, ports]) => ports.map((port) => encodeField.lot(i) + keyOf(ip) + encodeField.port(port)))
  );
  sets.set("groups", numbered(groups));
  return sets.set("named-ports", { key: [constantField(0), destinationAddress, nft.port], keys: new Set(named) });
}

/** Groups policies into √n batches. One lookup skips a batch that does not select the pod, for about 2√n in total. */
function batchesOf(policies: readonly Policy[]): Policy[][] {
  const size = Math.ceil(Math.sqrt(policies.length));
  return [...Map.groupBy(policies, (_, i) => Math.floor(i / size)).values()];
}

/** Builds the chains. Each direction has its own base chain, so a packet accepted by one must still pass the other. */
function chainsOf(policies: Policies, ranges: PodRanges, machine: Machine): Map<string, nft.Chain> {
  const cluster = nft.parseRange(ranges.clusterCidr);
  const chains = new Map<string, nft.Chain>();
  const hook = (name: string, hook: "prerouting" | "input" | "forward", priority: number, rule: nft.Attribute[]) =>
    chains.set(name, { at: { hook, type: "filter", priority }, rules: [rule] });
  const fromPod = nft.matchLinkPrefix("from", nft.linkPrefixOf(cluster));
  // Drop spoofed source addresses before conntrack, since policies identify pods only by address.
  hook("senders", "prerouting", -300, [...fromPod, ...nft.matchSpoofedSource(), ...nft.drop()]);
  for (const direction of directions) {
    const rules = policies.rules[direction];
    if (rules === null) continue;
    for (const [name, chain] of directionChains(direction, rules, machine)) chains.set(name, chain);
    hook(`forward-${direction}`, "forward", -10, nft.jump(direction));
  }
  if (policies.rules.ingress !== null) {
    // When running as root, another member's proxy is a local process, so its connections pass output, not forward.
    const rules = (machine.linkedClusters ?? []).map((cidr) => [
      ...nft.address("from", "in", nft.parseRange(cidr)),
      ...nft.matchLinkPrefix("to", nft.linkPrefixOf(cluster)),
      ...nft.jump("ingress"),
    ]);
    if (rules.length > 0) chains.set("from-members", { at: { hook: "output", type: "filter", priority: -10 }, rules });
  }
  if (policies.rules.egress !== null) {
    // Skip the machine's in-cluster addresses: nodes are always reachable, and proxies enforce policies themselves.
    const toOutside = nft.ownCidrs(ranges).flatMap((cidr) => nft.address("to", "outside", nft.parseRange(cidr)));
    const leaving = [...fromPod, ...toOutside, ...nft.jump("egress")];
    hook("to-machine", "input", -10, leaving);
    // Check egress before the destination is rewritten to the relay's address.
    if (ranges.hasRelay) hook("to-relay", "prerouting", -150, leaving);
    if (ranges.hostAddress !== undefined) {
      // The host's own servers are not part of the cluster, although their address is.
      const toHost = nft.address("to", "in", nft.parseRange(`${ranges.hostAddress}/32`));
      hook("to-host", "prerouting", -150, [...fromPod, ...toHost, ...nft.jump("egress")]);
    }
  }
  return chains;
}

function directionChains(
  direction: Direction,
  policies: readonly Policy[],
  { nodes }: Machine,
): Map<string, nft.Chain> {
  const [pod, peer] = direction === "egress"
    ? [sourceAddress, destinationAddress]
    : [destinationAddress, sourceAddress];
  const chains = new Map<string, nft.Chain>();
  const portChains = new Map<string, string>();
  const acceptAt = (ports: readonly Ports[]) =>
    nft.jump(portChains.getOrInsertComputed(JSON.stringify(ports), () => {
      const name = `${direction}-ports-${chains.size}`;
      chains.set(name, { rules: ports.map(portRule) });
      return name;
    }));
  const rulesOf = ({ group, allows }: Policy) =>
    allows.flatMap(({ peers, ports }) => {
      const verdict = ports === null ? accept() : acceptAt(ports);
      const tests = peers?.map((each) =>
        "group" in each ? matchSet([constantField(each.group), peer], "in", "groups") : nft.matchRange(peer, "in", each)
      );
      return (tests ?? [[]]).map((
        test,
      ) => [...matchSet([constantField(group), pod], "in", "groups"), ...test, ...verdict]);
    });
  const allowed = batchesOf(policies).map((batch, i) => {
    chains.set(`${direction}-${i}`, { rules: batch.flatMap(rulesOf) });
    return [...matchSet([constantField(i), pod], "in", `batches-${direction}`), ...nft.jump(`${direction}-${i}`)];
  });
  const unknown = matchSet([pod, pod], "outside", "known");
  return chains.set(direction, {
    rules: [
      [...nft.matchEstablished(), ...accept()],
      [...matchSet([sourceAddress], "in", "machines"), ...accept()],
      [...matchSet([sourceAddress, destinationAddress], "in", "known"), ...accept()], // hairpin traffic
      ...nodes.map((node) => [...nft.matchRange(pod, "in", podRangeOf(node)), ...unknown, ...nft.drop()]),
      [...matchSet([pod], "outside", `isolated-${direction}`), ...accept()],
      ...allowed,
      nft.drop(),
    ],
  });
}

function portRule(ports: Ports): nft.Attribute[] {
  const test = "named" in ports
    ? matchSet([constantField(ports.named), destinationAddress, nft.port], "in", "named-ports")
    : nft.matchRange(nft.port, "in", ports);
  return [...nft.matchProtocol(ports.protocol), ...test, ...accept()];
}
