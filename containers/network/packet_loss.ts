/** The nftables table that drops packets between ranges of a cluster's addresses, to simulate network faults. */
import { parseRange } from "./addresses.ts";
import type { Attribute } from "./netlink.ts";
import { type Chain, emptyLayout, emptyTable, layoutChanges } from "./nftables/changes.ts";
import { matchRange, originalDestination, port, randomField, sourcePort } from "./nftables/fields.ts";
import {
  accept,
  address,
  drop,
  dropTable,
  encodeTransaction,
  jump,
  leaveChain,
  matchDnatted,
  matchProtocol,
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
  /** The address from which kubelets reach their own pods, which no network lies between. */
  readonly kubeletAddress: string;
  /** The egress relay, which listens at one node's address but serves the pods of all. */
  readonly relay?: { readonly address: string; readonly port: number } | undefined;
}

type Rule = readonly Attribute[];

/** The chains run after destinations are translated, and before NetworkPolicies and the cluster's own table reject. */
const priority = -20;
const hooks = ["input", "forward", "output"] as const;

/** Returns the message that replaces the table, or deletes it if there are no losses. */
export function packetLossMessage(
  table: string,
  losses: readonly PacketLoss[],
  { kubeletAddress, relay }: PacketLossExemptions,
): Uint8Array<ArrayBuffer> {
  if (losses.length === 0) return encodeTransaction(dropTable(table));
  const chains = new Map<string, Chain>();
  const base: Record<typeof hooks[number], Rule[]> = { input: [], forward: [], output: [] };
  const beforeExemptions: Rule[] = [];
  const relayEnd = (side: "from" | "to") =>
    relay === undefined ? [] : [[
      ...matches(side, `${relay.address}/32`),
      ...matchProtocol("TCP"),
      ...matchRange(side === "to" ? port : sourcePort, "in", { first: relay.port, last: relay.port }),
    ]];
  losses.forEach(({ from, to, share }, index) => {
    const [name, lose] = [`loss-${index}`, lossOf(share)];
    const [side, ranges] = from === null ? ["to", to ?? []] as const : ["from", from] as const;
    const otherSide = side === "from" ? "to" : "from";
    chains.set(name, {
      rules: from !== null && to !== null
        ? to.map((cidr) => [...matches("to", cidr), ...lose])
        : [...ranges.map((cidr) => [...matches(otherSide, cidr), ...leaveChain()]), lose],
    });
    for (const cidr of ranges) {
      const enter = [...matches(side, cidr), ...jump(name)];
      base.input.push(enter);
      base.forward.push(enter);
      // The host is outside every node, although it sends to a node's pods from that node's address.
      base.output.push(from === null ? [...matches("to", cidr), ...lose] : enter);
      if (to === null) {
        beforeExemptions.push(...relayEnd("to").map((end) => [...matches("from", cidr), ...end, ...lose]));
      }
      if (from !== null) continue;
      // A node port leads to the pods of other nodes too, but only through its own node.
      const dialled = matchRange(originalDestination, "in", parseIpv4Range(cidr) ?? { first: 0, last: 0 });
      const viaNode = [...matchDnatted(), ...dialled, ...jump(name)];
      base.forward.push(viaNode);
      base.output.push([...matchDnatted(), ...dialled, ...address("to", "outside", parseRange(cidr)), ...lose]);
    }
  });
  const exemptions = (["from", "to"] as const)
    .flatMap((side) => [matches(side, `${kubeletAddress}/32`), ...relayEnd(side)])
    .map((test) => [...test, ...accept()]);
  for (const hook of hooks) {
    chains.set(hook, {
      at: { hook, type: "filter", priority },
      rules: [...beforeExemptions, ...exemptions, ...base[hook]],
    });
  }
  return encodeTransaction([
    ...emptyTable(table),
    ...layoutChanges(table, emptyLayout, { sets: new Map(), chains }, []),
  ]);
}

function matches(side: "from" | "to", cidr: string): Attribute[] {
  return address(side, "in", parseRange(cidr));
}

const lots = 0x10000;

function lossOf(share: number): Attribute[] {
  if (share >= 1) return drop();
  // The kernel stores the lot in little-endian order and compares in big-endian order, which only permutes the lots.
  const last = (Math.max(1, Math.round(share * lots)) - 1) * lots;
  return [...matchRange(randomField(lots), "in", { first: 0, last }), ...drop()];
}
