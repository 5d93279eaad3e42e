import { fromUtf8 } from "../../base/bytes.ts";
import type { Disk } from "../../platform/mod.ts";
import { ipv4Bytes, type Ipv4Cidr } from "./addresses.ts";
import type { Route } from "./links.ts";

/** Access to the files in /proc that describe the machine's network. */

export type ProcFiles = Pick<Disk, "readFile" | "open" | "list">;

export interface RoutedRange extends Ipv4Cidr {
  /** The range in CIDR notation. */
  readonly text: string;
}

/** Returns the host's routed and local ranges from all routing tables, excluding default routes. */
export async function readRoutedRanges(disk: Pick<Disk, "readFile">): Promise<RoutedRange[]> {
  return parseRoutedRanges(fromUtf8(await disk.readFile("/proc/net/fib_trie")));
}

/** Parses /proc/net/fib_trie, in which each leaf is an address followed by one line per route. */
export function parseRoutedRanges(text: string): RoutedRange[] {
  const found = new Map<string, RoutedRange>();
  let leaf = "";
  for (const line of text.split("\n")) {
    const [, address] = /^\s*\|-- (\d+\.\d+\.\d+\.\d+)$/.exec(line) ?? [];
    const [, bits] = /^\s*\/(\d+) /.exec(line) ?? [];
    if (address !== undefined) leaf = address;
    // Skip very short prefixes: VPNs split their default route into parts such as 0.0.0.0/1 and 128.0.0.0/1.
    if (bits === undefined || leaf === "" || Number(bits) < 8 || Number(bits) > 32) continue;
    const key = `${leaf}/${bits}`;
    try {
      found.set(key, { address: ipv4Bytes(leaf), bits: Number(bits), text: key });
    } catch {
      leaf = ""; // The leaf is not a valid address.
    }
  }
  return [...found.values()];
}

export async function readLinkNames(disk: Pick<Disk, "readFile">): Promise<string[]> {
  const lines = fromUtf8(await disk.readFile("/proc/net/dev")).split("\n");
  return lines.flatMap((line) => /^\s*([^\s:]+):/.exec(line)?.[1] ?? []);
}

/** @param process the PID whose network namespace is checked */
export async function hasDefaultRoute(
  disk: Pick<Disk, "readFile">,
  process: number | "self" = "self",
): Promise<boolean> {
  return /^\S+\t00000000(\t\S+){5}\t00000000\t/m.test(fromUtf8(await disk.readFile(`/proc/${process}/net/route`)));
}

/** Returns the main table's gateway routes, excluding the default route. */
export async function readGatewayRoutes(disk: Pick<Disk, "readFile">): Promise<(Route & { kind: "gateway" })[]> {
  return parseGatewayRoutes(fromUtf8(await disk.readFile("/proc/net/route")));
}

/** Parses /proc/net/route, whose addresses are little-endian hexadecimal. */
export function parseGatewayRoutes(text: string): (Route & { kind: "gateway" })[] {
  return text.split("\n").flatMap((line) => {
    const [, to = "", gateway = "", , , , , mask = ""] = line.split("\t");
    if (![to, gateway, mask].every((each) => /^[0-9A-F]{8}$/.test(each))) return [];
    if (gateway === "00000000" || mask === "00000000") return [];
    const bytes = (hex: string) => Uint8Array.fromHex(hex).reverse();
    const bits = [...bytes(mask)].reduce((sum, byte) => sum + byte.toString(2).replaceAll("0", "").length, 0);
    return [{ kind: "gateway", to: { address: bytes(to), bits }, gateway: bytes(gateway) }];
  });
}
