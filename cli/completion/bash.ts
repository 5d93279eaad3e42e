import { shellWord } from "../../base/shell.ts";
import { clusterNamesScript, findSubcommandScript, flagValueCaseScript } from "./posix.ts";
import type { CommandNode, CompletionValues } from "./table.ts";

export function bashCompletion(name: string, commands: readonly CommandNode[]): string {
  const cases = commands.map(({ at, verbs, flags, argument }) => {
    const words = [...verbs, ...flags].map(({ word }) => word);
    const more = Array.isArray(argument) ? [...words, ...argument].join(" ") : words.join(" ");
    const files = argument === "files" ? '; [[ $current == -* ]] || COMPREPLY+=($(compgen -f -- "$current"))' : "";
    return `    ${shellWord(at)}) COMPREPLY=($(compgen -W ${shellWord(more)} -- "$current"))${files} ;;`;
  });
  return `_${name}() {
  # bash cuts --flag=value in three.
  local current=\${COMP_WORDS[COMP_CWORD]} before=\${COMP_WORDS[COMP_CWORD-1]}
  if [[ $current == "=" ]]; then current=""
  elif [[ $before == "=" ]]; then before=\${COMP_WORDS[COMP_CWORD-2]}; fi
  local words=("\${COMP_WORDS[@]:1:COMP_CWORD-1}")
${findSubcommandScript(commands)}
${flagValueCaseScript(commands, completionFor)}
  case "$at" in
${cases.join("\n")}
  esac
}
complete -o filenames -F _${name} ${name}`;
}

function completionFor(values: CompletionValues): string {
  if (values === "files") return 'COMPREPLY=($(compgen -f -- "$current"))';
  if (values === "clusters") return `COMPREPLY=($(compgen -W "${clusterNamesScript}" -- "$current"))`;
  return values === "anything"
    ? "COMPREPLY=()"
    : `COMPREPLY=($(compgen -W ${shellWord(values.join(" "))} -- "$current"))`;
}
