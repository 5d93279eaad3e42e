/** Runs the utilities of just-bash, and corrects or reports the uses in which they differ from the real ones. */
import type { ExecResult, ResolvedCommandContext } from "just-bash";
import { must } from "../../../base/assert.ts";
import { errorMessage } from "../../../base/errors.ts";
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
  const flags = args.filter((each) => /^-./.test(each));
  // BusyBox has few long options, and a date without a zone would be read in that of the visitor's machine.
  const hasLongOption = host.sh === "ash" && !["echo", "printf"].includes(name) &&
    flags.some((each) => /^--./.test(each));
  const readsDate = name === "date" && flags.some((each) => /^(-\w*[dr]|--[dr])/.test(each)) ||
    name === "printf" && /%\(/.test(args.join());
  const isDecoding = name === "base64" && flags.some((each) => /^--?d/.test(each));
  const lacksPadding = isDecoding && String(context.stdin).replace(/\s/g, "").length % 4 !== 0;
  const hasSortKey = name === "sort" && flags.some((each) => !/^-[nru]+$/.test(each));
  const hasPerlPattern = name === "grep" && host.sh === "ash" && flags.some((each) => each.includes("P"));
  // The library writes no backup, and accepts a substitution without its last delimiter.
  const isLaxSed = name === "sed" &&
    args.some((each) => /^(-i.|--in-place=)|^s(?<by>[/|#])((?!\k<by>).)*(\k<by>((?!\k<by>).)*)?$/.test(each));
  if (lacksPadding) {
    process.notModelled("the output of base64 up to an invalid input");
    return { ...silent(1), stderr: "base64: invalid input\n" };
  }
  if (hasLongOption || readsDate || hasSortKey || hasPerlPattern || isLaxSed) return silent(refuse(process));
  const result = await must(context.origCommand, "just-bash has the utility")(argumentsFor(process, dialect, context));
  // The real cut prints a line without the delimiter whole.
  const hasLostLine = name === "cut" && /(^|\n)\n/.test(result.stdout);
  if (hasLostLine || unsupportedUse.test(result.stderr)) return silent(refuse(process));
  if (
    name === "jq" && result.stdout === "" && result.exitCode === 0 &&
    args.some((each) => each.includes("[]") && !each.includes("select("))
  ) {
    process.stderr("jq: no output. The error for iterating over null is not modelled\n");
  }
  if (name === "ls" && flags.some((each) => /^-\w*l/.test(each))) {
    process.stderr("ls: the owners, modes, sizes and times of files are not modelled\n");
  }
  return {
    ...result,
    exitCode: name === "ls" && host.sh === "ash" ? Math.min(1, result.exitCode) : result.exitCode,
    stdout: correctedOutput(name, flags.join(), result.stdout),
    stderr: correctedErrors(withSystemErrorTexts(await withTrueCauses(result.stderr, context)), host.sh === "ash"),
  };
}

/** The library says of every file that it cannot read that the file does not exist. */
async function withTrueCauses(errors: string, { fs, cwd }: ResolvedCommandContext): Promise<string> {
  const lines = await Array.fromAsync(errors.split("\n"), async (line) => {
    const [, name, path] = /^(\w+): (.*): No such file or directory$/.exec(line) ?? [];
    if (path === undefined) return line;
    return await fs.readFile(fs.resolvePath(cwd, path)).then(
      () => line,
      (error) => `${name}: ${path}: ${errorMessage(error)}`,
    );
  });
  return lines.join("\n");
}

function correctedOutput(name: string, flags: string, text: string): string {
  if (name === "uniq" && /-\w*c/.test(flags)) {
    return text.replace(/^ *(\d+)/gm, (_, count: string) => count.padStart(7));
  }
  if (name !== "sort") return text;
  // The library sorts by the visitor's language, and a container by bytes.
  const keyOf = (line: string) => flags.includes("n") && Number(/^\s*-?\d*\.?\d+/.exec(line)?.[0]) || 0;
  const lines = text.split("\n").slice(0, -1).toSorted().toSorted((a, b) => keyOf(a) - keyOf(b));
  return (flags.includes("r") ? lines.toReversed() : lines).map((line) => `${line}\n`).join("");
}

function correctedErrors(text: string, isBusyBox: boolean): string {
  if (!isBusyBox) return text.replace(/^ls: (.*)(?=: No such)/gm, "ls: cannot access '$1'");
  return text.replace(/^(cat|tail): (.*)(?=: (No such|Permission))/gm, "$1: can't open '$2'")
    .replace(/^touch: cannot touch '(.*)'/gm, "touch: $1").replaceAll(": cannot ", ": can't ");
}

function argumentsFor({ name, args }: Process, dialect: Dialect, { env }: ResolvedCommandContext): string[] {
  // The echo of dash always expands escapes, and has only the option -n.
  if (name === "echo" && dialect === "dash") {
    return ["-ne", args[0] === "-n" ? args.slice(1).join(" ") : `${args.join(" ")}\n`];
  }
  // The library would use the time zone of the visitor's machine.
  return name === "date" && !env.has("TZ") ? ["-u", ...args] : [...args];
}
