/** Finds out whether another program has changed one of our nftables tables. */
import { fromUtf8 } from "../../../base/bytes.ts";
import { decodeAttributeList, decodeAttributes, decodeMessages, flags } from "../netlink.ts";
import { encodeChange, messageTypes, type NftChange } from "../rules.ts";
import type { TableLayout } from "./changes.ts";
import { sendRequest, type Session } from "./session.ts";

const afInet = 2;
/** NFT_MSG_NEWGEN ends each transaction. Every other notification names its table in its first attribute. */
const newGeneration = 15;

/**
 * Returns the IPv4 tables that these notifications report as changed by a socket other than ours.
 * @param notifications the datagrams of the topic `nftables`, each of which is from one transaction
 * @param ownPortId the netlink port ID of our socket
 * @throws {NetlinkError}
 */
export function tablesChangedByOthers(notifications: readonly Uint8Array[], ownPortId: number): Set<string> {
  const tables = new Set<string>();
  for (const datagram of notifications) {
    if (portIdOf(datagram) === ownPortId) continue;
    for (const [type, body] of decodeMessages(datagram)) {
      if ((type & 0xff) === newGeneration || body[0] !== afInet) continue;
      const name = decodeAttributes(body.subarray(4)).get(1);
      if (name !== undefined) tables.add(fromUtf8(name.subarray(0, -1)));
    }
  }
  return tables;
}

/** Reads `nlmsg_pid`, which in a notification is that of the socket that made the change. */
function portIdOf(datagram: Uint8Array): number | null {
  return datagram.length < 16 ? null : new DataView(datagram.buffer, datagram.byteOffset).getUint32(12, true);
}

/**
 * Returns whether the kernel has as many rules and set elements as were written. It reads the whole table, so it is for
 * times when notifications are lost.
 * @param sizeOf returns the number of elements that were written to a set
 * @throws {NetlinkError}
 */
export function isComplete(
  session: Session,
  table: string,
  { chains, sets }: TableLayout,
  sizeOf: (set: string) => number,
): boolean {
  const dump = (request: NftChange) => sendRequest(session, encodeChange(request, flags.dump), "ENOENT");
  const rules = chains.values().reduce((sum, chain) => sum + chain.rules.length, 0);
  return dump([messageTypes.getRules, [[1, table]]]).length === rules && sets.keys().every((set) => {
    const elements = dump([messageTypes.getElements, [[1, table], [2, set]]])
      .flatMap((response) => decodeAttributeList(decodeAttributes(response).get(3)));
    // A hash table that grows during the dump may list an element twice.
    return new Set(elements.map(([, element]) => element.toHex())).size === sizeOf(set);
  });
}
