/**
 * Turns IP forwarding on per link, and restores the host's settings. `ip_forward` is never written: that would reset every
 * link and `accept_redirects`, and Docker and libvirt read it to decide whether to add their firewall rules.
 *
 * The kernel forwards for any value but 0, so a link's value also records who turned it on. Unlike a file, that record is
 * shared by all clusters of a network namespace, is inherited from `default`, and ends when others write the setting.
 */
import { utf8 } from "../../base/bytes.ts";
import { readText, writeFile } from "../../platform/files.ts";
import type { ProcFiles } from "./host.ts";
import { isOwnLink } from "./own_links.ts";

const ipv4Settings = "/proc/sys/net/ipv4";
const off = "0";
const onByHost = "1";
const onByCluster = "2";
/** Only `lo` gets this value, so that 1 on `lo` identifies an earlier release. */
const onByBoth = "3";

/** The links that belong to no cluster. The name `default` stands for those that do not exist yet. */
export interface ForwardingLinks {
  /** The links that the host forwards from by its own settings. */
  readonly byHost: readonly string[];
  /** The links that forward only so that pods get their replies. */
  readonly byCluster: readonly string[];
}

/** @returns null if other software has turned `ip_forward` on, and so manages the forwarding policy */
export async function enableForwarding(disk: ProcFiles): Promise<ForwardingLinks | null> {
  if (await isRouter(disk)) {
    for (const [link, value] of await readValues(disk, isOwnLink)) if (value === off) await write(disk, link, onByHost);
    return null;
  }
  await adoptEarlierForwarding(disk);
  const links = { byHost: [] as string[], byCluster: [] as string[] };
  for (const [link, value] of await readValues(disk)) {
    if (value === off) await write(disk, link, onByCluster);
    if (link === "lo" && value === onByHost) await write(disk, link, onByBoth);
    if (!isOwnLink(link)) links[value === off || value === onByCluster ? "byCluster" : "byHost"].push(link);
  }
  return links;
}

/** Marks the links that a running cluster of an earlier release has set to 1. It did so for all, and kept no record. */
export async function adoptEarlierForwarding(disk: ProcFiles): Promise<void> {
  // The links are listed first, because this release changes `lo` before it creates one.
  const links = await listLinks(disk);
  if (!links.some(isOwnLink)) return;
  const evidence = ["default", "lo"];
  for (const link of evidence) if (await read(disk, link) !== onByHost) return;
  if (await isRouter(disk)) return;
  for (const link of [...links.filter((each) => !evidence.includes(each)), ...evidence]) {
    await write(disk, link, onByCluster);
  }
}

/** Undoes {@linkcode enableForwarding}, unless a cluster still has links or `ip_forward` has been turned on. */
export async function restoreForwarding(disk: ProcFiles): Promise<void> {
  const values = await readValues(disk);
  if (values.some(([link]) => isOwnLink(link)) || await isRouter(disk)) return;
  for (const [link, value] of values) {
    if (value === onByCluster) await write(disk, link, off);
    if (value === onByBoth) await write(disk, link, onByHost);
  }
}

/** Returns a cluster's links that do not forward. Turning `ip_forward` off resets every link. */
export async function linksWithoutForwarding(disk: ProcFiles, prefix: string): Promise<string[]> {
  const values = await readValues(disk, (link) => link.startsWith(prefix) && isOwnLink(link));
  return values.flatMap(([link, value]) => value === off ? [link] : []);
}

async function isRouter(disk: ProcFiles): Promise<boolean> {
  return (await readText(disk, `${ipv4Settings}/ip_forward`)).trim() !== off;
}

async function listLinks(disk: ProcFiles): Promise<string[]> {
  return (await disk.list(`${ipv4Settings}/conf`)).filter((link) => link !== "all");
}

async function readValues(disk: ProcFiles, isWanted = (_link: string) => true): Promise<[string, string][]> {
  const values: [string, string][] = [];
  for (const link of (await listLinks(disk)).filter(isWanted)) {
    const value = await read(disk, link);
    if (value !== null) values.push([link, value]);
  }
  return values;
}

function read(disk: ProcFiles, link: string): Promise<string | null> {
  return withSetting(disk, link, async (path) => (await readText(disk, path)).trim());
}

async function write(disk: ProcFiles, link: string, value: string): Promise<void> {
  await withSetting(disk, link, (path) => writeFile(disk, path, utf8(value), {}));
}

/** Returns null if the link was deleted concurrently. */
async function withSetting<T>(disk: ProcFiles, link: string, use: (path: string) => Promise<T>): Promise<T | null> {
  try {
    return await use(`${ipv4Settings}/conf/${link}/forwarding`);
  } catch (error) {
    if ((await listLinks(disk)).includes(link)) throw error;
    return null;
  }
}
