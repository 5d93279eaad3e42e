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
  // BusyBox has no Perl patterns, and prints only the first match of a fixed string in a line.
  const needsGnuGrep = name === "grep" && host.sh === "ash" &&
    (hasFlag(args, "P") || hasFlag(args, "F") && hasFlag(args, "o"));
  // The library writes no backup, and accepts a substitution without its last delimiter.
  const isLaxSed = name === "sed" &&
    args.some((each) =>
      /^(-i.|--in-place=)|^s(?<by>[/|#])(\\.|(?!\k<by>)[^\\])*(\k<by>(\\.|(?!\k<by>)[^\\])*)?$/.test(each)
    );
  // The library takes \d for a digit, as only Perl does, and never matches the edge of a word.
  const hasOtherEscape = /^(e?grep|sed|awk)$/.test(name) && !(name === "grep" && hasFlag(args, "FP")) &&
    args.some((each) => /\\[dD<>]/.test(each.replaceAll("\\\\", "")));
  if (lacksPadding) {
    process.notModelled("the output of base64 up to an invalid input");
    return { ...silent(1), stderr: "base64: invalid input\n" };
  }
  if (hasLongOption || readsDate || hasSortKey || needsGnuGrep || isLaxSed || hasOtherEscape) {
    return silent(refuse(process));
  }
  const changesCase = name === "sed" && args.some((each) => /\\[ULul]/.test(each.replaceAll("\\\\", "")));
  if (changesCase || await hasRejectedOperand(process, context)) return silent(refuse(process));
  const failure = (text: string) => ({
    ...silent(1),
    stderr: correctedErrors(withSystemErrorTexts(text), host.sh === "ash"),
  });
  const targetError = name === "cp" || name === "mv" ? await targetErrorOf(process, context) : "";
  if (targetError !== "") return failure(targetError);
  const result = await must(context.origCommand, "just-bash has the utility")(argumentsFor(process, dialect, context));
  const hidden = name === "rm" && result.exitCode === 0 ? await removalErrorsOf(process, context) : "";
  if (hidden !== "") return failure(hidden);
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

function hasFlag(args: readonly string[], letters: string): boolean {
  return args.some((each) => new RegExp(`^-\\w*[${letters}]`).test(each));
}

function operandsOf(args: readonly string[]): string[] {
  return args.filter((each) => /^[^-]/.test(each));
}

/** Whether the real utility would reject an operand, with which the library would remove or overwrite files. */
async function hasRejectedOperand({ name, args }: Process, { fs, cwd }: ResolvedCommandContext): Promise<boolean> {
  if (/^(cp|mv|ln|mkdir|find)$/.test(name) && args.includes("")) return true;
  if (name !== "rm" && name !== "mv") return false;
  // The library does not check that the directory before a `..` exists.
  if (args.some((each) => /[^./]\/+\.\.\//.test(each))) return true;
  const operands = operandsOf(args);
  const target = name === "mv" ? operands.pop() : undefined;
  for (const path of operands) {
    const whole = fs.resolvePath(cwd, path);
    const stat = await fs.lstat(whole).catch(() => null);
    if (whole === "/" || /(^|\/)\.\.?\/*$/.test(path) || path.endsWith("/") && stat?.isDirectory === false) return true;
    if (target === undefined) continue;
    const replaced = fs.resolvePath(cwd, `${target}/${whole.replace(/.*\//, "")}`);
    if ((await fs.readdir(replaced).catch(() => [])).length > 0) return true;
  }
  return false;
}

/** The library drops the slash at the end of a target, and blames the source for a missing directory. */
async function targetErrorOf({ name, args }: Process, { fs, cwd }: ResolvedCommandContext): Promise<string> {
  const [source, target, ...others] = operandsOf(args);
  if (source === undefined || target === undefined || others.length > 0) return "";
  const [from, to, parent] = await Promise.all(
    [source, target, `${target}/..`].map((each) => fs.stat(fs.resolvePath(cwd, each)).catch(() => null)),
  );
  if (!from || to?.isDirectory) return "";
  const action = name === "mv" ? `move '${source}' to` : "create";
  if (!parent) return `${name}: cannot ${action} '${target}': No such file or directory\n`;
  const needsDirectory = /\/\.?$/.test(target) && (to || !from.isDirectory);
  return needsDirectory ? `${name}: cannot ${action} '${target}': Not a directory\n` : "";
}

/** The library's `rm -f` hides every error, so a second attempt asks why a file is still there. */
async function removalErrorsOf({ args }: Process, { fs, cwd }: ResolvedCommandContext): Promise<string> {
  if (!hasFlag(args, "f") || args.includes("--help")) return "";
  const errors = await Array.fromAsync(
    operandsOf(args),
    (path) =>
      fs.rm(fs.resolvePath(cwd, path), { force: true, recursive: hasFlag(args, "rR") })
        .then(() => "", (error) => `rm: cannot remove '${path}': ${errorMessage(error)}\n`),
  );
  return errors.join("");
}

/** The library says of every file that it cannot read that the file does not exist. */
async function withTrueCauses(errors: string, { fs, cwd }: ResolvedCommandContext): Promise<string> {
  const lines = await Array.fromAsync(errors.split("\n"), async (line) => {
    const [, name, path] = /^(\w+): (.*): No such file or directory$/.exec(line) ?? [];
    if (path === undefined) return line;
    const changed = name === "chmod" ? /'(.*)'/.exec(path)?.[1] : undefined;
    const whole = fs.resolvePath(cwd, changed ?? path);
    const attempt = changed ? fs.stat(whole).then(({ mode }) => fs.chmod(whole, mode)) : fs.readFile(whole);
    return await attempt.then(
      () => line,
      (error) => `${name}: ${changed ?? path}: ${errorMessage(error)}`,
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
  // The library's basic patterns lack these two operators.
  if (name === "grep" && !hasFlag(args, "EFP") && !args.some((each) => /^--(extended|fixed|perl)/.test(each))) {
    const intervals: Record<string, string> = { "\\+": "\\{1,\\}", "\\?": "\\{0,1\\}" };
    return args.map((each) =>
      each.replace(/^\^?\\.|\[[^\]]+\]|\\./g, (token, at) => at > 0 && intervals[token] || token)
    );
  }
  if (name === "jq" && (hasFlag(args, "j") || args.includes("--join-output"))) return ["-r", ...args];
  // The library would use the time zone of the visitor's machine.
  return name === "date" && !env.has("TZ") ? ["-u", ...args] : [...args];
}
