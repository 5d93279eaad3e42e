import { shellWord } from "../../base/shell.ts";
import { clusterNamesScript, findSubcommandScript, flagValueCaseScript } from "./posix.ts";
import type { CommandNode, CompletionValues, CompletionWord } from "./table.ts";

export function zshCompletion(name: string, commands: readonly CommandNode[]): string {
  const cases = commands.map(({ at, verbs, flags, argument }) => {
    const completions = [
      ...(verbs.length > 0 ? [`_describe verb "(${describeEntries(verbs)})"`] : []),
      ...(flags.length > 0 ? [`_describe -o flag "(${describeEntries(flags)})"`] : []),
      ...(argument === "anything" || argument.length === 0 ? [] : [completionFor(argument)]),
    ];
    return `    ${shellWord(at)}) ${completions.join("; ")} ;;`;
  });
  return `_${name}() {
  local before=\${words[CURRENT-1]} line=("\${words[@]}")
  if [[ $PREFIX == --*=* ]]; then before=\${PREFIX%%=*}; compset -P '*='; fi
  local words=("\${(@)line[2,CURRENT-1]}")
${findSubcommandScript(commands)}
${flagValueCaseScript(commands, completionFor)}
  case "$at" in
${cases.join("\n")}
  esac
}
type compdef >/dev/null || { autoload -Uz compinit && compinit }
compdef _${name} ${name}`;
}

/** Formats `word:description` pairs for a double-quoted zsh array, escaping colons and shell metacharacters. */
function describeEntries(words: readonly CompletionWord[]): string {
  return words.map(({ word, help }) => shellWord(`${word}:${help.replaceAll(":", "\\:")}`)).join(" ")
    .replaceAll(/["$`\\]/g, "\\$&");
}

function completionFor(values: CompletionValues): string {
  if (values === "files") return "_files";
  if (values === "clusters") return `compadd -- ${clusterNamesScript}`;
  return values === "anything" ? ":" : `compadd -- ${values.map(shellWord).join(" ")}`;
}
