/** The flags with which the verbs that read manifests take them as `helm install` and `kubectl apply` do. */
import { parseObjectName, ValueError } from "../base/values/mod.ts";
import type { Flags } from "../cluster/model/mod.ts";
import { usageError } from "../cluster/system/mod.ts";
import { parseAssignments, parseNamespace } from "../experiments/input/option_values.ts";
import { path } from "./flags.ts";

/** As for helm, `-` is standard input. */
function valuesPath(text: string): string {
  return text === "-" ? "/dev/stdin" : path(text);
}

export const manifestFlags = {
  namespace: {
    value: "<namespace>",
    short: "-n",
    help: "the namespace of a chart's release, and of the manifests' objects that name none",
    parse: parseNamespace,
    defaultText: "default",
  },
  values: {
    value: "<file>",
    help: "a file of values for the chart, as for helm; repeatable",
    parse: (text: string, before: readonly string[] = []) => [...before, ...text.split(",").map(valuesPath)],
  },
  set: {
    value: "<key=value>",
    help: "a value for the chart, as for helm; repeatable",
    parse: (text: string, before: readonly string[] = []) => [...before, assignmentsOf(text)],
  },
  recursive: { short: "-R", help: "read a directory of manifests with its subdirectories" },
} as const satisfies Flags;

export const releaseFlags = {
  releaseName: {
    value: "<name>",
    help: "the name of the chart's release, which is upgraded if the cluster has it",
    parse: parseObjectName,
    defaultText: "release",
  },
  resetValues: { help: "upgrade with the chart's default values instead of the release's, as for helm" },
} as const satisfies Flags;

export const manifestFlagNames = ["namespace", "values", "set", "recursive"] as const;

/** The message for a flag's ValueError quotes the argument, which may be a password here. @throws CliError */
function assignmentsOf(text: string): string {
  try {
    return parseAssignments(text);
  } catch (cause) {
    throw cause instanceof ValueError ? usageError(`Invalid --set or --set-string: ${cause.message}`) : cause;
  }
}
