import * as limits from "../limits.ts";
import { cacheOptions, parseCacheDirective } from "./configuration_cache.ts";
import { clusterOptions, parseKubernetesDirective } from "./configuration_cluster.ts";
import { forwardOptions, parseForwardDirective } from "./configuration_forward.ts";
import { hostsOptions, parseHostsDirective } from "./configuration_hosts.ts";
import { logOptions, parseLogDirective } from "./configuration_log.ts";
import { parseRewriteDirective } from "./configuration_rewrite.ts";
import { CorefileError, type Directive, type Environment, parseCorefile } from "./corefile.ts";
import { readDuration, readZone } from "./directive_values.ts";
import { type Keywords, type Mutable, type Reading, readKeywords } from "./keywords.ts";
import { type Name, nameKey } from "./names.ts";
import type { ServerBlock, Settings } from "./settings.ts";

export interface CorefileOptions {
  readonly environment?: Environment;
  /** Leaves out unsupported directives and options instead of refusing the file. */
  readonly skipsUnsupported?: boolean;
}

/** A server block that is being read, and the settings that all blocks share. */
interface Draft {
  readonly block: Mutable<Omit<ServerBlock, "zone">>;
  readonly server: { readonly httpPorts: number[]; lameduckMs: number; reload: boolean };
}

const healthOptions: Keywords<Draft> = {
  lameduck: { maxArgs: 1, read: ({ server }, option) => server.lameduckMs = readDuration(option) },
};

/** The directives of a server block. */
export const directives: Keywords<Draft> = {
  errors: { maxArgs: 0, read: ({ block }) => block.errors = true },
  log: {
    maxArgs: Infinity,
    options: logOptions,
    read: ({ block }, given, reading) => block.logs = [...block.logs, parseLogDirective(given, reading)],
  },
  health: {
    maxArgs: 1,
    options: healthOptions,
    read(draft, given, reading) {
      draft.server.httpPorts.push(readPort(given, 8080, reading));
      readKeywords(given, healthOptions, draft, reading);
    },
  },
  ready: { maxArgs: 1, read: ({ server }, given, reading) => server.httpPorts.push(readPort(given, 8181, reading)) },
  kubernetes: {
    maxArgs: Infinity,
    options: clusterOptions,
    isSingle: true,
    read: ({ block }, given, reading) => block.cluster = parseKubernetesDirective(given, reading),
  },
  prometheus: {
    maxArgs: 1,
    read: ({ server }, given, reading) => server.httpPorts.push(readPort(given, 9153, reading)),
  },
  forward: {
    maxArgs: Infinity,
    options: forwardOptions,
    read: ({ block }, given, reading) => block.forwards = [...block.forwards, parseForwardDirective(given, reading)],
  },
  cache: {
    maxArgs: Infinity,
    options: cacheOptions,
    isSingle: true,
    read: ({ block }, given, reading) => block.cache = parseCacheDirective(given, reading),
  },
  loop: { maxArgs: 0, read: ({ block }) => block.loop = true },
  reload: {
    maxArgs: Infinity,
    read({ server }, given, reading) {
      server.reload = true;
      if (given.args.length === 0) return;
      readDuration(given);
      reading.ignore(given.line, given.args.join(" "), "changes are applied at once");
    },
  },
  loadbalance: {
    maxArgs: 1,
    read({ block }, { args: [policy = "round_robin"], line }, reading) {
      block.loadbalance = true;
      if (policy !== "round_robin") reading.ignore(line, policy, "the policy is always round_robin");
    },
  },
  hosts: {
    maxArgs: Infinity,
    options: hostsOptions,
    isSingle: true,
    read: ({ block }, given, reading) => block.hosts = parseHostsDirective(given, reading),
  },
  rewrite: {
    maxArgs: Infinity,
    // The block of a rewrite holds rules, and no options.
    options: {},
    read: ({ block }, given, reading) => block.rewrites = [...block.rewrites, ...parseRewriteDirective(given, reading)],
  },
};

/** @throws {CorefileError} with the line and the unsupported or invalid directive */
export function settingsFromCorefile(text: string, options: CorefileOptions = {}): Settings {
  if (text.length > limits.maxCorefileBytes) {
    throw new CorefileError(1, `the file has more than ${limits.maxCorefileBytes} characters`);
  }
  const parsed = parseCorefile(text, options.environment ?? {}, options.skipsUnsupported);
  if (parsed.length === 0) throw new CorefileError(1, "there is no server block: begin with .:53 {");
  const server: Draft["server"] = { httpPorts: [], lameduckMs: limits.lameduckMs, reload: false };
  const notes: string[] = [];
  const reporting: Omit<Reading, "zones"> = {
    ignore(line, what, why) {
      if (notes.length < limits.maxNotes) notes.push(`line ${line}: "${what.slice(0, 80)}" has no effect: ${why}`);
    },
    unsupported(error) {
      if (!options.skipsUnsupported) throw error;
    },
  };
  const blocks = new Map<string, ServerBlock>();
  for (const { keys, directives: lines, line } of parsed) {
    const zones: Name[] = [];
    for (const key of keys) {
      if (blocks.size + zones.push(...readKey(key, line)) > limits.maxZones) {
        throw new CorefileError(line, `more than ${limits.maxZones} zones`);
      }
    }
    const draft = { block: emptyBlock(), server };
    readKeywords({ name: null, block: lines }, directives, draft, { ...reporting, zones });
    for (const zone of zones) {
      if (blocks.has(nameKey(zone))) throw new CorefileError(line, `there are two server blocks for ${nameKey(zone)}`);
      blocks.set(nameKey(zone), { ...draft.block, zone });
    }
  }
  return { ...server, notes, blocks: [...blocks.values()] };
}

function emptyBlock(): Draft["block"] {
  return {
    errors: false,
    logs: [],
    loadbalance: false,
    loop: false,
    cache: null,
    rewrites: [],
    hosts: null,
    cluster: null,
    forwards: [],
  };
}

/** Parses a server block key such as `.:53`, `dns://example.org` or `10.0.0.0/8`. */
function readKey(key: string, line: number): Name[] {
  const [, scheme = "dns", zone = "", port = "53"] = /^(?:([a-z0-9]+):\/\/)?(.*?)(?::(\d+))?$/.exec(key) ?? [];
  if (scheme !== "dns") throw new CorefileError(line, `"${key}": only plain DNS is served, not ${scheme}`);
  if (port !== "53") throw new CorefileError(line, `"${key}": only port 53 is served`);
  // CoreDNS takes `:53` for the root zone.
  return readZone(zone || ".", line, key);
}

function readPort({ name, args: [address], line }: Directive, otherwise: number, reading: Reading): number {
  if (address === undefined) return otherwise;
  const [, host = "", digits] = /^(\[[^\]]*\]|[^:]*):(\d+)$/.exec(address) ?? [];
  const port = Number(digits);
  if (!(port > 0 && port < 65_536)) {
    throw new CorefileError(line, `"${address}" is no address for ${name}: write :${otherwise}`);
  }
  if (!["", "0.0.0.0", "[::]"].includes(host)) reading.ignore(line, host, "every port is open on the pod's address");
  return port;
}
