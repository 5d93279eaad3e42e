import { invariant } from "../../base/assert.ts";
import { formatIpv4, parseIpv4Range, parseIpv4Sloppy } from "../../base/ip.ts";

/** An IPv4 range. Addresses are unsigned 32-bit numbers. */
export interface Cidr {
  readonly text: string;
  readonly first: number;
  readonly size: number;
}

export function parseCidr(text: string): Cidr {
  const { first, last } = parseIpv4Range(text) ?? { first: 0, last: 0 };
  const size = last - first + 1;
  invariant(size >= 4 && size <= 2 ** 24, `not an IPv4 range: ${text}`);
  return { text, first, size };
}

/** Returns the n-th address of the range. Index 0 is the network address, which is never allocated. */
export function addressAt(cidr: Cidr, n: number): string {
  return formatIpv4(cidr.first + n);
}

export function contains(cidr: Cidr, address: string): boolean {
  const value = parseIpv4Sloppy(address);
  // Exclude the network and broadcast addresses.
  return value !== undefined && value > cidr.first && value < cidr.first + cidr.size - 1;
}

/** The lowest min(max(16, size/16), 256) addresses are left for explicit requests (KEP-3070). */
export function dynamicStart(cidr: Cidr): number {
  if (cidr.size <= 16) return 1;
  return Math.min(Math.max(16, Math.floor(cidr.size / 16)), 256) + 1;
}
