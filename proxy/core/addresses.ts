/** Represents IPv4 addresses and ranges as numbers. This is on the hot path for every connection and endpoint. */
import { type Ipv4Range, parseIpv4, parseIpv4Range, parseIpv4Sloppy } from "../../base/ip.ts";

/** Converts an IPv4 address to a number. Any other text gives NaN, which is in no range. */
export function ipv4ToNumber(address: string): number {
  return parseIpv4Sloppy(address) ?? NaN;
}

/** Whether a host can have this IPv4 address. Leading zeros are refused: 10.064.0.1 would alias another object's 10.64.0.1. */
export function isHostAddress(address: string | undefined): address is string {
  return address !== undefined && !address.startsWith("0") && parseIpv4(address) !== undefined;
}

/** Returns whether a port is valid. The kernel would truncate other numbers to 16 bits, aliasing another port. */
export function isPort(port: number | undefined): port is number {
  return port !== undefined && Number.isInteger(port) && port >= 1 && port <= 0xffff;
}

/** Parses an IPv4 CIDR. Any other text gives null. */
export function parseCidrRange(cidr: string): Ipv4Range | null {
  return parseIpv4Range(cidr) ?? null;
}

export function isInSpan(value: number, { first, last }: Ipv4Range): boolean {
  return value >= first && value <= last;
}

export function cidrMatcher(cidrs: readonly string[]): (address: string) => boolean {
  const spans = cidrs.flatMap((cidr) => parseCidrRange(cidr) ?? []);
  return (address) => spans.some((span) => isInSpan(ipv4ToNumber(address), span));
}

/** Subtracts `holes`, which may overlap, from `whole`. The result is in ascending order. */
export function subtractRanges(whole: Ipv4Range, holes: readonly Ipv4Range[]): Ipv4Range[] {
  const remaining: Ipv4Range[] = [];
  let first = whole.first;
  for (const hole of holes.toSorted((a, b) => a.first - b.first)) {
    remaining.push({ first, last: Math.min(hole.first - 1, whole.last) });
    first = Math.max(first, hole.last + 1);
  }
  return [...remaining, { first, last: whole.last }].filter((span) => span.first <= span.last);
}
