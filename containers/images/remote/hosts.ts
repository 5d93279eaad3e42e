import { parse as parseToml, TomlError } from "smol-toml";
import { isRecord } from "../../../base/json.ts";
import { type Disk, DiskError } from "../../../platform/mod.ts";
import { decodeUserFile } from "../documents.ts";
import { ImageError } from "../types.ts";

/** A server that may have a registry's images: the registry itself, or a mirror of it. */
export interface Endpoint {
  /** The base URL without a trailing slash, such as `https://registry-1.docker.io`. */
  readonly url: string;
  /** The URL below which its repositories are, usually that of `/v2`. */
  readonly root: string;
  readonly isMirror: boolean;
  /** Whether it may be asked for manifests and blobs by their digests. */
  readonly pulls: boolean;
  /** Whether it may resolve tags. */
  readonly resolves: boolean;
  readonly ca: string;
}

/** Returns whether a registry is on loopback, where proxies are bypassed and plain HTTP is the default. */
export function isLoopback(registry: string): boolean {
  const host = registry.replace(/:[0-9]+$/, "");
  return host === "localhost" || host.endsWith(".localhost") || host === "[::1]" || /^127(\.[0-9]{1,3}){3}$/.test(host);
}

function serverOf(registry: string, hasAuthority: boolean): string {
  if (registry === "docker.io") return "https://registry-1.docker.io";
  return `${isLoopback(registry) && !hasAuthority ? "http" : "https"}://${registry}`;
}

export interface LookupOptions {
  /** Receives a warning for each unreadable directory that is skipped, such as a leftover /etc/docker. */
  readonly note: (text: string) => void;
  /** Receives a sentence for each setting that has no effect. */
  readonly ignore: (text: string) => void;
  readonly isPush: boolean;
}

/**
 * Returns a registry's mirrors followed by the registry itself. It reads containerd's `DIRECTORY/REGISTRY/hosts.toml`
 * and the Docker-style `*.crt` CA files next to it, from the first directory that has the registry.
 */
export async function endpointsOf(
  disk: Disk,
  directories: readonly string[],
  registry: string,
  options: LookupOptions,
): Promise<Endpoint[]> {
  // containerd also spells `host:5000` as `host_5000_`.
  const spellings = new Set([registry.replace(/:([0-9]+)$/, "_$1_"), registry]);
  for (const names of [spellings, ["_default"]]) {
    for (const parent of directories) {
      try {
        for (const directory of [...names].map((name) => `${parent}/${name}`)) {
          if ((await disk.stat(directory))?.isDirectory) return await readHosts(disk, directory, registry, options);
        }
      } catch (error) {
        if (!(error instanceof DiskError && error.kind === "permission")) throw error;
        options.note(`${parent} was skipped: permission denied`);
      }
    }
  }
  const url = serverOf(registry, false);
  return [{ url, root: `${url}/v2`, isMirror: false, pulls: true, resolves: true, ca: "" }];
}

async function readHosts(
  disk: Disk,
  directory: string,
  registry: string,
  { ignore, isPush }: LookupOptions,
): Promise<Endpoint[]> {
  const names = await disk.list(directory);
  const read = async (name: string) => {
    const path = name.startsWith("/") ? name : `${directory}/${name}`;
    return decodeUserFile(await disk.readFile(path), path);
  };
  const ca = (await Promise.all(names.filter((name) => name.endsWith(".crt")).map(read))).join("\n");
  for (const name of names.filter((name) => name.endsWith(".cert"))) {
    ignore(`${directory}/${name} is ignored: client certificates are not supported`);
  }
  const path = `${directory}/hosts.toml`;
  const file = parseHosts(names.includes("hosts.toml") ? await read("hosts.toml") : "", path);
  for (const key of file.ignored) ignore(`${path}: ${key} is ignored`);
  async function endpointOf(host: Host, isMirror: boolean): Promise<Endpoint> {
    const { url = serverOf(registry, ca !== ""), root = `${url}/v2`, capabilities, authorities } = host;
    if (isPush && capabilities.length > 0 && capabilities.includes("push") === isMirror) {
      ignore(`${path}: the capabilities of ${url} are ignored: a push goes to the server, and to no mirror`);
    }
    const can = (capability: string) => capabilities.length === 0 || capabilities.includes(capability);
    const own = await Promise.all(authorities.map(read));
    return { url, root, isMirror, pulls: can("pull"), resolves: can("resolve"), ca: [ca, ...own].join("\n").trim() };
  }
  // The server may have a table among the hosts, which then gives it its place in the order.
  const serverUrl = file.server.url ?? serverOf(registry, ca !== "");
  const server = file.hosts.find(({ url }) => url === serverUrl);
  const hosts = server === undefined ? [...file.hosts, file.server] : file.hosts;
  return await Promise.all(hosts.map((host) => {
    if (host !== server) return endpointOf(host, host !== file.server);
    // containerd falls back to the top-level settings, so the server can also do what those allow.
    const tables = [host, file.server];
    const capabilities = tables.some((each) => each.capabilities.length === 0)
      ? []
      : tables.flatMap((each) => each.capabilities);
    return endpointOf({ ...host, capabilities, authorities: tables.flatMap((each) => each.authorities) }, false);
  }));
}

interface Host {
  /** Absent if the file names no `server`. */
  readonly url?: string;
  /** The URL of the API, if `override_path` is set. */
  readonly root?: string;
  /** An empty list allows everything. */
  readonly capabilities: readonly string[];
  /** The files of its CA certificates. */
  readonly authorities: readonly string[];
}

interface HostsFile {
  readonly server: Host;
  readonly hosts: readonly Host[];
  /** The keys and values that have no effect, such as `header`. */
  readonly ignored: readonly string[];
}

/** The keys that are read, both in a host's table and at the top of the file. */
export const hostKeys: readonly string[] = ["ca", "capabilities", "override_path", "skip_verify"];

/** Parses hosts.toml. @throws {ImageError} */
export function parseHosts(text: string, path: string): HostsFile {
  const ignored = new Set<string>();
  function fail(why: string): never {
    throw new ImageError("failed", `${path}: ${why}`);
  }
  /** Reads a string or a list of strings. */
  function strings(value: unknown, key: string): string[] {
    const values = [value ?? []].flat();
    return values.every((each) => typeof each === "string")
      ? values
      : fail(`${key} must be a string or a list of strings`);
  }
  function hostOf(address: string | undefined, table: unknown): Host {
    if (!isRecord(table)) fail(`host."${address}" must be a table`);
    if (table.skip_verify === true) fail(`skip_verify is not supported: name the server's CA certificate in "ca"`);
    for (const [key, value] of Object.entries(table)) {
      const isFlag = key === "override_path" || key === "skip_verify";
      if (!hostKeys.includes(key) || isFlag && typeof value !== "boolean") ignored.add(key);
    }
    const capabilities = strings(table.capabilities, "capabilities").map((each) => each.toLowerCase());
    for (const each of capabilities) {
      if (!["pull", "resolve", "push"].includes(each)) ignored.add(`the capability ${each}`);
    }
    const settings = { capabilities, authorities: strings(table.ca, "ca") };
    if (address === undefined) return settings;
    const full = urlOf(address, path);
    return { ...settings, url: full.replace(/(?<!\/)\/v2$/, ""), ...table.override_path === true && { root: full } };
  }
  const { server, host = {}, ...top } = tomlOf(text, path);
  if (!isRecord(host)) fail("host must be a table");
  return {
    server: hostOf(strings(server, "server")[0], top),
    hosts: Object.entries(host).map(([address, table]) => hostOf(address, table)),
    ignored: [...ignored],
  };
}

function tomlOf(text: string, path: string): Readonly<Record<string, unknown>> {
  try {
    return parseToml(text.replaceAll(/\r\n?/g, "\n"));
  } catch (cause) {
    if (!(cause instanceof TomlError)) throw cause;
    throw new ImageError("failed", `${path}, line ${cause.line}: ${cause.message.split("\n")[0]}`, { cause });
  }
}

function urlOf(text: string, where: string): string {
  const url = URL.parse(text.includes("://") ? text : `https://${text}`);
  if (url === null || !["http:", "https:"].includes(url.protocol)) {
    throw new ImageError("failed", `${where}: ${JSON.stringify(text)} is not the URL of a server`);
  }
  return `${url.protocol}//${url.host}${url.pathname.replace(/\/$/, "")}`;
}
