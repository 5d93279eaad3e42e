/** Network configurations as administrators write them for the Container Network Interface (CNI 1.1, section 1). */

import { isRecord, tryParseJson } from "../../../base/json.ts";

/** The configuration of one plug-in, without the arguments that it gets for each pod. */
export type PluginConfig = Readonly<Record<string, unknown>> & { readonly type: string };

export interface NetworkConfig {
  readonly name: string;
  readonly version: string;
  /** The plug-ins, in the order in which ADD calls them. */
  readonly plugins: readonly PluginConfig[];
  readonly canCheck: boolean;
}

export class CniError extends Error {
  override readonly name = "CniError";
}

/** The supported CNI versions, oldest first. Earlier ones have no plug-in chains. */
const versions = ["0.3.0", "0.3.1", "0.4.0", "1.0.0", "1.1.0"];
const firstWithCheck = "0.4.0";

/** Returns the configuration files among a directory's entries, sorted. As in containerd, the first is used. */
export function configFiles(names: readonly string[]): string[] {
  return names.filter((name) => /\.(conf|conflist|json)$/.test(name)).sort();
}

/** Parses a plug-in list, or a legacy single plug-in. @param file for error messages @throws {CniError} */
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
  const isDisabled = [true, "true"].some((each) => each === disableCheck);
  if (!isDisabled && ![false, "false"].some((each) => each === disableCheck)) {
    return refuse("disableCheck is true or false");
  }
  return {
    name,
    version,
    plugins: list.map((each, index) => {
      if (isPlugin(each)) return each;
      return refuse(`plug-in ${index + 1} needs a type, the name of its program`);
    }),
    canCheck: !isDisabled && versions.indexOf(version) >= versions.indexOf(firstWithCheck),
  };
}

function parseObject(text: string): Record<string, unknown> | null {
  const value = tryParseJson(text);
  return isRecord(value) ? value : null;
}

/** Returns the newest supported version that the configuration offers. Since CNI 1.1 it may list several. */
function versionOf({ cniVersion, cniVersions }: Record<string, unknown>): string | null {
  const offeredVersions: unknown[] = [cniVersion, ...Array.isArray(cniVersions) ? cniVersions : []];
  return versions.findLast((each) => offeredVersions.includes(each)) ?? null;
}

function isPlugin(value: unknown): value is PluginConfig {
  return isRecord(value) && isProgramName(value.type);
}

/** Returns the names of all executables that a network needs, including delegated IPAM plug-ins. */
export function pluginExecutables({ plugins }: NetworkConfig): string[] {
  return plugins.flatMap(({ type, ipam }) => isRecord(ipam) && isProgramName(ipam.type) ? [type, ipam.type] : [type]);
}

function isProgramName(value: unknown): value is string {
  return typeof value === "string" && /^[^/]+$/.test(value) && value !== "." && value !== "..";
}

/** Builds the JSON for a plug-in's standard input. @param previous the `prevResult`, or null */
export function pluginStdinJson({ name, version }: NetworkConfig, plugin: PluginConfig, previous: unknown): string {
  const listFields = { name, cniVersion: version };
  return JSON.stringify({ ...plugin, ...listFields, ...(previous === null ? {} : { prevResult: previous }) });
}

export function addressFromResult(result: unknown): string | null {
  if (!isRecord(result) || !Array.isArray(result.ips)) return null;
  const interfaces = Array.isArray(result.interfaces) ? result.interfaces : [];
  for (const ip of result.ips) {
    if (!isRecord(ip)) continue;
    // Skip addresses of host-side interfaces.
    const holder: unknown = typeof ip.interface === "number" ? interfaces[ip.interface] : undefined;
    if (isRecord(holder) && (holder.sandbox ?? "") === "") continue;
    const [, address] = /^(\d+\.\d+\.\d+\.\d+)\/\d+$/.exec(String(ip.address)) ?? [];
    if (address !== undefined) return address;
  }
  return null;
}
