/** Validates IP address and CIDR fields. The strict rules of KEP-4858 apply to older fields only with their gate. */
import { cidrText, clearHostBits, ipText, isInAnyCidr, parseCidr } from "../../base/ip.ts";
import { type FieldError, invalid } from "../field_errors.ts";
import { quote } from "../go_text.ts";
import type { Features } from "../versions/mod.ts";
import { isIpv6, mayBeNonStandard, parseLenientCidr, readCidr, readIp, unmapped } from "../lenient_ip.ts";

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

const willBeInvalid = "will be considered invalid in a future Kubernetes release: use";

/** Warns of an address that only the lenient rules accept, or that is not in RFC 5952 canonical form. */
export function ipWarnings(text: string | undefined, path: string): string[] {
  if (text === undefined || !mayBeNonStandard(text)) return [];
  const read = readIp(text);
  if (read === undefined) return [];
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
  const read = readCidr(text);
  const cidr = parseLenientCidr(text);
  if (read === undefined || cidr === undefined) return [];
  const { address } = cidr;
  const network = clearHostBits(cidr);
  const given = quote(text);
  const canonical = quote(cidrText(network));
  const warnings = [];
  if (network.address.bits !== address.bits) {
    const single = quote(`${ipText(address)}/${read.ip.width}`);
    warnings.push(`${path}: CIDR value ${given} is ambiguous in this context (should be ${canonical} or ${single}?)`);
  }
  if (read.flaw !== undefined) warnings.push(`${path}: non-standard CIDR value ${given} ${willBeInvalid} ${canonical}`);
  if (warnings.length > 0 || given === canonical) return warnings;
  return [`${path}: IPv6 CIDR value ${given} should be in RFC 5952 canonical format (${canonical})`];
}
