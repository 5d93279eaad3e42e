import { createWorld, installTripwires } from "../../../platform/sim/mod.ts";
import { type Dialect, type Host, newFileSystem, Shell, type ShellProgram } from "./mod.ts";

export interface ShellOutcome {
  /** The exit code of the last line, or null if a line was still running after a virtual minute. */
  code: number | null;
  stdout: string;
  stderr: string;
  readonly notModelled: string[];
}

/** Types lines into a new shell in virtual time. Its directory is empty, and its host lacks the program `nothing`. */
export async function typeLines(
  lines: readonly string[],
  { dialect = "bash", programs = {} }: { dialect?: Dialect; programs?: Record<string, ShellProgram> } = {},
): Promise<ShellOutcome> {
  const world = createWorld({ seed: 1 });
  using _tripwires = installTripwires();
  const { platform } = world.host("shell");
  const files = newFileSystem(platform);
  await files.mkdir("/work");
  const lacks = (name: string) => name === "nothing";
  const host: Host = { platform, files, programs: new Map(Object.entries(programs)), sh: dialect, lacks };
  const shell = new Shell(host, { dialect, env: {}, cwd: "/work" });
  const outcome: ShellOutcome = { code: 0, stdout: "", stderr: "", notModelled: [] };
  for (const line of lines) {
    if (outcome.code === null || shell.hasExited) break;
    outcome.code = null;
    void shell.run(line, {
      stdin: "",
      signal: new AbortController().signal,
      stdout: (text) => outcome.stdout += text,
      stderr: (text) => outcome.stderr += text,
      notModelled: (what) => outcome.notModelled.push(what),
    }).then((code) => outcome.code = code);
    await world.runUntil(() => outcome.code !== null, world.nowMs + 60_000);
  }
  return outcome;
}
