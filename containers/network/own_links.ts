import type { Link } from "./links.ts";

/**
 * The machine's ends of what a cluster makes are known by their IP addresses: 10.64.1.7 is at sp-64-1-7, 10.64.1.1 at the
 * bridge sp-64-1. So a list of calls can name them before they are there.
 */

/** The names of all of Sauropod's links begin with this prefix. */
export const linkPrefix = "sp-";

/**
 * Names a cluster's /16 in its links and tables. The usual ranges, from 10.64, go by their second byte; others by both bytes
 * in hexadecimal, for a link's name holds 15 characters: 172.30.1.7 is at sp-ac1e-1-7.
 */
export function networkName([first = 0, second = 0]: Uint8Array): string {
  return isUsual(first, second) ? String(second) : Uint8Array.of(first, second).toHex();
}

function isUsual(first: number, second: number): boolean {
  return first === 10 && second >= 64;
}

export function ownLink(address: Uint8Array): Link {
  const [, , worker = 0, host = 0] = address;
  return {
    index: indexOf(address),
    name: `${linkPrefix}${networkName(address)}-${worker}${host === bridgeHost ? "" : `-${host}`}`,
    hardwareAddress: hardwareAddress("host", address),
  };
}

/** Null for a link that is not a cluster's. */
export function ownLinkIndex(name: string): number | null {
  const [, network, worker, host] = /^sp-(\d{1,3}|[\da-f]{4})-(\d{1,3})(?:-(\d{1,3}))?$/.exec(name) ?? [];
  if (network === undefined) return null;
  const prefix = network.length === 4 ? Uint8Array.fromHex(network) : [10, Number(network)];
  return indexOf(Uint8Array.of(...prefix, Number(worker), Number(host ?? bridgeHost)));
}

const bridgeHost = 1;

/** The address in 31 bits: far above the indexes that the kernel gives by itself. */
function indexOf([first = 0, second = 0, worker = 0, host = 0]: Uint8Array): number {
  return (isUsual(first, second) ? 0 : first % 127 + 1) << 24 | second << 16 | worker << 8 | host;
}

/**
 * Locally administered, and made of the IP address: an address keeps it whoever has it, so that no neighbour remembers the
 * one before.
 */
export function hardwareAddress(side: "host" | "sandbox", [a = 0, b = 0, c = 0, d = 0]: Uint8Array): Uint8Array {
  return Uint8Array.of(side === "host" ? 0x0a : 0x0e, 0x58, a, b, c, d);
}

/**
 * The VXLAN device of a cluster's /16, such as sp-x64. Its name does not begin as those of the cluster's pods do, so that the
 * cluster's rules treat it as they treat the host's own network. Its index is that of a worker 255, which never exists.
 */
export function tunnelLink(address: Uint8Array): Omit<Link, "hardwareAddress"> {
  const [first = 0, second = 0] = address;
  return {
    index: indexOf(Uint8Array.of(first, second, 255, bridgeHost)),
    name: `${linkPrefix}x${networkName(address)}`,
  };
}

/**
 * Returns the VXLAN tunnel's UDP port, such as 8564 for 10.64. Each cluster has its own, so that its rules decide who
 * may send there.
 */
export function tunnelPort([, second = 0]: Uint8Array): number {
  return 8500 + second;
}
