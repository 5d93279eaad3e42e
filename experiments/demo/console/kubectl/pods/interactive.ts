/** Connects the terminal to a shell in a container. */
import type { ContainerShell } from "../../../images/types.ts";
import { CommandError } from "../../types.ts";
import { failureText } from "../errors.ts";
import type { KubectlSession } from "../session.ts";

export const interactiveFlags = { stdin: { short: "-i" }, tty: { short: "-t" }, quiet: { short: "-q" } } as const;

/** Returns at once. `onExit` gets the shell's exit code, and a session on the streams of the line that ended it. */
export function enterShell(
  session: KubectlSession,
  shell: ContainerShell,
  onExit: (code: number, later: KubectlSession) => void | Promise<void>,
): void {
  let code = 0;
  session.context.enter({
    get prompt(): string {
      return shell.prompt;
    },
    get hasExited(): boolean {
      return shell.hasExited;
    },
    run: async (line, streams) => code = await shell.run(line, streams),
    async close(streams): Promise<void> {
      shell.close();
      try {
        await onExit(code, session.withStreams(streams));
      } catch (error) {
        throw new CommandError(failureText(error));
      }
    },
  });
}
