/** A virtual IP that moves between hosts on the same layer 2 network. */
import { concatBytes, fromUtf8 } from "../../base/bytes.ts";
import type { NetworkCall } from "../launch/types.ts";
import { AF } from "../syscalls/constants.ts";
import { ipv4Bytes } from "./addresses.ts";
import { type NetworkDeps, routeCall } from "./cluster_network.ts";
import { deleteAddressMessage, expiringAddressMessage } from "./links.ts";

export interface FloatingAddress {
  readonly address: string;
  /** The interface to add it to, such as `eth0` with MAC address `02:00:00:00:00:01`. */
  readonly link: { readonly name: string; readonly mac: string };
}

/**
 * Adds or renews the address and sends a gratuitous ARP. The kernel removes the address unless it is renewed within
 * `lifetimeSeconds`. @throws {LaunchError}
 */
export async function acquireAddress(
  { address, link }: FloatingAddress,
  lifetimeSeconds: number,
  { launcher, disk }: NetworkDeps,
): Promise<void> {
  const index = await readLinkIndex(link.name, disk);
  await launcher.changeNetwork([
    routeCall(`add ${address} to ${link.name}`, expiringAddressMessage(index, ipv4Bytes(address), lifetimeSeconds)),
    gratuitousArp(index, address, Uint8Array.fromHex(link.mac.replaceAll(":", ""))),
  ]);
}

/** Removes the address. It is idempotent. @throws {LaunchError} */
export async function releaseAddress({ address, link }: FloatingAddress, { launcher, disk }: NetworkDeps) {
  const message = deleteAddressMessage(await readLinkIndex(link.name, disk), ipv4Bytes(address));
  await launcher.changeNetwork([{ ...routeCall(`remove ${address}`, message), unless: ["EADDRNOTAVAIL", "ENODEV"] }]);
}

/** Returns an interface's index from /proc, because /sys may show another network namespace. */
async function readLinkIndex(label: string, disk: NetworkDeps["disk"]): Promise<number> {
  const lines = fromUtf8(await disk.readFile("/proc/net/igmp")).matchAll(/^(\d+)\t([^\s:]+)/gm);
  // An address may have a label, such as eth0:1.
  const index = lines.find(([, , name]) => name === label.split(":")[0])?.[1];
  if (index === undefined) throw new Error(`the link ${label} is down or gone`);
  return Number(index);
}

/** Builds an ARP Announcement (RFC 5227, section 2.3), which makes neighbours update their ARP caches. */
function gratuitousArp(index: number, address: string, mac: Uint8Array): NetworkCall {
  const ethernetIpv4Request = Uint8Array.of(0, 1, 8, 0, 6, 4, 0, 1);
  const message = concatBytes([ethernetIpv4Request, mac, ipv4Bytes(address), new Uint8Array(6), ipv4Bytes(address)]);
  const arp = 0x0806;
  const to = new Uint8Array(20); // struct sockaddr_ll
  const view = new DataView(to.buffer);
  view.setUint16(0, AF.PACKET, true);
  view.setUint16(2, arp);
  view.setInt32(4, index, true);
  to[11] = 6;
  to.fill(0xff, 12, 18);
  return { side: "host", kind: "packet", label: `announce ${address}`, address: to, message };
}
