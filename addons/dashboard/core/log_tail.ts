import { logCharsMax, logLinesMax } from "../limits.ts";

/** The end of a log after `more` has come, within bounds whatever a container writes. */
export function logTail(before: string, more: string): string {
  const all = (before + more).slice(-logCharsMax);
  let start = all.length - 1;
  for (let lines = 0; lines < logLinesMax; lines++) {
    if (start <= 0) return all;
    start = all.lastIndexOf("\n", start - 1);
  }
  return all.slice(start + 1);
}

/** Without the sequences that colour a terminal or move its cursor. */
export function plainText(log: string): string {
  // deno-lint-ignore no-control-regex -- they begin with ESC
  return log.replace(/\x1b\[[0-9;?]*[A-Za-z]/g, "");
}
