/** The messages and rules of netfilter's packet queues (linux/netfilter/nfnetlink_queue.h). */
import { concatBytes } from "../../base/bytes.ts";
import { type Attribute, decodeAttributes, encodeMessage, flags, u32 } from "../network/netlink.ts";
import { expression } from "../network/rules.ts";

const subsystem = 3 << 8;
const messageTypes = { packet: subsystem, configure: subsystem | 2, batchVerdict: subsystem | 3 } as const;

/** A packet that waits in the kernel. The IDs of a queue count up from 1, and wrap around after 32 bits. */
export interface QueuedPacket {
  readonly queue: number;
  readonly id: number;
}

/** Returns the packet that a message announces, or null for any other message. @throws {NetlinkError} */
export function decodePacket(type: number, body: Uint8Array): QueuedPacket | null {
  if (type !== messageTypes.packet) return null;
  const packetHeader = 1;
  const header = decodeAttributes(body.subarray(4)).get(packetHeader);
  if (header === undefined || header.length < 4) return null;
  return {
    queue: new DataView(body.buffer, body.byteOffset).getUint16(2),
    id: new DataView(header.buffer, header.byteOffset).getUint32(0),
  };
}

/** Binds a queue to the socket. The packets stay in the kernel, unsegmented, and only their IDs are copied. */
export function bindQueueMessage(queue: number, packetsMax: number): Uint8Array {
  const attribute = { command: 1, parameters: 2, maxLength: 3, mask: 4, flags: 5 } as const;
  const bind = 1;
  const copyMetadata = 1;
  const keepUnsegmented = 4;
  return queueMessage(messageTypes.configure, queue, [
    [attribute.command, Uint8Array.of(bind, 0, 0, 0)],
    [attribute.parameters, Uint8Array.of(0, 0, 0, 0, copyMetadata)],
    [attribute.maxLength, packetsMax],
    [attribute.mask, keepUnsegmented],
    [attribute.flags, keepUnsegmented],
  ]);
}

/** Lets this packet and all earlier ones of its queue continue with the next base chain. */
export function releaseMessage({ queue, id }: QueuedPacket): Uint8Array {
  const verdictHeader = 2;
  const accept = 1;
  const verdict = concatBytes([u32(accept, "network"), u32(id, "network")]);
  return queueMessage(messageTypes.batchVerdict, queue, [[verdictHeader, verdict]]);
}

function queueMessage(type: number, queue: number, attributes: readonly Attribute[]): Uint8Array {
  const head = Uint8Array.of(0, 0, queue >> 8, queue); // struct nfgenmsg
  return encodeMessage({ type, flags: flags.request, head, attributes, order: "network" });
}

/** A kernel may have the `queue` expression of nftables, or only the NFQUEUE target of iptables. */
export const queueStatements = ["nftables", "iptables"] as const;
export type QueueStatement = typeof queueStatements[number];

/** Sends a packet to a queue. While no process has bound the queue, the packet passes at once. */
export function enqueue(queue: number, statement: QueueStatement): Attribute[] {
  const bypass = 1;
  if (statement === "nftables") {
    return [expression("queue", [[1, Uint8Array.of(queue >> 8, queue)], [3, Uint8Array.of(0, bypass)]])];
  }
  const revision = 3;
  const info = new Uint8Array(Uint16Array.of(queue, 1, bypass, 0).buffer); // struct xt_NFQ_info_v3
  return [expression("target", [[1, "NFQUEUE"], [2, revision], [3, info]])];
}
