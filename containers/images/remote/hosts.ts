import { parse as parseToml, TomlError } from "smol-toml";
import { isRecord } from "../../../base/json.ts";
import { type Disk, DiskError } from "../../../platform/mod.ts";
import { decodeUserFile } from "../documents.ts";
import { ImageError } from "../types.ts";

/** A server that may have a registry's images: the registry itself, or a mirror of it. */
export interface Endpoint {
  /** The base URL without a trailing slash, such as `https://registry-1.docker.io`. */
  readonly url: string;
  readonly isMirror: boolean;
  /** Whether it may resolve tags. Otherwise it is only queried by digest. */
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

/**
 * Returns a registry's mirrors followed by the registry itself. It reads containerd's `DIRECTORY/REGISTRY/hosts.toml`
 * and the Docker-style `*.crt` CA files next to it, from the first directory that has the registry.
 * @param note receives a warning for each unreadable directory that is skipped, such as a leftover /etc/docker
 */
export async function endpointsOf(
  disk: Disk,
  directories: readonly string[],
  registry: string,
  note: (text: string) => void = () => {},
): Promise<Endpoint[]> {
  for (const name of [registry, "_default"]) {
    for (const parent of directories) {
      const directory = `${parent}/${name}`;
      try {
        if ((await disk.stat(directory))?.isDirectory) return await readHosts(disk, directory, registry);
      } catch (error) {
        if (!(error instanceof DiskError && error.kind === "permission")) throw error;
        note(`${parent} was skipped: permission denied`);
      }
    }
  }
  return [{ url: serverOf(registry, false), isMirror: false, resolves: true, ca: "" }];
}

async function readHosts(disk: Disk, directory: string, registry: string): Promise<Endpoint[]> {
  const names = await disk.list(directory);
  const read = async (name: string) => {
    const path = name.startsWith("/") ? name : `${directory}/${name}`;
    return decodeUserFile(await disk.readFile(path), path);
  };
  const ca = (await Promise.all(names.filter((name) => name.endsWith(".crt")).map(read))).join("\n");
  const file = names.includes("hosts.toml") ? parseHosts(await read("hosts.toml"), `${directory}/hosts.toml`) : null;
  const endpoints: Endpoint[] = [];
  for (const { url, capabilities, authorities } of file?.hosts ?? []) {
    if (!capabilities.includes("pull")) continue;
    const hostCa = (await Promise.all(authorities.map(read))).join("\n");
    endpoints.push({ url, isMirror: true, resolves: capabilities.includes("resolve"), ca: `${ca}\n${hostCa}`.trim() });
  }
  const server = file?.server ?? serverOf(registry, ca !== "");
  const serverEndpoint = endpoints.find(({ url }) => url === server);
  if (serverEndpoint !== undefined) {
    return endpoints.map((each) => each === serverEndpoint ? { ...each, isMirror: false } : each);
  }
  const own = await Promise.all((file?.authorities ?? []).map(read));
  return [...endpoints, { url: server, isMirror: false, resolves: true, ca: [ca, ...own].join("\n").trim() }];
}

interface HostsFile {
  readonly server: string | null;
  /** The CA certificates of the server. */
  readonly authorities: readonly string[];
  readonly hosts: readonly {
    readonly url: string;
    readonly capabilities: readonly string[];
    readonly authorities: readonly string[];
  }[];
}

/** Parses hosts.toml, ignoring unsupported keys such as `header`. @throws {ImageError} */
export function parseHosts(text: string, path: string): HostsFile {
  const file = tomlOf(text, path);
  /** Reads a string or a list of strings. Returns undefined if the key is absent. */
  function strings(table: Readonly<Record<string, unknown>>, key: string): string[] | undefined {
    const values = [table[key]].flat();
    if (table[key] === undefined) return undefined;
    if (values.every((value) => typeof value === "string")) return values;
    throw new ImageError("failed", `${path}: ${key} must be a string or a list of strings`);
  }
  function checked(table: unknown, name: string): Readonly<Record<string, unknown>> {
    if (!isRecord(table)) throw new ImageError("failed", `${path}: ${name} must be a table`);
    if (table.skip_verify !== true) return table;
    throw new ImageError("failed", `${path}: skip_verify is not supported: name the server's CA certificate in "ca"`);
  }
  const [server] = strings(checked(file, "the file"), "server") ?? [];
  return {
    server: server === undefined ? null : urlOf(server, path),
    authorities: strings(file, "ca") ?? [],
    hosts: Object.entries(checked(file.host ?? {}, "host")).map(([url, value]) => {
      const table = checked(value, `host."${url}"`);
      const capabilities = strings(table, "capabilities") ?? ["pull", "resolve", "push"];
      return { url: urlOf(url, path), capabilities, authorities: strings(table, "ca") ?? [] };
    }),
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
  return `${url.protocol}//${url.host}${url.pathname.replace(/\/(v2\/?)?$/, "")}`;
}
