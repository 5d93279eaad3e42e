import type { HostPlatform } from "../images/host_platform.ts";
import type { Dockerfile } from "./dockerfile/types.ts";
import { expandVariables, WordError } from "./dockerfile/words.ts";
import { BuildError } from "./errors.ts";

/** Returns the build arguments that need no ARG before the first FROM. @param target the built stage's name */
export function predefinedArgs({ os, architecture }: HostPlatform, target: string): Map<string, string> {
  const platform = ["TARGET", "BUILD"].flatMap((side): [string, string][] => [
    [`${side}PLATFORM`, `${os}/${architecture}`],
    [`${side}OS`, os],
    [`${side}OSVERSION`, ""],
    [`${side}ARCH`, architecture],
    [`${side}VARIANT`, ""],
  ]);
  return new Map([...platform, ["TARGETSTAGE", target || "default"]]);
}

/** Evaluates the `ARG` instructions before the first `FROM`. Values in `given` override all others. */
export function globalArgsOf(
  { args, escape }: Dockerfile,
  predefined: ReadonlyMap<string, string>,
  given: ReadonlyMap<string, string>,
): Map<string, string> {
  const values = new Map([...predefined].map(([name, value]) => [name, given.get(name) ?? value]));
  for (const { name, value, line } of args) {
    const lookup = (asked: string) => values.get(asked);
    const found = given.get(name) ?? (value === null ? undefined : expandWordAtLine(value, escape, lookup, line));
    if (found !== undefined) values.set(name, found);
  }
  return values;
}

const proxyNames = ["HTTP_PROXY", "HTTPS_PROXY", "FTP_PROXY", "NO_PROXY", "ALL_PROXY"];

/** The proxy variables need no ARG, and are recorded neither in the image nor in the cache. */
export function isProxyArg(name: string): boolean {
  return proxyNames.includes(name.toUpperCase());
}

/** Returns the proxy variables of RUN. As in BuildKit, each one that is given is set in both cases. */
export function proxyEnvironmentOf(given: ReadonlyMap<string, string>): [string, string][] {
  return [...given].filter(([name, value]) => isProxyArg(name) && value !== "").sort(([a], [b]) => a < b ? -1 : 1)
    .flatMap(([name, value]) => [[name.toUpperCase(), value], [name.toLowerCase(), value]]);
}

/** @throws {BuildError} */
export function expandWordAtLine(
  word: string,
  escape: string,
  lookup: (name: string) => string | undefined,
  line: number,
  options: { readonly keepsQuotes?: boolean } = {},
): string {
  try {
    return expandVariables(word, escape, lookup, options);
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
