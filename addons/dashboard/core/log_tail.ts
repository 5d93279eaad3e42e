import { logCharsMax, logLinesMax } from "../limits.ts";

/** Appends `more` to a log and truncates the start to stay within the line and character limits. */
export function appendToLogTail(before: string, more: string): string {
  const all = (before + more).slice(-logCharsMax);
  let start = all.length - 1;
  for (let lines = 0; lines < logLinesMax; lines++) {
    if (start <= 0) return all;
    start = all.lastIndexOf("\n", start - 1);
  }
  return all.slice(start + 1);
}

/** Strips ANSI colour and cursor escape sequences. */
export function stripAnsi(log: string): string {
  // deno-lint-ignore no-control-regex -- they begin with ESC
  return log.replace(/\x1b\[[0-9;?]*[A-Za-z]/g, "");
}
