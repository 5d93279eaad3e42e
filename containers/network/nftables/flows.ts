import { type Attribute, decodeAttributes, encodeMessage, flags, u32 } from "../netlink.ts";
import { protocolNumbers } from "../rules.ts";
import { sendRequest, type Session } from "./session.ts";

/** Access to UDP flows in the kernel's connection tracking (linux/netfilter/nfnetlink_conntrack.h). */

/** A flow's original destination and actual endpoint, both as `ip:port`. */
export interface ConntrackFlow {
  readonly dialled: string;
  readonly answeredBy: string;
}

const types = { get: 0x101, delete: 0x102 } as const;
const attribute = { original: 1, reply: 2, id: 12, filter: 25 } as const;
const nested = 0x8000;

/**
 * Deletes stale UDP conntrack entries. Otherwise a client that keeps sending from one port stays pinned to its endpoint
 * even after that is gone. The next datagram is then matched against the rules again.
 * @throws {NetlinkError}
 */
export function deleteUdpConntrackFlows(session: Session, isStale: (flow: ConntrackFlow) => boolean): void {
  const byProtocol = 8;
  const dumpRequest = message(types.get, flags.dump, [
    [attribute.original | nested, [[2 | nested, [[1, Uint8Array.of(protocolNumbers.UDP)]]]]],
    [attribute.filter | nested, [[1, u32(byProtocol)]]],
  ]);
  for (const answer of sendRequest(session, dumpRequest)) {
    const flow = decodeAttributes(answer);
    const original = flow.get(attribute.original);
    const id = flow.get(attribute.id);
    const dialled = endpointOf(original, "to");
    const answeredBy = endpointOf(flow.get(attribute.reply), "from");
    if (original === undefined || id === undefined || dialled === null || answeredBy === null) continue;
    if (!isStale({ dialled, answeredBy })) continue;
    sendRequest(
      session,
      message(types.delete, 0, [[attribute.original | nested, original], [attribute.id, id]]),
      "ENOENT",
    );
  }
}

/** Returns one end of a tuple as `ip:port`, or null for non-UDP flows, which kernels before 5.8 do not filter out. */
function endpointOf(tuple: Uint8Array | undefined, side: "from" | "to"): string | null {
  const parts = decodeAttributes(tuple);
  const transport = decodeAttributes(parts.get(2));
  const address = decodeAttributes(parts.get(1)).get(side === "from" ? 1 : 2);
  if (transport.get(1)?.[0] !== protocolNumbers.UDP || address === undefined) return null;
  const [high = 0, low = 0] = transport.get(side === "from" ? 2 : 3) ?? [];
  return `${address.join(".")}:${high << 8 | low}`;
}

function message(type: number, moreFlags: number, attributes: readonly Attribute[]): Uint8Array {
  const afInet = 2;
  return encodeMessage({ type, flags: flags.request | moreFlags, head: Uint8Array.of(afInet, 0, 0, 0), attributes });
}
