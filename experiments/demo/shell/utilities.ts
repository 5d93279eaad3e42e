/** Runs the utilities of just-bash, and corrects or reports the uses in which they differ from the real ones. */
import type { ExecResult, ResolvedCommandContext } from "just-bash";
import { must } from "../../../base/assert.ts";
import { withSystemErrorTexts } from "./files.ts";
import { refuse } from "./programs.ts";
import type { Dialect, Process } from "./types.ts";

/** These words of just-bash mean that it lacks something, which the real utility may well have. */
const unsupportedUse = /(invalid|unrecognized|unknown) (option|predicate|command)|not (supported|implemented)/i;

export function silent(exitCode: number): ExecResult {
  return { stdout: "", stderr: "", exitCode };
}

export async function runUtility(
  process: Process,
  dialect: Dialect,
  context: ResolvedCommandContext,
): Promise<ExecResult> {
  const { name, args, host } = process;
  const result = await must(context.origCommand, "just-bash has the utility")(argumentsFor(process, dialect, context));
  // The real cut prints a line without the delimiter whole.
  const hasLostLine = name === "cut" && /(^|\n)\n/.test(result.stdout);
  if (hasLostLine || unsupportedUse.test(result.stderr)) return silent(refuse(process));
  if (name === "ls" && args.some((each) => /^-\w*l/.test(each))) {
    process.stderr("ls: the owners, modes, sizes and times of files are not modelled\n");
  }
  const exitCode = name === "ls" && host.sh === "ash" ? Math.min(1, result.exitCode) : result.exitCode;
  return { ...result, exitCode, stderr: withSystemErrorTexts(result.stderr) };
}

function argumentsFor({ name, args }: Process, dialect: Dialect, { env }: ResolvedCommandContext): string[] {
  // The echo of dash always expands escapes, and has only the option -n.
  if (name === "echo" && dialect === "dash") {
    return ["-ne", args[0] === "-n" ? args.slice(1).join(" ") : `${args.join(" ")}\n`];
  }
  // The library would use the time zone of the visitor's machine.
  return name === "date" && !env.has("TZ") ? ["-u", ...args] : [...args];
}
