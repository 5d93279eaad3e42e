import { quote } from "../../go_text.ts";
import { CelError, SemverValue, type Value } from "../values.ts";
import { instanceArgument, stringArgument } from "./arguments.ts";
import type { Functions } from "./types.ts";

const numeral = /^(0|[1-9]\d{0,18})$/;

/** Semantic Versioning 2.0.0 functions. @see apiserver pkg/cel/library SemverLib */
export const semverFunctions: Functions = {
  "semver": (args) => {
    const version = versionAt(args);
    if (version === undefined) throw new CelError(`not a semantic version: ${quote(stringArgument(args, 0))}`);
    return version;
  },
  "isSemver": (args) => versionAt(args) !== undefined,
  "_.major": (args) => instanceArgument(args, 0, SemverValue).parts[0] ?? 0n,
  "_.minor": (args) => instanceArgument(args, 0, SemverValue).parts[1] ?? 0n,
  "_.patch": (args) => instanceArgument(args, 0, SemverValue).parts[2] ?? 0n,
};

/** Parses the version argument. If the second argument is true, `v1.02` is normalized to 1.2.0. */
function versionAt(args: readonly Value[]): SemverValue | undefined {
  const lax = args[1] === true;
  const [, v, core = "", pre, build] =
    /^(v?)([\d.]+)(?:-([\dA-Za-z.-]+))?(?:\+([\dA-Za-z.-]+))?$/.exec(stringArgument(args, 0)) ?? [];
  const numbers = core.split(".").map((part) => lax ? part.replace(/^0+(?=\d)/, "") : part);
  while (lax && (pre ?? build) === undefined && numbers.length < 3) numbers.push("0");
  const parts = [...numbers, ...pre?.split(".") ?? []];
  if ((v === "v" && !lax) || numbers.length !== 3 || build?.split(".").includes("")) return undefined;
  if (!parts.every((part) => numeral.test(part) || /\D/.test(part))) return undefined;
  return new SemverValue(parts.map((part) => numeral.test(part) ? BigInt(part) : part));
}

export function compareSemvers({ parts: a }: SemverValue, { parts: b }: SemverValue): number {
  for (const [i, left] of a.entries()) {
    const right = b[i];
    if (right === undefined || left === right) continue;
    if (typeof left !== typeof right) return typeof left === "bigint" ? -1 : 1;
    return left < right ? -1 : 1;
  }
  // A release sorts after its pre-releases, and a longer pre-release sorts after its prefix.
  return Math.sign(Math.min(a.length, b.length) === 3 ? b.length - a.length : a.length - b.length);
}
