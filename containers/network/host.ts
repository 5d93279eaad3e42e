import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { writeFile } from "../../platform/files.ts";
import type { Disk } from "../../platform/mod.ts";
import { ipv4Bytes, type Ipv4Cidr } from "./addresses.ts";
import type { Route } from "./links.ts";
import { linkNamePrefix } from "./own_links.ts";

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

const ipv4Settings = "/proc/sys/net/ipv4";

export interface ForwardingState {
  /** Whether other software had already enabled `ip_forward`, and so manages the forwarding policy. */
  readonly isRouter: boolean;
}

/**
 * Enables forwarding per interface and leaves the global `ip_forward` unchanged. Docker and libvirt read that flag to
 * decide whether to enable forwarding and add their firewall rules, and `disableForwarding` reads it to decide whether to
 * revert.
 */
export async function enableForwarding(disk: ProcFiles): Promise<ForwardingState> {
  const state = { isRouter: await isRouter(disk) };
  await setForwarding(disk, "1", state.isRouter ? linkNamePrefix : "");
  return state;
}

/** Returns the links with this prefix that do not forward. Turning `ip_forward` off resets every link. */
export async function linksWithoutForwarding(disk: ProcFiles, prefix: string): Promise<string[]> {
  const links = (await disk.list(`${ipv4Settings}/conf`)).filter((link) => link.startsWith(prefix));
  // A link may be deleted concurrently.
  const read = (link: string) => disk.readFile(`${ipv4Settings}/conf/${link}/forwarding`).then(fromUtf8, () => "");
  const values = await Promise.all(links.map(read));
  return links.filter((_, i) => values[i]?.trim() === "0");
}

/** Disables forwarding, unless other software has enabled `ip_forward` in the meantime. */
export async function disableForwarding(disk: ProcFiles): Promise<void> {
  if (!await isRouter(disk)) await setForwarding(disk, "0");
}

export async function isRouter(disk: Pick<Disk, "readFile">): Promise<boolean> {
  return fromUtf8(await disk.readFile(`${ipv4Settings}/ip_forward`)).trim() === "1";
}

async function setForwarding(disk: ProcFiles, value: "0" | "1", prefix = ""): Promise<void> {
  for (const link of await disk.list(`${ipv4Settings}/conf`)) {
    if (link === "all" || !link.startsWith(prefix)) continue;
    const path = `${ipv4Settings}/conf/${link}/forwarding`;
    try {
      if (fromUtf8(await disk.readFile(path)).trim() === value) continue;
      await writeFile(disk, path, utf8(value), {});
    } catch (error) {
      // Ignore the error if the interface was deleted concurrently.
      if ((await disk.list(`${ipv4Settings}/conf`)).includes(link)) throw error;
    }
  }
}
