import { kebabCase, trimSpaceAndQuotes } from "../../base/values/mod.ts";
import type { Flag, Flags } from "../model/mod.ts";
import { defaultWaitMs } from "../system/mod.ts";
import { clusterOptions, type OptionValues } from "./options.ts";
import { duration } from "./value_types.ts";

export const nameFlag = {
  value: "<name>",
  help: "cluster name",
  parse: trimSpaceAndQuotes,
  variable: "SAUROPOD_NAME",
  default: "default",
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

/** The flags of `up` that a configuration file can also set: the cluster's options, and those of the command itself. */
export const configurableFlags = withEnvVariables({
  name: nameFlag,
  ...clusterOptions,
  wait: waitFlag,
  output: outputFlag,
  retain: { help: "keep the cluster's files and processes on failure, for debugging" },
});

type WithDefault = "workers" | "hollowNodes" | "runtime" | "timers";

/** The values of {@linkcode configurableFlags} once their defaults are filled in. */
export type UpFlags = OptionValues & { readonly [Name in WithDefault]: NonNullable<OptionValues[Name]> } & {
  readonly name: string;
  readonly wait: number;
  readonly output: "text" | "json";
  readonly retain: boolean;
};

/** Returns the value that each flag has when it is not given. */
export function defaultValues(flags: Flags): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(flags).map(([name, flag]) => [name, flag.value === undefined ? false : flag.default]),
  );
}

/** Gives each flag an environment variable, such as `SAUROPOD_CONTROL_PLANES`. */
function withEnvVariables<const F extends Flags>(flags: F): F {
  const variable = (name: string) => `SAUROPOD_${kebabCase(name).replaceAll("-", "_").toUpperCase()}`;
  const entries = Object.entries(flags).map(([name, flag]) => [name, { variable: variable(name), ...flag }]);
  return Object.fromEntries(entries); // The added property does not change the flags' value types.
}
