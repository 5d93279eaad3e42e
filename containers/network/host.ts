import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { writeFile } from "../../platform/files.ts";
import type { Disk } from "../../platform/mod.ts";
import { ipv4Bytes, type Range } from "./addresses.ts";
import type { Route } from "./links.ts";

/** Access to the files in /proc that describe the machine's network. */

export type ProcFiles = Pick<Disk, "readFile" | "open" | "list">;

export interface KnownRange extends Range {
  /** `10.0.0.0/8` */
  readonly text: string;
}

/** Every range that the machine has a route for or an address in, of all routing tables; without default routes. */
export async function readRoutedRanges(disk: Pick<Disk, "readFile">): Promise<KnownRange[]> {
  return parseRoutedRanges(fromUtf8(await disk.readFile("/proc/net/fib_trie")));
}

/** @param text of /proc/net/fib_trie: each leaf is an address, its routes are in the lines below */
export function parseRoutedRanges(text: string): KnownRange[] {
  const found = new Map<string, KnownRange>();
  let leaf = "";
  for (const line of text.split("\n")) {
    const [, address] = /^\s*\|-- (\d+\.\d+\.\d+\.\d+)$/.exec(line) ?? [];
    const [, bits] = /^\s*\/(\d+) /.exec(line) ?? [];
    if (address !== undefined) leaf = address;
    // VPNs write their default route as two halves, 0.0.0.0/1 and 128.0.0.0/1, or as more parts.
    if (bits === undefined || leaf === "" || Number(bits) < 8 || Number(bits) > 32) continue;
    const key = `${leaf}/${bits}`;
    try {
      found.set(key, { address: ipv4Bytes(leaf), bits: Number(bits), text: key });
    } catch {
      leaf = ""; // Not an address after all.
    }
  }
  return [...found.values()];
}

export async function readLinkNames(disk: Pick<Disk, "readFile">): Promise<string[]> {
  const lines = fromUtf8(await disk.readFile("/proc/net/dev")).split("\n");
  return lines.flatMap((line) => /^\s*([^\s:]+):/.exec(line)?.[1] ?? []);
}

/** @param process whose network is meant: a pid */
export async function hasDefaultRoute(
  disk: Pick<Disk, "readFile">,
  process: number | "self" = "self",
): Promise<boolean> {
  return /^\S+\t00000000(\t\S+){5}\t00000000\t/m.test(fromUtf8(await disk.readFile(`/proc/${process}/net/route`)));
}

/** The main table's routes by a gateway; without the default route. */
export async function readGatewayRoutes(disk: Pick<Disk, "readFile">): Promise<(Route & { kind: "gateway" })[]> {
  return parseGatewayRoutes(fromUtf8(await disk.readFile("/proc/net/route")));
}

/** @param text of /proc/net/route: addresses are hexadecimal, their first byte last */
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

export interface Forwarding {
  /** Somebody else wants this machine to be a router, and says itself for whom. */
  readonly isRouter: boolean;
}

/**
 * Lets the machine pass packets on between its links. `ip_forward` stays as it was: it is the sign by which others (Docker,
 * libvirt) see whether they must see to it themselves, and protect the machine then; and by which this is taken back.
 */
export async function allowForwarding(disk: ProcFiles): Promise<Forwarding> {
  if (await isRouter(disk)) return { isRouter: true };
  await setForwarding(disk, "1");
  return { isRouter: false };
}

/** Leaves a machine alone that has meanwhile become a router. */
export async function endForwarding(disk: ProcFiles): Promise<void> {
  if (!await isRouter(disk)) await setForwarding(disk, "0");
}

export async function isRouter(disk: Pick<Disk, "readFile">): Promise<boolean> {
  return fromUtf8(await disk.readFile(`${ipv4Settings}/ip_forward`)).trim() === "1";
}

/** On every link there is, and on those to come. */
async function setForwarding(disk: ProcFiles, value: "0" | "1"): Promise<void> {
  for (const link of await disk.list(`${ipv4Settings}/conf`)) {
    if (link === "all") continue;
    const path = `${ipv4Settings}/conf/${link}/forwarding`;
    try {
      if (fromUtf8(await disk.readFile(path)).trim() === value) continue;
      await writeFile(disk, path, utf8(value), {});
    } catch (error) {
      // A link may have gone meanwhile.
      if ((await disk.list(`${ipv4Settings}/conf`)).includes(link)) throw error;
    }
  }
}
