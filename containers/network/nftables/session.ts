import type { NetfilterSocket } from "../../../platform/netfilter.ts";
import { errorName } from "../../syscalls/errors.ts";
import { decodeMessages, flags, NetlinkError } from "../netlink.ts";
import { encodeChange, messageTypes, type NftChange, wrapInBatch } from "../rules.ts";

export type Session = Pick<NetfilterSocket, "exchange" | "maxBytes">;

const replyTypes = { error: 2, done: 3 } as const;
const emptyBatchBytes = wrapInBatch([]).length;

/**
 * Applies changes synchronously. They are atomic unless they exceed the socket's limit, in which case they are sent as
 * several batches in order.
 * @throws {NetlinkError}
 */
export function commit(session: Session, changes: readonly NftChange[]): void {
  let part: Uint8Array[] = [];
  let bytes = emptyBatchBytes;
  for (const change of changes) {
    const encoded = encodeChange(change);
    if (bytes + encoded.length > session.maxBytes) {
      sendRequest(session, wrapInBatch(part));
      part = [];
      bytes = emptyBatchBytes;
    }
    part.push(encoded);
    bytes += encoded.length;
  }
  if (part.length > 0) sendRequest(session, wrapInBatch(part));
}

/** Returns whether a chain has any rules; false if the table does not exist. */
export function hasRules(session: Session, table: string, chain: string): boolean {
  return sendRequest(session, encodeChange([messageTypes.getRules, [[1, table], [2, chain]]], flags.dump)).length > 0;
}

/** Returns the attribute bytes of each response. @param unless an errno's name to ignore @throws {NetlinkError} */
export function sendRequest(session: Session, messages: Uint8Array, unless?: string): Uint8Array[] {
  return decodeMessages(session.exchange(messages)).flatMap(([type, body]) => {
    if (body.length < 4) throw new NetlinkError("Invalid netlink response: a message has no header");
    if (type !== replyTypes.error && type !== replyTypes.done) return [body.subarray(4)];
    const errno = -new DataView(body.buffer, body.byteOffset).getInt32(0, true);
    if (errno <= 0 || errorName(errno) === unless) return [];
    throw new NetlinkError(`The kernel's packet filter refuses: ${errorName(errno)}`);
  });
}
