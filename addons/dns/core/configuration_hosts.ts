import { fileReloadMs } from "../limits.ts";
import { addressBytes } from "./addresses.ts";
import type { Directive } from "./corefile.ts";
import { readDuration, readNumber, readZones } from "./directive_values.ts";
import { type Keywords, type Mutable, type Reading, readKeywords } from "./keywords.ts";
import { isInAnyZone, parseName } from "./names.ts";
import type { HostsSettings } from "./settings.ts";

export const defaultHostsPath = "/etc/hosts";

export const hostsOptions: Keywords<Mutable<HostsSettings>> = {
  ttl: { maxArgs: 1, read: (hosts, option) => hosts.ttlSeconds = readNumber(option.args[0], option, 65_535) },
  no_reverse: { maxArgs: 0, read: (hosts) => hosts.reverse = false },
  fallthrough: { maxArgs: Infinity, read: (hosts, { args, line }) => hosts.fallthrough = readZones(args, line, [[]]) },
  reload: {
    maxArgs: 1,
    read(hosts, option, reading) {
      const intervalMs = readDuration(option);
      hosts.reload = intervalMs > 0;
      if (intervalMs === 0 || intervalMs === fileReloadMs) return;
      reading.ignore(option.line, option.args[0] ?? "", `the file is read every ${fileReloadMs / 1000} s`);
    },
  },
};

/** Parses `hosts [FILE [ZONES...]] { ENTRIES AND OPTIONS }`. */
export function parseHostsDirective(given: Directive, reading: Reading): HostsSettings {
  const [path = defaultHostsPath, ...rest] = given.args;
  const zones = readZones(rest, given.line, reading.zones);
  const { entries = [], options = [] } = Object.groupBy(
    given.block,
    ({ name }) => addressBytes(name) === null ? "options" : "entries",
  );
  for (const { args, line } of entries) {
    for (const host of args) {
      const name = parseName(host);
      if (name === null || !isInAnyZone(name, zones)) reading.ignore(line, host, "it is no name in the zones of hosts");
    }
  }
  return readKeywords({ ...given, block: options }, hostsOptions, {
    path,
    reload: true,
    zones,
    lines: entries.map(({ name, args }) => [name, ...args].join(" ")),
    ttlSeconds: 3600,
    reverse: true,
    fallthrough: null,
  }, reading);
}
