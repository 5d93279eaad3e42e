import { logRepeatLimits } from "./limits.ts";
import { type LogRecord, LogRepeatLimiter } from "./log_repeats.ts";
import type { Log, LogFields, Platform } from "./mod.ts";

export type LogLevel = "debug" | "info" | "warn" | "error";

const order: readonly LogLevel[] = ["debug", "info", "warn", "error"];

export interface LogOptions {
  readonly component: string;
  readonly level: LogLevel;
  /** Milliseconds since the epoch. */
  readonly now: () => number;
  /** The clock that schedules the counts of repeated lines. Default: `now`. */
  readonly monotonic?: () => number;
  readonly sink: (line: string) => void;
}

/** Converts the values that JSON lacks: an error to its stack, and a bigint to its digits. */
function jsonReplacer(_key: string, value: unknown): unknown {
  if (value instanceof Error) {
    const text = value.stack ?? String(value);
    return value.cause === undefined ? text : `${text}\ncaused by: ${String(value.cause)}`;
  }
  return typeof value === "bigint" ? value.toString() : value;
}

function line(record: Readonly<Record<string, unknown>>): string {
  try {
    return JSON.stringify(record, jsonReplacer);
  } catch (error) {
    // A circular field must not crash the component that logs it.
    return JSON.stringify({ level: record.level, msg: record.msg, logError: String(error) });
  }
}

/** Writes JSON lines: time (RFC 3339), level, component, msg, fields. Above `debug`, {@linkcode LogRepeatLimiter} applies. */
export function createLog(options: LogOptions): Log {
  const { component, now, monotonic = now, sink } = options;
  const threshold = order.indexOf(options.level);
  const emit = (text: string) => sink(`{"time":"${new Date(now()).toISOString()}",${text.slice(1)}`);
  const repeats = new LogRepeatLimiter((record) => emit(line(record)));
  function write(level: LogLevel, msg: string, bound: LogFields, fields: LogFields | undefined): void {
    if (order.indexOf(level) < threshold) return;
    const record: LogRecord = { level, component, msg, ...bound, ...fields };
    const text = line(record);
    if (level === "debug" || repeats.admit(record, text, monotonic())) emit(text);
  }
  const logWith = (bound: LogFields): Log => ({
    debug: (message, fields) => write("debug", message, bound, fields),
    info: (message, fields) => write("info", message, bound, fields),
    warn: (message, fields) => write("warn", message, bound, fields),
    error: (message, fields) => write("error", message, bound, fields),
    with: (fields) => logWith({ ...bound, ...fields }),
    writeCounts: (which) => repeats.writeCounts(which === "all" ? Infinity : monotonic()),
  });
  return logWith({});
}

/** Periodically writes the due counts of repeated lines, even while nothing else is logged. It never stops. */
export function startRepeatCountFlusher({ log, timers }: Pick<Platform, "log" | "timers">): void {
  timers.schedule(logRepeatLimits.firstCountMs, () => {
    log.writeCounts?.("due");
    startRepeatCountFlusher({ log, timers });
  });
}
