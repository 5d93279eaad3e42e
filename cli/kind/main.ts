/** Emulates kind's command line. Every failure prints a line starting with `ERROR:` and exits with 1. */
import { CliError, exitCode } from "../../cluster/system/mod.ts";
import { runVerb } from "../frame.ts";
import { print, printNote, printProgress, quietEnvVar } from "../output.ts";
import type { Verb, VerbGroup } from "../verb.ts";
import { kindVerbs, kindVersion } from "./verbs.ts";

const program = { name: "kind", summary: "Sauropod's stand-in for kind: local clusters without Docker." };

export async function runKind(given: readonly string[]): Promise<number> {
  const { args, isQuiet } = normalizeKindArgs(given);
  if (isQuiet) Deno.env.set(quietEnvVar, "1");
  if (args[0] === "--version") {
    print(`kind version ${kindVersion}`);
    return exitCode.ok;
  }
  const code = await runVerb(kindVerbs.map(withKindErrors), args.length === 0 ? ["--help"] : args, program);
  return code === exitCode.ok ? code : exitCode.failed;
}

/** Extracts the global flags, and rewrites the syntax that Go's pflag accepts but commander does not. */
export function normalizeKindArgs(given: readonly string[]): { readonly args: string[]; readonly isQuiet: boolean } {
  const args: string[] = [];
  let isQuiet = false;
  for (let i = 0; i < given.length; i++) {
    const word = given[i] ?? "";
    if (word === "--") return { args: [...args, ...given.slice(i)], isQuiet };
    const [, flag, value = "true"] =
      /^(-q|--quiet|--retain|--internal|--all|--all-clusters|-A)(?:=(true|false|[01tf]))?$/i.exec(word) ?? [];
    const isOn = /^[t1]/i.test(value);
    if (flag === "-q" || flag === "--quiet") isQuiet = isOn;
    else if (flag !== undefined) args.push(...isOn ? [flag] : []);
    else if (/^(-v|--verbosity)$/.test(word) && /^\d+$/.test(given[i + 1] ?? "")) i++;
    else if (!/^(-v=?|--verbosity=)\d+$/.test(word)) args.push(word.replace(/^-n=/, "--name="));
  }
  return { args, isQuiet };
}

function withKindErrors<T extends Verb | VerbGroup>(each: T): T {
  if ("verbs" in each) return { ...each, verbs: each.verbs.map(withKindErrors) };
  const run: Verb["run"] = (...given) =>
    each.run(...given).catch((error) => {
      if (!(error instanceof CliError)) throw error;
      printProgress(`ERROR: ${error.message}`);
      if (error.hint !== undefined) printNote(error.hint);
      return exitCode.failed;
    });
  return { ...each, run };
}
