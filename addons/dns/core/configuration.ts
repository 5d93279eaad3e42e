import * as limits from "../limits.ts";
import { addressBytes } from "./addresses.ts";
import { type Block, CorefileError, type Directive, parseCorefile } from "./corefile.ts";
import { parseCacheDirective } from "./configuration_cache.ts";
import { parseForwardDirective } from "./configuration_forward.ts";
import { readDuration, readNumber, readZone, readZones } from "./directive_values.ts";
import { type Name, nameKey } from "./names.ts";
import { parseRewriteDirective } from "./rewrite.ts";
import type { ClusterSettings, Fallthrough, HostsSettings, ServerBlock, Settings } from "./settings.ts";

/** The supported directives of a server block, for the message that refuses others. */
const supportedPlugins =
  "errors, log, health, ready, kubernetes, prometheus, forward, cache, loop, reload, loadbalance, hosts, rewrite";

/** @throws {CorefileError} with the line and the unsupported or invalid directive */
export function settingsFromCorefile(text: string): Settings {
  if (text.length > limits.maxCorefileBytes) {
    throw new CorefileError(1, `the file has more than ${limits.maxCorefileBytes} characters`);
  }
  const parsed = parseCorefile(text);
  if (parsed.length === 0) throw new CorefileError(1, "there is no server block: begin with .:53 {");
  const shared = {
    healthPort: null,
    readyPort: null,
    metricsPort: null,
    lameduckMs: limits.lameduckMs,
    reload: false,
  };
  const settings: Mutable<Omit<Settings, "blocks">> = shared;
  const blocks: ServerBlock[] = [];
  for (const block of parsed) {
    for (const each of readBlock(block, settings)) {
      if (blocks.some(({ zone }) => nameKey(zone) === nameKey(each.zone))) {
        throw new CorefileError(block.line, `there are two server blocks for ${nameKey(each.zone)}`);
      }
      blocks.push(each);
    }
    if (blocks.length > limits.maxServerBlocks) {
      throw new CorefileError(block.line, `more than ${limits.maxServerBlocks} zones`);
    }
  }
  return { ...settings, blocks };
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

function readBlock({ keys, directives, line }: Block, settings: Mutable<Omit<Settings, "blocks">>): ServerBlock[] {
  const zones = keys.map((key) => readKey(key, line));
  const block: Mutable<Omit<ServerBlock, "zone">> = {
    errors: false,
    log: false,
    loadbalance: false,
    loop: false,
    cache: null,
    rewrites: [],
    hosts: null,
    cluster: null,
    forwards: [],
  };
  for (const directive of directives) {
    switch (directive.name) {
      case "errors":
      case "log":
      case "loop":
      case "loadbalance":
        block[directive.name] = true;
        break;
      case "health":
        settings.healthPort = readPort(directive, 8080);
        for (const option of directive.block) settings.lameduckMs = readDuration(requireOption(option, "lameduck"));
        break;
      case "ready":
        settings.readyPort = readPort(directive, 8181);
        break;
      case "prometheus":
        settings.metricsPort = readPort(directive, 9153);
        break;
      case "reload":
        // Changes are watched, so the interval is unused.
        if (directive.args.length > 0) readDuration({ ...directive, args: directive.args.slice(0, 1) });
        settings.reload = true;
        break;
      case "kubernetes":
        block.cluster = readCluster(directive, zones);
        break;
      case "forward":
        block.forwards = [...block.forwards, parseForwardDirective(directive)];
        break;
      case "cache":
        block.cache = parseCacheDirective(directive, zones);
        break;
      case "hosts":
        block.hosts = readHosts(directive, zones);
        break;
      case "rewrite":
        block.rewrites = [...block.rewrites, ...parseRewriteDirective(directive)];
        break;
      default:
        throw new CorefileError(directive.line, `"${directive.name}" is not served here; what is: ${supportedPlugins}`);
    }
  }
  return zones.map((zone) => ({ ...block, zone }));
}

/** Parses a server block key such as `.:53` or `dns://example.org`. */
function readKey(key: string, line: number): Name {
  const [, scheme, zone = "", port = "53"] = /^(?:([a-z]+):\/\/)?([^:/]*)(?::(\d+))?$/.exec(key) ?? [];
  if ((scheme ?? "dns") !== "dns") throw new CorefileError(line, `"${key}": only plain DNS is served, not ${scheme}`);
  if (port !== "53") throw new CorefileError(line, `"${key}": only port 53 is served`);
  return readZone(zone, line, key);
}

function requireOption(option: Directive, name: string): Directive {
  if (option.name === name) return option;
  throw new CorefileError(option.line, `"${option.name}" is unknown here: what may be said is ${name}`);
}

function readPort({ name, args, line }: Directive, otherwise: number): number {
  if (args.length === 0) return otherwise;
  const port = Number(/^[^:]*:(\d+)$/.exec(args[0] ?? "")?.[1]);
  if (args.length === 1 && port > 0 && port < 65_536) return port;
  throw new CorefileError(line, `"${args.join(" ")}" is no address for ${name}: write :${otherwise}`);
}

function readFallthrough({ args, line }: Directive): Fallthrough {
  return readZones(args, line, [[]]);
}

function readCluster({ args, block, line }: Directive, own: readonly Name[]): ClusterSettings {
  const cluster: Mutable<ClusterSettings> = {
    zones: readZones(args, line, own),
    clusterSetZones: [],
    pods: "disabled",
    ttlSeconds: 5,
    endpointPodNames: false,
    ignoreEmptyServices: false,
    namespaces: [],
    fallthrough: null,
  };
  for (const option of block) {
    const [first = ""] = option.args;
    switch (option.name) {
      case "pods":
        if (first !== "disabled" && first !== "insecure" && first !== "verified") {
          throw new CorefileError(option.line, `pods is disabled, insecure or verified, not "${first}"`);
        }
        cluster.pods = first;
        break;
      case "ttl":
        cluster.ttlSeconds = readNumber(first, option, 3600);
        break;
      case "endpoint_pod_names":
        cluster.endpointPodNames = true;
        break;
      case "ignore":
        if (first !== "empty_service") throw new CorefileError(option.line, `ignore "${first}": only empty_service`);
        cluster.ignoreEmptyServices = true;
        break;
      case "multicluster":
        cluster.clusterSetZones = readZones(option.args, option.line, []);
        if (!cluster.clusterSetZones.every((zone) => cluster.zones.some((each) => nameKey(each) === nameKey(zone)))) {
          throw new CorefileError(option.line, "the zones of multicluster must be zones of kubernetes too");
        }
        break;
      case "namespaces":
        cluster.namespaces = option.args;
        break;
      case "fallthrough":
        cluster.fallthrough = readFallthrough(option);
        break;
      default:
        throw new CorefileError(option.line, `kubernetes has no "${option.name}" here`);
    }
  }
  return cluster;
}

function readHosts({ args, block, line }: Directive, own: readonly Name[]): HostsSettings {
  const [path, ...zones] = args;
  const lines: string[] = [];
  const hosts: Mutable<HostsSettings> = {
    path: path ?? null,
    zones: readZones(zones, line, own),
    lines,
    ttlSeconds: 3600,
    reverse: true,
    fallthrough: null,
  };
  for (const option of block) {
    if (option.name === "ttl") hosts.ttlSeconds = readNumber(option.args[0], option, 65_535);
    else if (option.name === "no_reverse") hosts.reverse = false;
    else if (option.name === "fallthrough") hosts.fallthrough = readFallthrough(option);
    else if (option.name === "reload") readDuration(option); // Hosts are reloaded with the Corefile.
    else if (addressBytes(option.name) !== null) lines.push([option.name, ...option.args].join(" "));
    else throw new CorefileError(option.line, `"${option.name}" is no address, and no option of hosts`);
  }
  return hosts;
}
