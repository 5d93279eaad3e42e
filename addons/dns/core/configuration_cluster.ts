import { CorefileError, type Directive } from "./corefile.ts";
import { readChoice, readNumber, readZones } from "./directive_values.ts";
import { type Keywords, type Mutable, type Reading, readKeywords } from "./keywords.ts";
import { nameKey } from "./names.ts";
import type { ClusterSettings } from "./settings.ts";

export const clusterOptions: Keywords<Mutable<ClusterSettings>> = {
  pods: {
    maxArgs: 1,
    read: (cluster, option) => cluster.pods = readChoice(option.args[0], option, ["disabled", "insecure", "verified"]),
  },
  ttl: { maxArgs: 1, read: (cluster, option) => cluster.ttlSeconds = readNumber(option.args[0], option, 3600) },
  endpoint_pod_names: { maxArgs: 0, read: (cluster) => cluster.endpointPodNames = true },
  ignore: {
    maxArgs: 1,
    read(cluster, option) {
      readChoice(option.args[0], option, ["empty_service"]);
      cluster.ignoreEmptyServices = true;
    },
  },
  multicluster: {
    maxArgs: Infinity,
    read(cluster, { args, line }) {
      cluster.clusterSetZones = readZones(args, line, []);
      if (!cluster.clusterSetZones.every((zone) => cluster.zones.some((each) => nameKey(each) === nameKey(zone)))) {
        throw new CorefileError(line, "the zones of multicluster must be zones of kubernetes too");
      }
    },
  },
  namespaces: { maxArgs: Infinity, read: (cluster, { args }) => cluster.namespaces = [...cluster.namespaces, ...args] },
  fallthrough: {
    maxArgs: Infinity,
    read: (cluster, { args, line }) => cluster.fallthrough = readZones(args, line, [[]]),
  },
};

/** Parses `kubernetes [ZONES...] { OPTIONS }`. */
export function parseKubernetesDirective(given: Directive, reading: Reading): ClusterSettings {
  return readKeywords(given, clusterOptions, {
    zones: readZones(given.args, given.line, reading.zones),
    clusterSetZones: [],
    pods: "disabled",
    ttlSeconds: 5,
    endpointPodNames: false,
    ignoreEmptyServices: false,
    namespaces: [],
    fallthrough: null,
  }, reading);
}
