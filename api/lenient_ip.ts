/** Reads IP addresses and CIDRs as Go does for the fields that are older than KEP-4858. */
import { ipText, type IpValue, type parseCidr, parseIp } from "../base/ip.ts";

/** Parses an address leniently, as Go does, and flags leading zeros and IPv4-mapped IPv6, which strict rules reject. */
export function readIp(text: string): { ip: IpValue; flaw?: "zeros" | "mapped" } | undefined {
  const dotted = /^(.*:)?(\d{1,9}(?:\.\d{1,9}){3})$/.exec(text);
  if (dotted === null) return classify(parseIp(text), false);
  const [, head, tail = ""] = dotted;
  const v4 = parseIp(tail.split(".").map(Number).join("."));
  if (v4 === undefined) return undefined;
  const groups = `${(v4.bits >> 16n).toString(16)}:${(v4.bits & 0xffffn).toString(16)}`;
  return classify(head === undefined ? v4 : parseIp(head + groups), ipText(v4) !== tail);
}

function classify(ip: IpValue | undefined, hasZeros: boolean): ReturnType<typeof readIp> {
  if (ip === undefined) return undefined;
  if (hasZeros) return { ip, flaw: "zeros" };
  return ip.width === 128 && ip.bits >> 32n === 0xffffn ? { ip, flaw: "mapped" } : { ip };
}

/** Parses a CIDR as leniently as {@linkcode readIp} parses an address. */
export function readCidr(text: string): { ip: IpValue; flaw?: "zeros" | "mapped"; prefix: number } | undefined {
  const [, address = "", bits = ""] = /^(.*)\/(\d{1,9})$/.exec(text) ?? [];
  const read = readIp(address);
  if (read === undefined || Number(bits) > read.ip.width) return undefined;
  return { ...read, ...(/^0\d/.test(bits) ? { flaw: "zeros" } : {}), prefix: Number(bits) };
}

/** Parses a CIDR as Go does, which allows leading zeros and reads an IPv4-mapped range as IPv4. */
export function parseLenientCidr(text: string): ReturnType<typeof parseCidr> {
  const read = readCidr(text);
  if (read === undefined) return undefined;
  const address = unmapped(read.ip);
  return { address, prefix: Math.max(0, read.prefix - read.ip.width + address.width) };
}

/** Returns whether an address or CIDR is IPv6. As in Go, an IPv4-mapped address is IPv4. */
export function isIpv6(text: string): boolean {
  return text.includes(":") && (readIp(text) ?? readCidr(text))?.flaw !== "mapped";
}

/** Returns false for IPv4 without leading zeros, which is the common case and needs no parsing. */
export function mayBeNonStandard(text: string): boolean {
  return /(^|\.)0\d|:/.test(text);
}

/** Returns the canonical spelling of an address that only the lenient rules accept, and any other text unchanged. */
export function standardIpText(text: string): string {
  const read = mayBeNonStandard(text) ? readIp(text) : undefined;
  return read?.flaw === undefined ? text : ipText(unmapped(read.ip));
}

export function unmapped(ip: IpValue): IpValue {
  return ip.width === 128 && ip.bits >> 32n === 0xffffn ? { width: 32, bits: ip.bits & 0xffffffffn } : ip;
}
