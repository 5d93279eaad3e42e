import type { Command } from "../../system/mod.ts";

/**
 * Wraps a command in a shell loop that restarts it. Helpers outside a rootless cluster's namespaces have no supervisor,
 * and a shell costs 1 MB where Deno costs 30. After five immediate exits in a row, the next fallback is used. The shell
 * leads the process group, so signalling the group stops both.
 */
export function wrapInRestartLoop(command: Command, ...fallbacks: readonly Command[]): Command {
  const commands = [command, ...fallbacks].map(({ program, args }) => [program, ...args]);
  // The script gets the commands as positional parameters, so they need no shell quoting.
  let number = 0;
  const calls = commands.map((words) => `keep ${words.map(() => `"\${${++number}}"`).join(" ")}`);
  return { program: "sh", args: ["-c", respawnFunction + calls.join("\n"), "sh", ...commands.flat()] };
}

const respawnFunction = `
keep() {
  early=0
  while [ $early -lt 5 ]; do
    began=$(date +%s)
    "$@"
    if [ $(($(date +%s) - began)) -lt 2 ]; then early=$((early + 1)); else early=0; fi
    sleep 0.2
  done
}
`;
