/** The nftables table that drops and delays packets between ranges of a cluster's addresses, to simulate network faults. */
import { parseRange } from "../network/addresses.ts";
import type { Attribute } from "../network/netlink.ts";
import { type Chain, emptyLayout, layoutChanges } from "../network/nftables/changes.ts";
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
} from "../network/nftables/fields.ts";
import {
  accept,
  address,
  drop,
  encodeTransaction,
  jump,
  leaveChain,
  matchDirection,
  matchDnatted,
  matchNewConnection,
  matchOtherInputLinks,
  matchOtherOutputLinks,
  matchProtocol,
  messageTypes,
  type NftChange,
} from "../network/rules.ts";
import { parseIpv4Range } from "../../base/ip.ts";

/** The packets in one direction. At most one of the two ends is null, which stands for all other addresses. */
export interface PacketPath {
  readonly from: readonly string[] | null;
  readonly to: readonly string[] | null;
}

export interface PacketLoss extends PacketPath {
  /** The share of the packets that is dropped. */
  readonly share: number;
}

export interface PacketExemptions {
  /** The address from which kubelets and proxies reach pods when no network lies between them. */
  readonly kubeletAddress: string;
  /** The addresses at which proxies listen. Every node has them, so they are not among "all other addresses". */
  readonly relayedRanges: readonly string[];
  /** The egress relay, which listens at one node's address but serves the pods of all. */
  readonly relay?: { readonly address: string; readonly port: number } | undefined;
}

type Rule = readonly Attribute[];

/** A path, and the end of the rules that match its packets. */
interface PathRule extends PacketPath {
  readonly action: Rule;
}

interface WantedFaults {
  readonly losses: readonly PacketLoss[];
  /** The action of each sends a packet to the queue of its delay. */
  readonly delays: readonly PathRule[];
  /** Whether a loss has ended, so that the connection attempts that were lost may succeed now. */
  readonly isHealing: boolean;
}

/** The chains run after destinations are translated, and before NetworkPolicies and the cluster's own table reject. */
const lossPriority = -20;
const delayPriority = -19;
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
 * Returns the message that replaces the table's rules. Chains that are no longer needed stay, without rules, because
 * the kernel drops all queued packets when a base chain is deleted.
 */
export function packetFaultMessage(
  table: string,
  { losses, delays, isHealing }: WantedFaults,
  exemptions: PacketExemptions,
): Uint8Array<ArrayBuffer> {
  const repeatedSyn = [...translatedSyn, ...matchSet(lostSyns.key, "in", lostSyns.name), ...drop()];
  const lossRules = losses.map(({ share, ...path }) => ({ ...path, action: lossOf(share) }));
  const chains = new Map<string, Chain>([
    [cutChain, { rules: [[...translatedSyn, ...addToSet(lostSyns.key, lostSyns.name)], drop()] }],
    ...pathChains(lossRules, { prefix: "loss", priority: lossPriority, firstRules: [repeatedSyn] }, exemptions),
    // A packet that leaves a queue continues with the next base chain. Each delay has its own, so that delays add up.
    ...delays.flatMap((delay, index) =>
      pathChains([delay], { prefix: `delay-${index}`, priority: delayPriority, firstRules: [] }, exemptions)
    ),
  ]);
  const forgetSyns: NftChange = [messageTypes.deleteElements, [[1, table], [2, lostSyns.name]]];
  const layout = { sets: new Map([[lostSyns.name, lostSyns]]), chains };
  return encodeTransaction([
    [messageTypes.newTable, [[1, table]]],
    [messageTypes.deleteRules, [[1, table]]],
    ...layoutChanges(table, emptyLayout, layout, isHealing ? [forgetSyns] : []),
  ]);
}

/** Returns a base chain for each hook, and the chains to which they jump. A packet meets each path's action once. */
function pathChains(
  paths: readonly PathRule[],
  { prefix, priority, firstRules }: { prefix: string; priority: number; firstRules: readonly Rule[] },
  { kubeletAddress, relayedRanges, relay }: PacketExemptions,
): [string, Chain][] {
  const chains: [string, Chain][] = [];
  const base: Record<typeof hooks[number], Rule[]> = { input: [], forward: [], output: [] };
  const beforeExemptions: Rule[] = [];
  const relayEnd = (side: "from" | "to") =>
    relay === undefined ? [] : [[
      ...matches(side, `${relay.address}/32`),
      ...matchProtocol("TCP"),
      ...matchRange(side === "to" ? port : sourcePort, "in", { first: relay.port, last: relay.port }),
    ]];
  // A packet from the host to itself passes both the output hook and the input hook, and must count in only one.
  const fromPod = matchOtherInputLinks("lo\0");
  const toPod = matchOtherOutputLinks("lo\0");
  paths.forEach(({ from, to, action }, index) => {
    const name = `${prefix}-${index}`;
    const [side, ranges] = from === null ? ["to", to ?? []] as const : ["from", from] as const;
    if (from !== null && to !== null) {
      const rules = to.flatMap((cidr) => [[...matches("to", cidr), ...action], [...viaNodePort(cidr), ...action]]);
      chains.push([name, { rules }]);
    } else {
      chains.push(...isolationChains(name, side, { ranges, relayedRanges }, action));
    }
    for (const cidr of ranges) {
      const enter = [...matches(side, cidr), ...jump(name)];
      base.forward.push(enter);
      // The host is outside every node, although it connects to a node's pods from that node's address. Its connections
      // begin in the output hook and are answered in the input hook, and those of pods to a node the other way round.
      if (from === null) {
        base.input.push([...fromPod, ...enter]);
        base.output.push([...original, ...matches("to", cidr), ...action], [...reply, ...enter]);
      } else if (to === null) {
        base.input.push([...fromPod, ...original, ...enter], [...reply, ...matches("from", cidr), ...action]);
        base.output.push([...original, ...enter], [...reply, ...toPod, ...enter]);
      } else {
        // Between two sides, the host's connection is hit only if it leads through a node port on one of them.
        base.input.push([...original, ...enter], [...reply, ...matchDnatted(), ...enter]);
        base.output.push([...reply, ...enter], [...original, ...matchDnatted(), ...enter]);
      }
      if (to === null) {
        beforeExemptions.push(...relayEnd("to").map((end) => [...matches("from", cidr), ...end, ...action]));
      }
      if (from !== null) continue;
      base.forward.push([...viaNodePort(cidr), ...jump(name)]);
      base.output.push([...original, ...viaNodePort(cidr), ...action]);
    }
  });
  const exemptions = (["from", "to"] as const)
    .flatMap((side) => [matches(side, `${kubeletAddress}/32`), ...relayEnd(side)])
    .map((test) => [...test, ...accept()]);
  for (const hook of hooks) {
    const rules = [...beforeExemptions, ...exemptions, ...firstRules, ...base[hook]];
    chains.push([`${prefix}-${hook}`, { at: { hook, type: "filter", priority }, rules }]);
  }
  return chains;
}

/**
 * Returns the chains for a packet that has one end in `ranges`. They act on it unless its other end is there too, or is a
 * proxy that was dialled. A translated connection must also have been dialled at such an address.
 */
function isolationChains(
  name: string,
  side: "from" | "to",
  { ranges, relayedRanges }: { readonly ranges: readonly string[]; readonly relayedRanges: readonly string[] },
  action: Rule,
): [string, Chain][] {
  const otherSide = side === "from" ? "to" : "from";
  // The host sends from a Service's address when it dials that Service, and is no proxy then.
  const withProxy = otherSide === "to" ? original : reply;
  const dialledRules = [...ranges, ...relayedRanges].map((cidr) => [...matchDialled(cidr), ...leaveChain()]);
  const rules = [
    [...matchDnatted(), ...jump(`${name}-dialled`)],
    ...ranges.map((cidr) => [...matches(otherSide, cidr), ...leaveChain()]),
    ...relayedRanges.map((cidr) => [...withProxy, ...matches(otherSide, cidr), ...leaveChain()]),
    action,
  ];
  return [[`${name}-dialled`, { rules: [...dialledRules, action] }], [name, { rules }]];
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
