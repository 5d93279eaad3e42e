import type { HostPlatform } from "../images/host_platform.ts";
import type { Dockerfile } from "./dockerfile/types.ts";
import { expandVariables, WordError } from "./dockerfile/words.ts";
import { BuildError } from "./errors.ts";

/** The build arguments that are predefined, so they need no ARG before the first FROM. */
export const predefinedArgs: ReadonlySet<string> = new Set(["TARGET", "BUILD"].flatMap((side) => {
  return ["PLATFORM", "OS", "ARCH", "VARIANT"].map((what) => side + what);
}));

export function platformArgs({ os, architecture }: HostPlatform): [string, string][] {
  return ["TARGET", "BUILD"].flatMap((side): [string, string][] => [
    [`${side}PLATFORM`, `${os}/${architecture}`],
    [`${side}OS`, os],
    [`${side}ARCH`, architecture],
    [`${side}VARIANT`, ""],
  ]);
}

/** Evaluates the `ARG` instructions before the first `FROM`. Values in `given` override the defaults. */
export function globalArgsOf({ args, escape }: Dockerfile, given: ReadonlyMap<string, string>): Map<string, string> {
  const values = new Map<string, string>();
  for (const { name, value, line } of args) {
    const isKnown = (asked: string) => predefinedArgs.has(asked) ? given.get(asked) : undefined;
    const lookup = (asked: string) => values.get(asked) ?? isKnown(asked);
    const found = given.get(name) ?? (value === null ? undefined : expandWordAtLine(value, escape, lookup, line));
    if (found !== undefined) values.set(name, found);
  }
  return values;
}

/** @throws {BuildError} */
export function expandWordAtLine(
  word: string,
  escape: string,
  lookup: (name: string) => string | undefined,
  line: number,
): string {
  try {
    return expandVariables(word, escape, lookup);
  } catch (error) {
    if (error instanceof WordError) throw new BuildError(line, error.message, { cause: error });
    throw error;
  }
}

/** Parses SOURCE_DATE_EPOCH (null if unset): https://reproducible-builds.org/specs/source-date-epoch/ */
export function sourceDateEpochOf(args: ReadonlyMap<string, string>): number | null {
  const text = args.get("SOURCE_DATE_EPOCH");
  if (text === undefined || text === "") return null;
  if (/^\d{1,11}$/.test(text)) return Number(text);
  throw new BuildError(0, `SOURCE_DATE_EPOCH=${text} is not a number of seconds since 1970`);
}
