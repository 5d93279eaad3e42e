/** The commands of a story's containers, probes and hooks. Busybox runs the scripts, and the simulated runtime reads their arguments. */
import type { Run } from "./story.ts";

export const missingProgram = "/no/such/program";
const foreverMs = 9_999_000;

const runScript = `trap '[ $3 = never ] || { sleep $3; exit $4; }' TERM
sleep $1 & while kill -0 $! 2>/dev/null; do wait $!; done; exit $2`;

export function commandOfRun({ lastsMs, exitCode, afterSigtermMs, sigtermExitCode }: Run): string[] {
  const afterSigterm = afterSigtermMs === null ? "never" : afterSigtermMs / 1000;
  return ["sh", "-c", runScript, "sh", (lastsMs ?? foreverMs) / 1000, exitCode, afterSigterm, sigtermExitCode].map(
    String,
  );
}

/** @param takesMs null for a command that hangs */
export function commandOfExec(takesMs: number | null, exitCode: number): string[] {
  const script = exitCode === 0 ? "exec sleep $1" : "sleep $1; exit $2";
  return ["sh", "-c", script, "sh", (takesMs ?? foreverMs) / 1000, exitCode].map(String);
}

/** Reads what either of the functions above has written. */
export function parseCommand(command: readonly string[]): Run & { readonly lastsMs: number } {
  const [lasts, exitCode, afterSigterm, sigtermExitCode] = command.slice(4);
  return {
    lastsMs: Math.round(Number(lasts) * 1000),
    exitCode: Number(exitCode),
    afterSigtermMs: afterSigterm === "never" ? null : Math.round(Number(afterSigterm) * 1000),
    sigtermExitCode: Number(sigtermExitCode),
  };
}
