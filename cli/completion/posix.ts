import { shellWord } from "../../base/shell.ts";
import type { CommandNode, CompletionValues } from "./table.ts";

/** Generates the code, common to bash and zsh, that finds the current subcommand and the words that may follow it. */

/** The generated code sets `at` to the subcommand path found in `words`, skipping flags and their values. */
export function findSubcommandScript(commands: readonly CommandNode[]): string {
  const flagsWithValue = [...new Set(commands.flatMap(({ flags }) => flags.filter(({ value }) => value !== null)))]
    .flatMap(({ word, short }) => short === undefined ? [word] : [word, short]);
  return `  local at="" skip="" word
  for word in "\${words[@]}"; do
    if [[ -n $skip ]]; then skip=""; continue; fi
    case "$word" in
      ${[...new Set(flagsWithValue)].join("|")}) skip=1; continue ;;
      -*) continue ;;
    esac
    case "$at/$word" in
      ${commands.filter(({ at }) => at !== "").map(({ at }) => at).join("|")}) at="$at/$word" ;;
    esac
  done`;
}

/** Returns a shell `case` that completes the value of the flag before the cursor, using the code from `offer`. */
export function flagValueCaseScript(
  commands: readonly CommandNode[],
  offer: (values: CompletionValues) => string,
): string {
  const lines = commands.flatMap(({ at, flags }) =>
    flags.flatMap(({ word, short, value }) => {
      if (value === null) return [];
      const names = short === undefined ? [word] : [word, short];
      return [`    ${names.map((name) => shellWord(`${at} ${name}`)).join("|")}) ${offer(value)}; return ;;`];
    })
  );
  return ['  case "$at $before" in', ...lines, "  esac"].join("\n");
}

/** A shell expression that lists the cluster names without starting the CLI. */
export const clusterNamesScript =
  '$(cd "${SAUROPOD_HOME:-$HOME/.sauropod}" 2>/dev/null && ls -d */cluster.json 2>/dev/null | cut -d/ -f1)';
