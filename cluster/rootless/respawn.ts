import type { Command } from "./namespaces.ts";

/**
 * What runs outside of a rootless cluster has no supervisor there: a few lines of shell start it again when it has ended, for
 * a megabyte instead of a Deno's thirty. What ends at once, time after time, cannot run here, and is given up for the next. The shell leads
 * their process group, so that a signal to the group ends both.
 */
export function respawning(command: Command, ...fallbacks: readonly Command[]): Command {
  const commands = [command, ...fallbacks].map(({ program, args }) => [program, ...args]);
  // The words stay arguments: the script names them by number.
  let number = 0;
  const calls = commands.map((words) => `keep ${words.map(() => `"\${${++number}}"`).join(" ")}`);
  return { program: "sh", args: ["-c", keep + calls.join("\n"), "sh", ...commands.flat()] };
}

const keep = `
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
