/**
 * IP addresses and CIDR ranges. `IpValue` and `CidrValue` cover both families. The `Ipv4` functions use plain numbers and
 * avoid bigints, for code that runs per connection. Every parser returns undefined for invalid text.
 */

/** An IP address. `width` is 32 for IPv4 and 128 for IPv6. */
export class IpValue {
  readonly bits: bigint;
  readonly width: 32 | 128;
  constructor(bits: bigint, width: 32 | 128) {
    this.bits = bits;
    this.width = width;
  }
}

export class CidrValue {
  readonly address: IpValue;
  readonly prefix: number;
  constructor(address: IpValue, prefix: number) {
    this.address = address;
    this.prefix = prefix;
  }
}

/** Parses an address as Kubernetes does in strict mode: no leading zeros, no zone and no IPv4 notation inside IPv6. */
export function parseIp(text: string): IpValue | undefined {
  if (text.includes(":")) return parseIpv6(text);
  const value = parseIpv4(text);
  return value === undefined ? undefined : new IpValue(BigInt(value), 32);
}

/** Like {@linkcode parseIp}, but also accepts IPv6 that ends in IPv4 notation (RFC 4291 2.2): `::ffff:10.0.0.1`. */
export function parseIpWithEmbeddedIpv4(text: string): IpValue | undefined {
  const tailAt = text.lastIndexOf(":") + 1;
  const tail = tailAt === 0 ? undefined : parseIpv4(text.slice(tailAt));
  if (tail === undefined) return parseIp(text);
  return parseIpv6(`${text.slice(0, tailAt)}${(tail >>> 16).toString(16)}:${(tail & 0xffff).toString(16)}`);
}

function parseIpv6(text: string): IpValue | undefined {
  if (text.length > 39) return undefined;
  const [head = [], tail, surplus] = text.split("::").map((side) => side === "" ? [] : side.split(":"));
  const missing = 8 - head.length - (tail?.length ?? 0);
  if (surplus !== undefined || (tail === undefined ? missing !== 0 : missing < 1)) return undefined;
  const groups = [...head, ...Array<string>(missing).fill("0"), ...tail ?? []];
  if (!groups.every((group) => /^[0-9a-fA-F]{1,4}$/.test(group))) return undefined;
  return new IpValue(groups.reduce((bits, group) => bits << 16n | BigInt(`0x${group}`), 0n), 128);
}

/** Returns the 4 or 16 bytes of an address in network order. */
export function ipBytes({ bits, width }: IpValue): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(width / 8);
  for (let i = bytes.length - 1; i >= 0; i--, bits >>= 8n) bytes[i] = Number(bits & 255n);
  return bytes;
}

/** Parses `address/prefix`, and keeps the host bits of the address. */
export function parseCidr(text: string): CidrValue | undefined {
  const [address = "", bits = "", ...more] = text.split("/");
  const ip = parseIp(address);
  if (ip === undefined || more.length > 0 || !/^(0|[1-9]\d{0,2})$/.test(bits) || Number(bits) > ip.width) {
    return undefined;
  }
  return new CidrValue(ip, Number(bits));
}

/** Returns the canonical text of an address (RFC 5952). */
export function ipText(ip: IpValue): string {
  if (ip.width === 32) return formatIpv4(Number(ip.bits));
  const groups = Array.from({ length: 8 }, (_, i) => (ip.bits >> BigInt(16 * (7 - i)) & 0xffffn).toString(16));
  // `::` replaces the first longest run of two or more zero groups.
  let best = { from: 0, length: 1 };
  for (let from = 0; from < 8; from++) {
    let length = 0;
    while (from + length < 8 && groups[from + length] === "0") length++;
    if (length > best.length) best = { from, length };
  }
  if (best.length < 2) return groups.join(":");
  return `${groups.slice(0, best.from).join(":")}::${groups.slice(best.from + best.length).join(":")}`;
}

export function cidrText({ address, prefix }: CidrValue): string {
  return `${ipText(address)}/${prefix}`;
}

export function clearHostBits({ address, prefix }: CidrValue): CidrValue {
  const host = BigInt(address.width - prefix);
  return new CidrValue(new IpValue(address.bits >> host << host, address.width), prefix);
}

export function containsIp(net: CidrValue, ip: IpValue): boolean {
  const host = BigInt(net.address.width - net.prefix);
  return net.address.width === ip.width && net.address.bits >> host === ip.bits >> host;
}

export function isInAnyCidr(ip: IpValue, ...ranges: readonly string[]): boolean {
  return ranges.some((range) => {
    const net = parseCidr(range);
    return net !== undefined && containsIp(net, ip);
  });
}

/** Whether `address` can be allocated from `net`: it is not the network address or the IPv4 broadcast address. */
export function isUsableHostAddress(net: CidrValue, address: string): boolean {
  const ip = parseIp(address);
  if (ip === undefined || !containsIp(net, ip)) return false;
  const last = (1n << BigInt(ip.width - net.prefix)) - 1n;
  const host = ip.bits & last;
  return host !== 0n && (ip.width === 128 || host !== last);
}

/** Parses dotted decimal into an unsigned 32-bit number. Leading zeros are invalid. */
export function parseIpv4(text: string): number | undefined {
  return scanIpv4(text, false);
}

/** Like {@linkcode parseIpv4}, but reads leading zeros as decimal, as Kubernetes does for objects stored before KEP-4858. */
export function parseIpv4Sloppy(text: string): number | undefined {
  return scanIpv4(text, true);
}

function scanIpv4(text: string, allowLeadingZeros: boolean): number | undefined {
  let value = 0;
  let dots = 0;
  let octet = -1; // no digit yet
  for (let i = 0; i < text.length; i++) {
    const digit = text.charCodeAt(i) - 0x30;
    if (digit >= 0 && digit <= 9 && (octet !== 0 || allowLeadingZeros)) {
      octet = Math.max(octet, 0) * 10 + digit;
      if (octet > 255) return undefined;
    } else if (text[i] === "." && octet >= 0) {
      value = value * 256 + octet;
      octet = -1;
      dots++;
    } else return undefined;
  }
  return dots === 3 && octet >= 0 ? value * 256 + octet : undefined;
}

export function formatIpv4(value: number): string {
  return `${value >>> 24}.${value >>> 16 & 255}.${value >>> 8 & 255}.${value & 255}`;
}

/** A range of IPv4 addresses, including both ends. */
export interface Ipv4Range {
  readonly first: number;
  readonly last: number;
}

/** Parses an IPv4 CIDR such as `10.64.0.0/16`. Host bits are ignored and leading zeros are accepted. */
export function parseIpv4Range(cidr: string): Ipv4Range | undefined {
  const [, address = "", prefix] = /^([\d.]+)\/(\d{1,2})$/.exec(cidr) ?? [];
  const value = parseIpv4Sloppy(address);
  const size = 2 ** (32 - Number(prefix));
  if (value === undefined || size < 1) return undefined;
  const first = value - value % size;
  return { first, last: first + size - 1 };
}

/** Returns a host as it is written in a URL: an IPv6 address gets brackets. */
export function urlHost(host: string): string {
  return host.includes(":") ? `[${host}]` : host;
}

/** Returns `host:port`, or `[host]:port` for an IPv6 address. */
export function joinHostPort(host: string, port: number | string): string {
  return `${urlHost(host)}:${port}`;
}
