/** Chooses the lines of a run's logs that its report shows. The files of `--out` have them all. */
import type { LogLine, LogRecording } from "../recording/rows.ts";

export interface LogExcerpt extends Pick<LogRecording, "kind" | "source"> {
  /** The log's path in the directory of `--out`. */
  readonly file: string;
  /** Each line has the number of the later ones that differ from it only in their digits, and so were left out. */
  readonly lines: readonly (LogLine & { readonly repeats: number })[];
  /** The lines of the run's time that are neither shown nor counted as repeats. */
  readonly omitted: number;
}

const linesOfLogMax = 200;
const linesOfRunMax = 2_000;
const lineLengthMax = 400;
const periodMs = 5_000;
/** A line that comes again after a longer pause is shown again. */
const repeatMs = 15_000;

export function excerptsOf(run: number, logs: readonly LogRecording[]): LogExcerpt[] {
  const linesMax = Math.min(linesOfLogMax, Math.ceil(linesOfRunMax / Math.max(1, logs.length)));
  return logs.map(({ kind, source, lines, dropped }, i) => {
    const file = logFileOf(run, i, source);
    // The plots show the operations.
    if (kind === "operations") return { kind, source, file, lines: [], omitted: 0 };
    // A pod's lines from before the run are in its file only.
    const shown = kind === "pod"
      ? withoutRepeats(lines.filter(({ atMs }) => atMs >= 0))
      : lines.map((line) => ({ ...line, repeats: 0 }));
    // A pod may say what matters at any time, and a command or a client does so at its end.
    const kept = kind === "pod" ? spreadOverTime(shown, linesMax) : shown.slice(-linesOfLogMax);
    return {
      kind,
      source,
      file,
      lines: kept.map(({ atMs, text, repeats }) => ({
        atMs: Math.round(atMs),
        text: plainText(text).slice(0, lineLengthMax),
        repeats,
      })),
      omitted: dropped + shown.length - kept.length,
    };
  });
}

/** The number keeps the files of two sources apart whose names differ only in characters that a file's cannot have. */
export function logFileOf(run: number, index: number, source: string): string {
  return `logs/run-${run}/${index + 1}-${source.replace(/[^\w.-]+/g, "_").slice(0, 100)}.log`;
}

/** Removes the colours and other control sequences of a terminal. */
export function plainText(text: string): string {
  return text.replace(/\p{Cc}\[[\d;?]*[A-Za-z]/gu, "").replace(/\p{Cc}/gu, " ");
}

/** Keeps the first lines of each period, so that a burst at one fault leaves room for what a pod says at the next. */
function spreadOverTime<T extends LogLine>(lines: readonly T[], linesMax: number): T[] {
  const periods = [...Map.groupBy(lines, ({ atMs }) => Math.floor(atMs / periodMs)).values()];
  const ranked = periods.flatMap((own) => own.map((line, rank) => ({ line, rank }))).sort((a, b) => a.rank - b.rank);
  const kept = new Set(ranked.slice(0, linesMax).map(({ line }) => line));
  return lines.filter((line) => kept.has(line));
}

function withoutRepeats(lines: readonly LogLine[]): (LogLine & { repeats: number })[] {
  const shown: (LogLine & { repeats: number })[] = [];
  const last = new Map<string, { readonly first: { repeats: number }; readonly atMs: number }>();
  for (const line of lines) {
    const shape = line.text.replace(/\d+/g, "0");
    const earlier = last.get(shape);
    if (earlier !== undefined && line.atMs - earlier.atMs < repeatMs) {
      earlier.first.repeats++;
      last.set(shape, { first: earlier.first, atMs: line.atMs });
    } else {
      const first = { ...line, repeats: 0 };
      shown.push(first);
      last.set(shape, { first, atMs: line.atMs });
    }
  }
  return shown;
}
