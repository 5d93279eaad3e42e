import { invariant } from "../../base/assert.ts";
import {
  type CidrValue,
  clearHostBits,
  formatIpv4,
  ipText,
  IpValue,
  isUsableHostAddress,
  parseCidr,
  parseIpv4Sloppy,
} from "../../base/ip.ts";
import { familyOf, type IpFamily } from "../../api/service_addresses.ts";

export interface Cidr {
  readonly text: string;
  readonly family: IpFamily;
  readonly network: CidrValue;
  /** The number of addresses that are allocated automatically, which in a large IPv6 range are its first 2^24. */
  readonly size: number;
}

/** Returns undefined for invalid text, for fewer than four addresses, and for an IPv4 range larger than /8. */
export function parseServiceRange(text: string): Cidr | undefined {
  const network = parseCidr(text);
  const family = familyOf(text);
  const bits = (network?.address.width ?? 0) - (network?.prefix ?? 0);
  if (network === undefined || bits < 2 || (family === "IPv4" && bits > 24)) return undefined;
  return { text, family, network: clearHostBits(network), size: 2 ** Math.min(bits, 24) };
}

/** Parses one range, or one of each family with a comma between them. The first is of the default family. */
export function parseServiceRanges(text: string): readonly [Cidr, ...Cidr[]] {
  const [first, ...rest] = text.split(",").map(parseServiceRange);
  const [second] = rest;
  const isValid = rest.length === 0 || (rest.length === 1 && second !== undefined && second.family !== first?.family);
  invariant(first !== undefined && isValid, `not a Service range, or one of each IP family: ${text}`);
  return second === undefined ? [first] : [first, second];
}

/** Returns the n-th address of the range. Index 0 is the network address, which is never allocated. */
export function addressAt({ network: { address } }: Cidr, n: number): string {
  return ipText(new IpValue(address.bits + BigInt(n), address.width));
}

export function contains(cidr: Cidr, address: string): boolean {
  const ipv4 = parseIpv4Sloppy(address);
  return isUsableHostAddress(cidr.network, ipv4 === undefined ? address : formatIpv4(ipv4));
}

/** The lowest min(max(16, size/16), 256) addresses are left for explicit requests (KEP-3070). */
export function firstDynamicIndex(cidr: Cidr): number {
  if (cidr.size <= 16) return 1;
  return Math.min(Math.max(16, Math.floor(cidr.size / 16)), 256) + 1;
}
