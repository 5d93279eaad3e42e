import type { Node } from "../../api/gen/types.ts";
import { nodes } from "../../api/resources.ts";
import { cidrText, CidrValue, clearHostBits, IpValue, parseCidr } from "../../base/ip.ts";
import { type Action, compareByCreation, eventsFor } from "./action.ts";

/** The prefix length of each node's pod CIDR (--node-cidr-mask-size). */
const prefix = 24;
const blockSize = 2 ** (32 - prefix);

export function podCidrsOf({ spec }: Readonly<Node>): readonly string[] {
  return spec?.podCIDRs?.length ? spec.podCIDRs : spec?.podCIDR ? [spec.podCIDR] : [];
}

/** Gives waiting nodes, oldest first, the lowest free CIDR of the IPv4 `pool`. Only the Nodes record allocations. */
export function allocatePodCidrs(
  pool: CidrValue,
  all: readonly Readonly<Node>[],
  waiting: readonly Readonly<Node>[],
): Action[] {
  const { first, count } = blocksOf(pool);
  const taken = new Uint8Array(count);
  for (const range of all.flatMap(podCidrsOf).map(parseCidr)) {
    if (range?.address.width !== pool.address.width) continue;
    const usedBlocks = blocksOf(range);
    taken.fill(1, Math.max(0, usedBlocks.first - first), Math.max(0, usedBlocks.first + usedBlocks.count - first));
  }
  let next = 0;
  return waiting.toSorted(compareByCreation).map((node) => {
    while (taken[next] === 1) next++;
    if (next === count) {
      const message = `Node ${node.metadata?.name} status is now: CIDRNotAvailable`;
      return { kind: "announce", event: eventsFor(nodes, node)("Normal", "CIDRNotAvailable", message) };
    }
    const podCIDR = cidrText(
      new CidrValue(new IpValue(BigInt((first + next++) * blockSize), pool.address.width), prefix),
    );
    return { kind: "patch", info: nodes, object: node, patch: { spec: { podCIDR, podCIDRs: [podCIDR] } } };
  });
}

function blocksOf(range: CidrValue): { first: number; count: number } {
  const first = Math.floor(Number(clearHostBits(range).address.bits) / blockSize);
  return { first, count: 2 ** Math.max(0, prefix - range.prefix) };
}
