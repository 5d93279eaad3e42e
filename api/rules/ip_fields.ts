/** Validates IP address and CIDR fields by the strict rules of KEP-4858. */
import { cidrText, clearHostBits, ipText, type IpValue, isInAnyCidr, parseCidr, parseIp } from "../../base/ip.ts";
import { type FieldError, invalid } from "../field_errors.ts";
import { quote } from "../go_text.ts";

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

export function validateIpField(text: string, path: string): FieldError[] {
  return ipProblems(text).map((problem) => invalid(path, text, problem));
}

export function validateCidrField(text: string, path: string): FieldError[] {
  const [, address = "", bits = ""] = /^(.*)\/(\d{1,9})$/.exec(text) ?? [];
  const read = readIp(address);
  const refuse = (detail: string) => [invalid(path, text, detail)];
  if (read === undefined || Number(bits) > read.ip.width) {
    return refuse("must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)");
  }
  if (read.flaw === "zeros" || /^0\d/.test(bits)) return refuse("must not have leading 0s in IP or prefix length");
  if (read.flaw === "mapped") return refuse("must not have an IPv4-mapped IPv6 address");
  const network = clearHostBits({ address: read.ip, prefix: Number(bits) });
  return network.address.bits === read.ip.bits ? [] : refuse("must not have bits set beyond the prefix length");
}

/** Validates a CIDR that must also be in RFC 5952 canonical form, as newer fields require. */
export function validateCanonicalCidr(text: string, path: string): FieldError[] {
  const errors = validateCidrField(text, path);
  const cidr = parseCidr(text);
  return errors.length > 0 || cidr === undefined ? errors : notCanonical(text, cidrText(cidr), path);
}

/** Validates an interface address with a prefix length, such as `10.9.8.7/24`. */
export function validateInterfaceAddress(text: string, path: string): FieldError[] {
  const cidr = parseCidr(text);
  if (cidr !== undefined) return notCanonical(text, cidrText(cidr), path);
  return [invalid(path, text, "must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)")];
}

function notCanonical(text: string, canonical: string, path: string): FieldError[] {
  return text === canonical ? [] : [invalid(path, text, `must be in canonical form (${quote(canonical)})`)];
}

/** Rejects unspecified, link-local and (unless `allowLoopback`) loopback addresses as endpoints. */
export function validateNonSpecialIp(text: string, path: string, allowLoopback: boolean): FieldError[] {
  const ip = readIp(text)?.ip;
  if (ip === undefined) return [invalid(path, text, "must be a valid IP address")];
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
  return new Set(texts.map((text) => text.includes(":"))).size < texts.length;
}

/** Warns if a valid IPv6 address or CIDR is not in RFC 5952 canonical form. */
export function nonCanonicalWarnings(text: string | undefined, path: string): string[] {
  if (text === undefined || !text.includes(":")) return [];
  const [ip, cidr] = [parseIp(text), parseCidr(text)];
  const canonical = ip !== undefined ? ipText(ip) : cidr !== undefined ? cidrText(cidr) : text;
  const what = ip === undefined ? "CIDR value" : "address";
  if (canonical === text) return [];
  return [`${path}: IPv6 ${what} ${quote(text)} should be in RFC 5952 canonical format (${quote(canonical)})`];
}
