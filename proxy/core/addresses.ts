/** IPv4 addresses as numbers, which can be ordered. Without `api/ip.ts` and its bigints: each connection and endpoint comes by here. */

/** Both ends belong to it. */
export interface Span {
  readonly first: number;
  readonly last: number;
}

/** NaN, which is in no span, for what is no IPv4 address. */
export function addressNumber(address: string): number {
  if (!/^\d+\.\d+\.\d+\.\d+$/.test(address)) return NaN;
  let value = 0;
  let byte = 0;
  for (let i = 0; i < address.length && byte <= 255; i++) {
    const isDot = address[i] === ".";
    if (isDot) value = value * 256 + byte;
    byte = isDot ? 0 : byte * 10 + address.charCodeAt(i) - 0x30;
  }
  return byte > 255 ? NaN : value * 256 + byte;
}

/** An IPv4 address that a host can have, in its one spelling: to the kernel 10.064.0.1 is another object's 10.64.0.1. */
export function isHostAddress(address: string | undefined): address is string {
  return address !== undefined && !/^0|\.0\d/.test(address) && !Number.isNaN(addressNumber(address));
}

/** The kernel would take the low 16 bits of any other number, which may be another object's port. */
export function isPort(port: number | undefined): port is number {
  return port !== undefined && Number.isInteger(port) && port >= 1 && port <= 0xffff;
}

/** Of `10.64.0.0/16`; null for what is no IPv4 range. */
export function spanOf(cidr: string): Span | null {
  const [, address = "", bits] = /^(.*)\/(\d{1,2})$/.exec(cidr) ?? [];
  const size = 2 ** (32 - Number(bits));
  const first = Math.floor(addressNumber(address) / size) * size;
  return Number.isNaN(first) || size < 1 ? null : { first, last: first + size - 1 };
}

export function isInSpan(value: number, { first, last }: Span): boolean {
  return value >= first && value <= last;
}

/** A test for addresses of any of these ranges. */
export function inRanges(cidrs: readonly string[]): (address: string) => boolean {
  const spans = cidrs.flatMap((cidr) => spanOf(cidr) ?? []);
  return (address) => spans.some((span) => isInSpan(addressNumber(address), span));
}

/** What is left of `whole`, in ascending order. Holes may overlap. */
export function spansWithout(whole: Span, holes: readonly Span[]): Span[] {
  const left: Span[] = [];
  let first = whole.first;
  for (const hole of holes.toSorted((a, b) => a.first - b.first)) {
    left.push({ first, last: Math.min(hole.first - 1, whole.last) });
    first = Math.max(first, hole.last + 1);
  }
  return [...left, { first, last: whole.last }].filter((span) => span.first <= span.last);
}
