import type { Link } from "./links.ts";

/**
 * Derives the names and indexes of host-side interfaces from IP addresses: 10.64.1.7 is on sp-64-1-7, and 10.64.1.1 on
 * the bridge sp-64-1. A system-call list can thus refer to them before they exist.
 */

export const linkNamePrefix = "sp-";

/**
 * Returns the ID of a cluster's /16 in link and table names: the second octet for 10.64 and up, and otherwise two
 * octets in hex (172.30.1.7 is on sp-ac1e-1-7), because link names are limited to 15 characters.
 */
export function networkName([first = 0, second = 0]: Uint8Array): string {
  return isDefaultRange(first, second) ? String(second) : Uint8Array.of(first, second).toHex();
}

function isDefaultRange(first: number, second: number): boolean {
  return first === 10 && second >= 64;
}

export function linkForAddress(address: Uint8Array): Link {
  const [, , worker = 0, host = 0] = address;
  return {
    index: indexOf(address),
    name: `${linkNamePrefix}${networkName(address)}-${worker}${host === bridgeHost ? "" : `-${host}`}`,
    hardwareAddress: hardwareAddress("host", address),
  };
}

/** Returns the interface index for a link name, or null if it is not one of Sauropod's. */
export function linkIndexFromName(name: string): number | null {
  const [, network, worker, host] = /^sp-(\d{1,3}|[\da-f]{4})-(\d{1,3})(?:-(\d{1,3}))?$/.exec(name) ?? [];
  if (network === undefined) return null;
  const prefix = network.length === 4 ? Uint8Array.fromHex(network) : [10, Number(network)];
  return indexOf(Uint8Array.of(...prefix, Number(worker), Number(host ?? bridgeHost)));
}

/** Returns whether a cluster could have made this link. The prefix alone does not prove it. */
export function isOwnLink(name: string): boolean {
  const [, network = ""] = /^sp-x(\w+)$/.exec(name) ?? /^sp-(\w+)(?:-\d{1,3}){1,2}$/.exec(name) ?? [];
  return /^[\da-f]{4}$/.test(network) || (Number(network) < 256 && isDefaultRange(10, Number(network)));
}

const bridgeHost = 1;

/** Packs an address into a 31-bit interface index, far above those that the kernel assigns. */
function indexOf([first = 0, second = 0, worker = 0, host = 0]: Uint8Array): number {
  return (isDefaultRange(first, second) ? 0 : first % 127 + 1) << 24 | second << 16 | worker << 8 | host;
}

/** Derives a locally administered MAC address from an IP address, so ARP caches stay valid when the IP is reused. */
export function hardwareAddress(side: "host" | "sandbox", [a = 0, b = 0, c = 0, d = 0]: Uint8Array): Uint8Array {
  return Uint8Array.of(side === "host" ? 0x0a : 0x0e, 0x58, a, b, c, d);
}

/**
 * Returns the VXLAN device of a cluster's /16, such as sp-x64. Its prefix differs from that of pod links, so the
 * cluster's rules treat it as an external interface. Its index is that of the non-existent worker 255.
 */
export function tunnelLink(address: Uint8Array): Omit<Link, "hardwareAddress"> {
  const [first = 0, second = 0] = address;
  return {
    index: indexOf(Uint8Array.of(first, second, 255, bridgeHost)),
    name: `${linkNamePrefix}x${networkName(address)}`,
  };
}

/** Returns the VXLAN UDP port, such as 8564 for 10.64. It is unique per cluster, so each can filter its senders. */
export function tunnelPort([, second = 0]: Uint8Array): number {
  return 8500 + second;
}
