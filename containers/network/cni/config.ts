/** Network configurations as administrators write them for the Container Network Interface (CNI 1.1, section 1). */

import { isRecord, tryParseJson } from "../../../base/json.ts";

/** The configuration of one plug-in, without the arguments that it gets for each pod. */
export type PluginConfig = Readonly<Record<string, unknown>> & { readonly type: string };

export interface NetworkConfig {
  readonly name: string;
  /** The version of the CNI protocol that is spoken to the plug-ins. */
  readonly version: string;
  /** In this order a pod is connected. */
  readonly plugins: readonly PluginConfig[];
  /** Whether the plug-ins may be asked if a pod is still connected. */
  readonly canCheck: boolean;
}

/** A problem with a configuration file or a plug-in. */
export class CniError extends Error {
  override readonly name = "CniError";
}

/** Oldest first. Those before know no chains. */
const versions = ["0.3.0", "0.3.1", "0.4.0", "1.0.0", "1.1.0"];
const firstWithCheck = "0.4.0";

/** Returns the configuration files among a directory's names, sorted. The first counts, as in containerd. */
export function configFiles(names: readonly string[]): string[] {
  return names.filter((name) => /\.(conf|conflist|json)$/.test(name)).sort();
}

/**
 * A list of plug-ins, or a single one as files of older days have it.
 * @param file for errors
 * @throws {CniError}
 */
export function parseNetworkConfig(text: string, file: string): NetworkConfig {
  const refuse = (why: string): never => {
    throw new CniError(`The CNI configuration ${file} is refused: ${why}`);
  };
  const config = parseObject(text) ?? refuse("it is no JSON object");
  const { name, plugins, disableCheck = false } = config;
  if (typeof name !== "string" || !/^[a-zA-Z0-9][\w.-]*$/.test(name)) {
    return refuse("its name must be letters, digits, and after the first one _ . -");
  }
  if (plugins === undefined && file.endsWith(".conflist")) return refuse("it has no list of plugins");
  const list: unknown = plugins ?? [config];
  if (!Array.isArray(list) || list.length === 0) return refuse("plugins must be a list of at least one");
  const version = versionOf(config) ??
    refuse(`its cniVersion ${JSON.stringify(config.cniVersion ?? "")} is not known: use one of ${versions.join(", ")}`);
  const isOff = [true, "true"].some((each) => each === disableCheck);
  if (!isOff && ![false, "false"].some((each) => each === disableCheck)) return refuse("disableCheck is true or false");
  return {
    name,
    version,
    plugins: list.map((each, index) => {
      if (isPlugin(each)) return each;
      return refuse(`plug-in ${index + 1} needs a type, the name of its program`);
    }),
    canCheck: !isOff && versions.indexOf(version) >= versions.indexOf(firstWithCheck),
  };
}

function parseObject(text: string): Record<string, unknown> | null {
  const value = tryParseJson(text);
  return isRecord(value) ? value : null;
}

/** The newest that both sides know; since 1.1 a configuration may name several. */
function versionOf({ cniVersion, cniVersions }: Record<string, unknown>): string | null {
  const offered: unknown[] = [cniVersion, ...Array.isArray(cniVersions) ? cniVersions : []];
  return versions.findLast((each) => offered.includes(each)) ?? null;
}

function isPlugin(value: unknown): value is PluginConfig {
  return isRecord(value) && isProgramName(value.type);
}

/** Programs of a plug-in's own, which it delegates to, among them. */
export function programsOf({ plugins }: NetworkConfig): string[] {
  return plugins.flatMap(({ type, ipam }) => isRecord(ipam) && isProgramName(ipam.type) ? [type, ipam.type] : [type]);
}

function isProgramName(value: unknown): value is string {
  return typeof value === "string" && /^[^/]+$/.test(value) && value !== "." && value !== "..";
}

/**
 * Builds the JSON that a plug-in reads from its standard input.
 * @param previous the result so far; null: there is none
 */
export function requestOf({ name, version }: NetworkConfig, plugin: PluginConfig, previous: unknown): string {
  const ofList = { name, cniVersion: version };
  return JSON.stringify({ ...plugin, ...ofList, ...(previous === null ? {} : { prevResult: previous }) });
}

/** The pod's own IPv4 address in the result of the last plug-in; null: it has none. */
export function addressIn(result: unknown): string | null {
  if (!isRecord(result) || !Array.isArray(result.ips)) return null;
  const interfaces = Array.isArray(result.interfaces) ? result.interfaces : [];
  for (const ip of result.ips) {
    if (!isRecord(ip)) continue;
    // Some belong to the machine's end.
    const holder: unknown = typeof ip.interface === "number" ? interfaces[ip.interface] : undefined;
    if (isRecord(holder) && (holder.sandbox ?? "") === "") continue;
    const [, address] = /^(\d+\.\d+\.\d+\.\d+)\/\d+$/.exec(String(ip.address)) ?? [];
    if (address !== undefined) return address;
  }
  return null;
}
