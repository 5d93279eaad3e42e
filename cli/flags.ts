import { kebabCase, parseIntegerBetween, trimSpaceAndQuotes } from "../base/values/mod.ts";
import { defaultWaitMs } from "../cluster/system/mod.ts";
import type { StoreFlags } from "../cluster/host/store/mod.ts";
import type { Flag, Flags } from "../cluster/model/mod.ts";
import { duration, parseObjectName, path } from "../cluster/options/mod.ts";

/** The flags that several verbs share. */

export const nameFlag = {
  value: "<name>",
  help: "cluster name",
  parse: trimSpaceAndQuotes,
  variable: "SAUROPOD_NAME",
  default: "default",
} as const satisfies Flag;
export const fileFlag = {
  value: "<file>",
  short: "-f",
  help:
    "configuration file in Sauropod's, kind's, k3d's or kwokctl's format (docs/configuration.md); - for standard input",
  parse: path,
} as const satisfies Flag;
export const outputFlag = {
  value: "<format>",
  short: "-o",
  help: "output format",
  choices: ["text", "json"],
  default: "text",
} as const satisfies Flag;
export const waitFlag = {
  value: "<duration>",
  help: "how long to wait for readiness before failing",
  parse: duration,
  default: defaultWaitMs,
  defaultText: "60s",
} as const satisfies Flag;
/** The `--wait` flag for commands that do not wait for readiness. It only scales their timeouts. */
export const timeoutScalingWaitFlag = {
  ...waitFlag,
  help: "on a slow machine, a value above 60s extends every timeout in proportion",
} as const satisfies Flag;
export const namespaceFlag = {
  value: "<namespace>",
  short: "-n",
  help: "namespace of the pod",
  parse: parseObjectName,
  default: "default",
} as const satisfies Flag;
export const forceFlag = {
  help: "also delete pods that have no controller, or that a PodDisruptionBudget protects",
} as const satisfies Flag;

export const storeFlags = {
  autoCompactionMode: {
    value: "<mode>",
    help: "compaction mode of the store: periodic (the default, as in etcd) or revision",
  },
  autoCompactionRetention: {
    value: "<n>",
    help:
      "history that the store keeps: hours or a duration such as 30m, or a count in revision mode; 0 keeps all (default: 100000 revisions)",
  },
  quotaBackendBytes: {
    value: "<n>",
    help: "store size in bytes above which writes are refused; 0 for 2 GiB, negative for no quota",
  },
  corruptCheckTime: {
    value: "<duration>",
    help: "interval between corruption checks of the store's members, such as 1m; 0 disables them (default: 10s)",
  },
} as const satisfies Flags;

/** Gives each flag an environment variable, such as `SAUROPOD_CONTROL_PLANES`. */
export function withEnvVariables<const F extends Flags>(flags: F): F {
  const variable = (name: string) => `SAUROPOD_${kebabCase(name).replaceAll("-", "_").toUpperCase()}`;
  const entries = Object.entries(flags).map(([name, flag]) => [name, { variable: variable(name), ...flag }]);
  return Object.fromEntries(entries); // The added property does not change the flags' value types.
}

export function pickStoreFlags(given: StoreFlags): StoreFlags {
  const { autoCompactionMode, autoCompactionRetention, quotaBackendBytes, corruptCheckTime } = given;
  return { autoCompactionMode, autoCompactionRetention, quotaBackendBytes, corruptCheckTime };
}

export {
  duration,
  image,
  names,
  parseFraction,
  parseObjectName,
  parseWholeNumber,
  path,
  port,
} from "../cluster/options/mod.ts";

export function positiveIntegerParser(limit: number): (text: string) => number {
  return (text) => parseIntegerBetween(text, 1, limit);
}
