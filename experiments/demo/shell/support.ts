/** Lists what the shell runs. Everything else is reported as not modelled. */
import type { CommandName } from "just-bash";
import { literalOf, nodesOf, type Script, type SyntaxNode } from "./syntax.ts";
import type { Dialect } from "./types.ts";

/** The utilities of just-bash that BusyBox and Debian both have. */
// deno-fmt-ignore
export const utilities: readonly CommandName[] = [
  "awk", "base64", "basename", "cat", "chmod", "cp", "cut", "date", "dirname", "echo", "egrep", "expr", "false",
  "fgrep", "find", "grep", "head", "ln", "ls", "mkdir", "mv", "printf", "pwd", "readlink", "rm", "rmdir", "sed", "seq",
  "sort", "tac", "tail", "tee", "touch", "tr", "true", "uniq", "wc",
];

/** A workstation has these as well. */
export const workstationUtilities: readonly CommandName[] = ["jq"];

// deno-fmt-ignore
export const builtIns: ReadonlySet<string> = new Set([
  ".", ":", "[", "alias", "break", "cd", "continue", "eval", "exit", "export", "let", "local", "read", "return", "set",
  "shift", "source", "test", "unalias", "unset",
]);

/** Real shells have these built in, so no host lacks them. */
// deno-fmt-ignore
export const otherBuiltIns: ReadonlySet<string> = new Set([
  "bg", "builtin", "command", "complete", "declare", "fg", "getopts", "hash", "history", "jobs", "kill", "readonly",
  "shopt", "trap", "type", "ulimit", "umask",
]);

const posixExpansions = ["DefaultValue", "AssignDefault", "ErrorIfUnset", "UseAlternative", "Length", "PatternRemoval"];
const expansionsOf = { dash: posixExpansions, ash: [...posixExpansions, "Substring", "PatternReplacement"] };

/** Returns what a script has that would not run as in the real shell. */
export function unsupportedSyntax(script: Script, dialect: Dialect): string | undefined {
  if (redirectsAcrossCd(script)) return "a redirection to a relative path around a cd";
  return nodesOf(script).values().map((node) => unsupported(node, dialect)).find((each) => each !== undefined);
}

/** The library resolves a target again when it writes, and so would overwrite a file in the other directory. */
function redirectsAcrossCd(script: Script): boolean {
  const nodes = nodesOf(script);
  const names = new Set(["cd", "eval", "source", "."]);
  const mayCd = (tree: SyntaxNode) =>
    nodesOf(tree).some((node) => node.type === "SimpleCommand" && names.has(literalOf(node.name) ?? ""));
  const functions = nodes.filter((node) => node.type === "FunctionDef");
  if (functions.some(mayCd)) { for (const { name } of functions) names.add(name); }
  return nodes.some((node) =>
    "redirections" in node &&
    node.redirections.some(({ operator, target }) =>
      operator.includes(">") && !(operator === ">&" ? /^\d$/ : /^\//).test(literalOf(target) ?? "")
    ) &&
    mayCd(node)
  );
}

/** Whether a script has a `cat` that copies the shell's own input to a file. */
export function copiesInputToFile({ statements }: Script): boolean {
  return statements.flatMap(({ pipelines }) => pipelines).some(({ commands: [first] }) =>
    first?.type === "SimpleCommand" && literalOf(first.name) === "cat" &&
    first.args.every((each) => literalOf(each) === "-") && first.redirections.length > 0 &&
    first.redirections.every(({ operator }) => !operator.startsWith("<"))
  );
}

/** Whether a script turns on the trace, which shows its commands as the rewriter has left them. */
export function enablesTrace(script: Script): boolean {
  return nodesOf(script).some((node) => setsOption(node, /^(-\w*x|xtrace)/));
}

function setsOption(node: SyntaxNode, option: RegExp): boolean {
  return node.type === "SimpleCommand" && literalOf(node.name) === "set" &&
    node.args.some((each) => option.test(literalOf(each) ?? ""));
}

const jobsWithoutOwner = "wait or a background job inside a pipe or a function";

function usesJobs(tree: SyntaxNode): boolean {
  return nodesOf(tree).some((node) =>
    node.type === "Statement" ? node.background : node.type === "SimpleCommand" && literalOf(node.name) === "wait"
  );
}

function unsupported(node: SyntaxNode, dialect: Dialect): string | undefined {
  switch (node.type) {
    // The library gives the commands of a pipe no subshell ID, and a function may be called in a pipe.
    case "FunctionDef":
      return usesJobs(node) ? jobsWithoutOwner : undefined;
    case "Pipeline":
      if (node.commands.length > 1 && usesJobs(node)) return jobsWithoutOwner;
      return node.timed ? "the keyword time" : undefined;
    case "ParameterExpansion":
      if (["$", "!", "PPID", "UID"].includes(node.parameter)) return `the variable $${node.parameter}`;
      if (dialect === "bash") return undefined;
      if (/^(BASH\w*|OSTYPE|SECONDS|EUID)$/.test(node.parameter)) return `$${node.parameter} in sh`;
      if (node.operation !== null && !expansionsOf[dialect].includes(node.operation.type)) {
        return `bash's own kind of expansion of $${node.parameter}, in sh,`;
      }
      return dialect === "dash" && node.parameter === "RANDOM" ? "$RANDOM in Debian's sh" : undefined;
    case "SimpleCommand": {
      const name = literalOf(node.name) ?? "";
      if (node.assignments.some(({ array }) => array !== null)) return "an array of the shell";
      if (dialect !== "bash" && node.assignments.some(({ append }) => append)) return "+= in sh";
      const used = nodesOf(node.args).flatMap((each) => each.type === "ParameterExpansion" ? [each.parameter] : []);
      if (node.assignments.some((each) => used.includes(each.name))) {
        return "a variable that is set before a command and used in its arguments";
      }
      if (dialect === "dash" && ["source", "let"].includes(name)) return `${name} in Debian's sh`;
      if (setsOption(node, /^-\w*C|noclobber/)) return "set -C";
      const hasDoubleEquals = ["[", "test"].includes(name) && node.args.some((each) => literalOf(each) === "==");
      if (dialect === "dash" && hasDoubleEquals) return "== in a test of Debian's sh";
      return name === "exec" && node.args.length === 0 ? "exec without a command" : undefined;
    }
    case "Redirection":
      if (node.target.type === "HereDoc" && node.target.terminated === false) {
        return "a here-document without its last line";
      }
      if (dialect === "dash" && node.operator.startsWith("&")) return `${node.operator} in Debian's sh`;
      return dialect !== "bash" && node.operator === "<<<" ? "<<< in sh" : undefined;
    case "ConditionalCommand":
      return dialect === "dash" ? "[[ in Debian's sh" : undefined;
    case "ArithmeticExpansion":
      // The library's numbers have 53 bits, which a power soon exceeds.
      if (JSON.stringify(node).includes('"operator":"**')) return "a power in the shell's arithmetic";
      // The library shifts numbers of 32 bits.
      return /"operator":"(<<|>>)/.test(JSON.stringify(node)) ? "a shift in the shell's arithmetic" : undefined;
    case "BraceExpansion":
      if (dialect !== "bash") return "a list in braces, such as {1..3}, in sh";
      return node.items.some((each) =>
          each.type === "Range" && Math.abs(Number(each.end) - Number(each.start)) >= 10_000
        )
        ? "a range of more than 10000 numbers"
        : undefined;
    case "CStyleFor":
    case "ArithmeticCommand":
    case "ProcessSubstitution":
      return dialect === "bash" ? undefined : "bash's own syntax, such as ((i++)), in sh";
    default:
      return undefined;
  }
}
