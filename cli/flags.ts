import { parseIntegerBetween } from "../base/values/mod.ts";
import type { Flag } from "../cluster/model/mod.ts";
import { parseObjectName, path, waitFlag } from "../cluster/options/mod.ts";

/** The flags that several verbs share. */

export const fileFlag = {
  value: "<file>",
  short: "-f",
  help:
    "configuration file in Sauropod's, kind's, k3d's or kwokctl's format (docs/configuration.md); - for standard input",
  parse: path,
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

export {
  duration,
  image,
  nameFlag,
  names,
  outputFlag,
  parseFraction,
  parseObjectName,
  parseWholeNumber,
  path,
  port,
  waitFlag,
} from "../cluster/options/mod.ts";

export function positiveIntegerParser(limit: number): (text: string) => number {
  return (text) => parseIntegerBetween(text, 1, limit);
}
