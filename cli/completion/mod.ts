import { shellWord } from "../../base/shell.ts";
import type { Verb, VerbGroup } from "../verb.ts";
import { bashCompletion } from "./bash.ts";
import { fishCompletion } from "./fish.ts";
import { powershellCompletion } from "./powershell.ts";
import { type CommandNode, completionTable } from "./table.ts";
import { zshCompletion } from "./zsh.ts";

export type Shell = "bash" | "zsh" | "fish" | "powershell";

interface ShellSyntax {
  /** Returns the shell code that completes the command `name`. */
  readonly complete: (name: string, commands: readonly CommandNode[]) => string;
  readonly quoted: (word: string) => string;
  /** Returns shell code that defines `name` as a wrapper for `call`, unless such a command already exists. */
  readonly define: (name: string, call: string) => string;
}

const posix: Omit<ShellSyntax, "complete"> = {
  quoted: shellWord,
  define: (name, call) => `command -v ${name} >/dev/null || ${name}() { ${call} "$@"; }`,
};

const syntaxByShell: Readonly<Record<Shell, ShellSyntax>> = {
  bash: { ...posix, complete: bashCompletion },
  zsh: { ...posix, complete: zshCompletion },
  fish: {
    complete: fishCompletion,
    quoted: (word) => `'${word.replaceAll("\\", "\\\\").replaceAll("'", "\\'")}'`,
    define: (name, call) => `type -q ${name}; or function ${name}; ${call} $argv; end`,
  },
  powershell: {
    complete: powershellCompletion,
    quoted: (word) => `'${word.replaceAll("'", "''")}'`,
    define: (name, call) =>
      `if (-not (Get-Command ${name} -ErrorAction Ignore)) { function global:${name} { & ${call} @args } }`,
  },
};

/** Returns the shell completion script for the command `name`. @param command the argv that runs the CLI */
export function completionScript(
  shell: Shell,
  verbs: readonly (Verb | VerbGroup)[],
  { name, command }: { readonly name: string; readonly command: readonly string[] },
): string {
  const { complete, quoted, define } = syntaxByShell[shell];
  return `${define(name, command.map(quoted).join(" "))}\n${complete(name, completionTable(verbs))}`;
}
