import {
  type CidrValue,
  clearHostBits,
  ipBytes,
  ipText,
  IpValue,
  parseIpv4,
  parseIpWithEmbeddedIpv4,
} from "../../../base/ip.ts";
import type { Name } from "./names.ts";

/** Returns the 4 or 16 bytes of an address, or null if the text is not one. */
export function addressBytes(text: string): Uint8Array | null {
  const ip = parseIpWithEmbeddedIpv4(text);
  return ip === undefined ? null : ipBytes(ip);
}

/** Returns a canonical key that is the same for all notations of an address. */
export function addressKey(text: string): string {
  return addressBytes(text)?.join(".") ?? text;
}

/** Converts a name under `in-addr.arpa` or `ip6.arpa` to its {@linkcode addressKey}, or null if it is malformed. */
export function addressKeyOfReverseName(name: Name): string | null {
  const [family, arpa] = name.slice(-2).map((label) => label.toLowerCase());
  const labels = name.slice(0, -2).toReversed();
  if (arpa !== "arpa") return null;
  if (family === "in-addr") {
    return labels.length === 4 && parseIpv4(labels.join(".")) !== undefined ? labels.join(".") : null;
  }
  if (family !== "ip6" || labels.length !== 32 || !labels.every((label) => /^[\da-f]$/i.test(label))) return null;
  return Array.from({ length: 16 }, (_, i) => parseInt(`${labels[2 * i]}${labels[2 * i + 1]}`, 16)).join(".");
}

/** Returns the reverse lookup name of `address`, or null if it is not an IP address. */
export function reverseName(address: string): Name | null {
  const bytes = addressBytes(address);
  if (bytes === null) return null;
  if (bytes.length === 4) return [...bytes].map(String).reverse().concat("in-addr", "arpa");
  return [...bytes].flatMap((byte) => [(byte >> 4).toString(16), (byte & 15).toString(16)]).reverse()
    .concat("ip6", "arpa");
}

/** Returns the reverse zones that cover a range exactly. There are several if its prefix ends within a label. */
export function reverseZones(range: CidrValue): Name[] {
  const { address: { bits, width }, prefix } = clearHostBits(range);
  const labelBits = width === 32 ? 8 : 4;
  const labels = Math.ceil(prefix / labelBits);
  return Array.from({ length: 2 ** (labels * labelBits - prefix) }, (_, i) => {
    const first = new IpValue(bits + (BigInt(i) << BigInt(width - labels * labelBits)), width);
    return reverseName(ipText(first))?.slice(-2 - labels) ?? [];
  });
}

export function isReverseName(name: Name): boolean {
  return name.at(-1)?.toLowerCase() === "arpa" && /^(in-addr|ip6)$/i.test(name.at(-2) ?? "");
}
