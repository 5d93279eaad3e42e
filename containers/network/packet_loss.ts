/** The nftables table that drops packets between ranges of a cluster's addresses, to simulate network faults. */
import { parseRange } from "./addresses.ts";
import type { Attribute } from "./netlink.ts";
import { type Chain, emptyLayout, emptyTable, layoutChanges } from "./nftables/changes.ts";
import {
  addToSet,
  matchRange,
  matchSet,
  originalDestination,
  port,
  randomField,
  sourceAddress,
  sourcePort,
  tcpSequenceNumber,
} from "./nftables/fields.ts";
import {
  accept,
  address,
  drop,
  dropTable,
  encodeTransaction,
  jump,
  leaveChain,
  matchDirection,
  matchDnatted,
  matchNewConnection,
  matchProtocol,
  messageTypes,
} from "./rules.ts";
import { parseIpv4Range } from "../../base/ip.ts";

/** The loss of packets in one direction. At most one of the two ends is null, which stands for all other addresses. */
export interface PacketLoss {
  readonly from: readonly string[] | null;
  readonly to: readonly string[] | null;
  /** The share of the packets that is dropped. */
  readonly share: number;
}

export interface PacketLossExemptions {
  /** The address from which kubelets and proxies reach pods when no network lies between them. */
  readonly kubeletAddress: string;
  /** The addresses at which proxies listen. Every node has them, so they are not among "all other addresses". */
  readonly relayedRanges: readonly string[];
  /** The egress relay, which listens at one node's address but serves the pods of all. */
  readonly relay?: { readonly address: string; readonly port: number } | undefined;
}

type Rule = readonly Attribute[];

/** The chains run after destinations are translated, and before NetworkPolicies and the cluster's own table reject. */
const priority = -20;
const hooks = ["input", "forward", "output"] as const;
const original = matchDirection("original");
const reply = matchDirection("reply");

/**
 * A packet that is dropped here is not yet in the conntrack table, so a retransmitted SYN would be translated to another
 * endpoint of its Service. Between real machines it keeps its endpoint. The SYNs that a cut has dropped are therefore
 * remembered, for as long as Linux repeats one, and dropped again wherever they lead.
 */
const lostSyns = { name: "lost-syns", key: [sourceAddress, sourcePort, tcpSequenceNumber], timeoutMs: 130_000 };
const translatedSyn = [...matchDnatted(), ...matchNewConnection(), ...matchProtocol("TCP")];
const cutChain = "cut";

/**
 * Returns the message that replaces the table's rules, or deletes it if there are no losses.
 * @param options.isHealing a loss has ended, so the connection attempts that were lost may succeed now
 */
export function packetLossMessage(
  table: string,
  losses: readonly PacketLoss[],
  { kubeletAddress, relayedRanges, relay }: PacketLossExemptions,
  { isHealing }: { readonly isHealing: boolean },
): Uint8Array<ArrayBuffer> {
  if (losses.length === 0) return encodeTransaction(dropTable(table));
  const chains = new Map<string, Chain>();
  chains.set(cutChain, { rules: [[...translatedSyn, ...addToSet(lostSyns.key, lostSyns.name)], drop()] });
  const base: Record<typeof hooks[number], Rule[]> = { input: [], forward: [], output: [] };
  const beforeExemptions: Rule[] = [];
  const relayEnd = (side: "from" | "to") =>
    relay === undefined ? [] : [[
      ...matches(side, `${relay.address}/32`),
      ...matchProtocol("TCP"),
      ...matchRange(side === "to" ? port : sourcePort, "in", { first: relay.port, last: relay.port }),
    ]];
  losses.forEach(({ from, to, share }, index) => {
    const name = `loss-${index}`;
    const lose = lossOf(share);
    const [side, ranges] = from === null ? ["to", to ?? []] as const : ["from", from] as const;
    if (from !== null && to !== null) {
      const rules = to.flatMap((cidr) => [[...matches("to", cidr), ...lose], [...viaNodePort(cidr), ...lose]]);
      chains.set(name, { rules });
    } else {
      for (const entry of isolationChains(name, side, { ranges, relayedRanges }, lose)) chains.set(...entry);
    }
    for (const cidr of ranges) {
      const enter = [...matches(side, cidr), ...jump(name)];
      base.forward.push(enter);
      // The host is outside every node, although it connects to a node's pods from that node's address. Its connections
      // begin in the output hook and are answered in the input hook, and those of pods to a node the other way round.
      if (from === null) {
        base.input.push(enter);
        base.output.push([...original, ...matches("to", cidr), ...lose], [...reply, ...enter]);
      } else if (to === null) {
        base.input.push(enter);
        base.output.push(enter);
      } else {
        // Between two sides, the host's connection is lost only if it leads through a node port on one of them.
        base.input.push([...original, ...enter], [...reply, ...matchDnatted(), ...enter]);
        base.output.push([...reply, ...enter], [...original, ...matchDnatted(), ...enter]);
      }
      if (to === null) {
        beforeExemptions.push(...relayEnd("to").map((end) => [...matches("from", cidr), ...end, ...lose]));
      }
      if (from !== null) continue;
      base.forward.push([...viaNodePort(cidr), ...jump(name)]);
      base.output.push([...original, ...viaNodePort(cidr), ...lose]);
    }
  });
  const exemptions = (["from", "to"] as const)
    .flatMap((side) => [matches(side, `${kubeletAddress}/32`), ...relayEnd(side)])
    .map((test) => [...test, ...accept()]);
  const repeatedSyn = [...translatedSyn, ...matchSet(lostSyns.key, "in", lostSyns.name), ...drop()];
  for (const hook of hooks) {
    chains.set(hook, {
      at: { hook, type: "filter", priority },
      rules: [...beforeExemptions, ...exemptions, repeatedSyn, ...base[hook]],
    });
  }
  return encodeTransaction([
    ...isHealing ? emptyTable(table) : [[messageTypes.newTable, [[1, table]]] as const],
    ...layoutChanges(table, emptyLayout, { sets: new Map([[lostSyns.name, lostSyns]]), chains }, []),
  ]);
}

/**
 * Returns the chains for a packet that has one end in `ranges`. They lose it unless its other end is there too, or is a
 * proxy that was dialled. A translated connection must also have been dialled at such an address.
 */
function isolationChains(
  name: string,
  side: "from" | "to",
  { ranges, relayedRanges }: { readonly ranges: readonly string[]; readonly relayedRanges: readonly string[] },
  lose: Rule,
): [string, Chain][] {
  const otherSide = side === "from" ? "to" : "from";
  // The host sends from a Service's address when it dials that Service, and is no proxy then.
  const withProxy = otherSide === "to" ? original : reply;
  const dialledRules = [...ranges, ...relayedRanges].map((cidr) => [...matchDialled(cidr), ...leaveChain()]);
  const rules = [
    [...matchDnatted(), ...jump(`${name}-dialled`)],
    ...ranges.map((cidr) => [...matches(otherSide, cidr), ...leaveChain()]),
    ...relayedRanges.map((cidr) => [...withProxy, ...matches(otherSide, cidr), ...leaveChain()]),
    lose,
  ];
  return [[`${name}-dialled`, { rules: [...dialledRules, lose] }], [name, { rules }]];
}

function matchDialled(cidr: string): Attribute[] {
  return matchRange(originalDestination, "in", parseIpv4Range(cidr) ?? { first: 0, last: 0 });
}

function matches(side: "from" | "to", cidr: string): Attribute[] {
  return address(side, "in", parseRange(cidr));
}

/** A node port leads to the pods of other nodes too, but only through its own node, which lies in this range. */
function viaNodePort(cidr: string): Attribute[] {
  return [...matchDnatted(), ...matchDialled(cidr), ...address("to", "outside", parseRange(cidr))];
}

const lots = 0x10000;

function lossOf(share: number): Attribute[] {
  if (share >= 1) return jump(cutChain);
  // The kernel stores the lot in little-endian order and compares in big-endian order, which only permutes the lots.
  const last = (Math.max(1, Math.round(share * lots)) - 1) * lots;
  return [...matchRange(randomField(lots), "in", { first: 0, last }), ...drop()];
}
