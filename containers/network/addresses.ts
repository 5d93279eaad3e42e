import { ipBytes, parseIp } from "../../base/ip.ts";

/** Parses an IPv4 address into four bytes. @throws {RangeError} if it is invalid */
export function ipv4Bytes(address: string): Uint8Array<ArrayBuffer> {
  const ip = parseIp(address);
  if (ip?.width !== 32) throw new RangeError(`Not an IPv4 address: ${address}`);
  return ipBytes(ip);
}

export interface Ipv4Cidr {
  readonly address: Uint8Array<ArrayBuffer>;
  readonly bits: number;
}

/** @throws {RangeError} */
export function parseRange(text: string): Ipv4Cidr {
  const [address = "", bits = ""] = text.split("/");
  if (!/^\d{1,2}$/.test(bits) || Number(bits) > 32) throw new RangeError(`Not an IPv4 range: ${text}`);
  return { address: ipv4Bytes(address), bits: Number(bits) };
}

export function overlaps(a: Ipv4Cidr, b: Ipv4Cidr): boolean {
  const shorter = Math.min(a.bits, b.bits);
  return a.address.every((byte, i) => {
    const mask = 0xff00 >> Math.min(8, Math.max(0, shorter - 8 * i)) & 0xff;
    return (byte & mask) === ((b.address[i] ?? 0) & mask);
  });
}
