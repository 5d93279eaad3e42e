/** Validates IP address and CIDR fields. The strict rules of KEP-4858 apply to older fields only with their gate. */
import { cidrText, clearHostBits, ipText, type IpValue, isInAnyCidr, parseCidr, parseIp } from "../../base/ip.ts";
import { type FieldError, invalid } from "../field_errors.ts";
import { quote } from "../go_text.ts";
import type { Features } from "../versions/mod.ts";

/** Parses an address leniently, as Go does, and flags leading zeros and IPv4-mapped IPv6, which strict rules reject. */
function readIp(text: string): { ip: IpValue; flaw?: "zeros" | "mapped" } | undefined {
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

export function ipProblems(text: string): string[] {
  const parsedIp = readIp(text);
  if (parsedIp === undefined) return ["must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"];
  if (parsedIp.flaw === undefined) return [];
  return [parsedIp.flaw === "zeros" ? "must not have leading 0s" : "must not be an IPv4-mapped IPv6 address"];
}

export function validateIpField(text: string, path: string, features: Features): FieldError[] {
  if (!features.has("StrictIPCIDRValidation") && readIp(text) !== undefined) return [];
  return ipProblems(text).map((problem) => invalid(path, text, problem));
}

/** Parses a CIDR as leniently as {@linkcode readIp} parses an address. */
function readCidr(text: string): { ip: IpValue; flaw?: "zeros" | "mapped"; prefix: number } | undefined {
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

export function validateCidrField(text: string, path: string, features: Features): FieldError[] {
  return !features.has("StrictIPCIDRValidation") && readCidr(text) !== undefined ? [] : validateStrictCidr(text, path);
}

function validateStrictCidr(text: string, path: string): FieldError[] {
  const read = readCidr(text);
  const refuse = (detail: string) => [invalid(path, text, detail)];
  if (read === undefined) return refuse("must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)");
  if (read.flaw === "zeros") return refuse("must not have leading 0s in IP or prefix length");
  if (read.flaw === "mapped") return refuse("must not have an IPv4-mapped IPv6 address");
  const network = clearHostBits({ address: read.ip, prefix: read.prefix });
  return network.address.bits === read.ip.bits ? [] : refuse("must not have bits set beyond the prefix length");
}

/** Validates a CIDR that must also be in RFC 5952 canonical form, as newer fields require. */
export function validateCanonicalCidr(text: string, path: string): FieldError[] {
  const errors = validateStrictCidr(text, path);
  const cidr = parseCidr(text);
  return errors.length > 0 || cidr === undefined ? errors : notCanonical(text, cidrText(cidr), path);
}

/** Validates an interface address with a prefix length, such as `10.9.8.7/24`. */
export function validateInterfaceAddress(text: string, path: string): FieldError[] {
  const cidr = parseLenientCidr(text);
  if (cidr !== undefined) return notCanonical(text, cidrText(cidr), path);
  return [invalid(path, text, "must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)")];
}

function notCanonical(text: string, canonical: string, path: string): FieldError[] {
  return text === canonical ? [] : [invalid(path, text, `must be in canonical form (${quote(canonical)})`)];
}

/** Rejects unspecified, link-local and (unless `allowLoopback`) loopback addresses as endpoints. */
export function validateNonSpecialIp(text: string, path: string, allowLoopback: boolean): FieldError[] {
  const read = readIp(text);
  if (read === undefined) return [invalid(path, text, "must be a valid IP address")];
  const ip = unmapped(read.ip);
  const refuse = (detail: string) => [invalid(path, text, detail)];
  if (ip.bits === 0n) return refuse(`may not be unspecified (${text})`);
  if (!allowLoopback && isInAnyCidr(ip, "127.0.0.0/8", "::1/128")) {
    return refuse("may not be in the loopback range (127.0.0.0/8, ::1/128)");
  }
  if (isInAnyCidr(ip, "169.254.0.0/16", "fe80::/10")) {
    return refuse("may not be in the link-local range (169.254.0.0/16, fe80::/10)");
  }
  if (isInAnyCidr(ip, "224.0.0.0/24", "ff02::/16")) {
    return refuse("may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)");
  }
  return [];
}

export function hasDuplicateIpFamily(texts: readonly string[]): boolean {
  return new Set(texts.map(isIpv6)).size < texts.length;
}

/** Returns whether an address or CIDR is IPv6. As in Go, an IPv4-mapped address is IPv4. */
export function isIpv6(text: string): boolean {
  return text.includes(":") && (readIp(text) ?? readCidr(text))?.flaw !== "mapped";
}

/** Returns the canonical spelling of an address that only the lenient rules accept, and any other text unchanged. */
export function standardIpText(text: string): string {
  // This runs for every Service that a proxy reads, and nearly all addresses are standard.
  const read = /(^|\.)0\d|:/.test(text) ? readIp(text) : undefined;
  return read?.flaw === undefined ? text : ipText(unmapped(read.ip));
}

function unmapped(ip: IpValue): IpValue {
  return ip.width === 128 && ip.bits >> 32n === 0xffffn ? { width: 32, bits: ip.bits & 0xffffffffn } : ip;
}

const willBeInvalid = "will be considered invalid in a future Kubernetes release: use";

/** Warns of an address that only the lenient rules accept, or that is not in RFC 5952 canonical form. */
export function ipWarnings(text: string | undefined, path: string): string[] {
  const read = text === undefined ? undefined : readIp(text);
  if (text === undefined || read === undefined) return [];
  const canonical = ipText(unmapped(read.ip));
  if (canonical === text) return [];
  return [
    read.flaw === undefined
      ? `${path}: IPv6 address ${quote(text)} should be in RFC 5952 canonical format (${quote(canonical)})`
      : `${path}: non-standard IP address ${quote(text)} ${willBeInvalid} ${quote(canonical)}`,
  ];
}

/** Like {@linkcode ipWarnings}, for a CIDR. */
export function cidrWarnings(text: string, path: string): string[] {
  const [read, cidr] = [readCidr(text), parseLenientCidr(text)];
  if (read === undefined || cidr === undefined) return [];
  const { address } = cidr;
  const network = clearHostBits(cidr);
  const [given, canonical] = [quote(text), quote(cidrText(network))];
  const warnings = [];
  if (network.address.bits !== address.bits) {
    const single = quote(`${ipText(address)}/${read.ip.width}`);
    warnings.push(`${path}: CIDR value ${given} is ambiguous in this context (should be ${canonical} or ${single}?)`);
  }
  if (read.flaw !== undefined) warnings.push(`${path}: non-standard CIDR value ${given} ${willBeInvalid} ${canonical}`);
  if (warnings.length > 0 || given === canonical) return warnings;
  return [`${path}: IPv6 CIDR value ${given} should be in RFC 5952 canonical format (${canonical})`];
}
