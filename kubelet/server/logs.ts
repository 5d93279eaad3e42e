import { concatBytes, utf8 } from "../../base/bytes.ts";
import { parseTime } from "../../api/time.ts";
import { DiskError, type Timers } from "../../platform/mod.ts";
import { type LogLine, parseLogLine } from "../core/cri_log.ts";
import * as limits from "../limits.ts";
import { type ContainerRuntime, type LogChunk, type LogCursor, RuntimeError } from "../runtime/types.ts";

/** The PodLogOptions from the query of a containerLogs request. */
export interface LogOptions {
  readonly follow: boolean;
  /** -1 means all lines. */
  readonly tailLines: number;
  readonly timestamps: boolean;
  /** Lines older than this time, in milliseconds since the epoch, are skipped. */
  readonly sinceMs: number;
  /** Infinity means no limit. */
  readonly limitBytes: number;
  /** Includes the rotated files, which Kubernetes never serves. The log collector asks for this, without a tail. */
  readonly rotated?: boolean;
}

/** Parses the log options. Returns null if a number or time is invalid. */
export function parseLogOptions(query: URLSearchParams, now: number): LogOptions | null {
  const integerParam = (name: string, absent: number) => {
    const text = query.get(name);
    if (text === null || text === "") return absent;
    return /^\d{1,15}$/.test(text) ? Number(text) : NaN;
  };
  const sinceSeconds = integerParam("sinceSeconds", -1);
  const sinceTime = query.get("sinceTime") ?? "";
  const sinceMs = sinceSeconds >= 0 ? now - sinceSeconds * 1000 : sinceTime === "" ? -Infinity : parseTime(sinceTime);
  const options = {
    follow: isTrue(query.get("follow")),
    tailLines: integerParam("tailLines", -1),
    timestamps: isTrue(query.get("timestamps")),
    sinceMs: sinceMs ?? NaN,
    limitBytes: integerParam("limitBytes", Infinity),
    rotated: isTrue(query.get("rotated")),
  };
  const bad = [options.tailLines, options.sinceMs, options.limitBytes, sinceSeconds].some(Number.isNaN);
  return bad ? null : options;
}

export function isTrue(text: string | null): boolean {
  return text === "true" || text === "1";
}

const lineFeed = 10;

/** A log in CRI's format. */
export interface LogSource {
  /** Whether more may be written. */
  isRunning(): Promise<boolean>;
  flush(): Promise<void>;
  read(cursor: LogCursor | null): Promise<LogChunk>;
  /** Keeps the log from being removed until `read` resolves. */
  hold?(read: Promise<void>): void;
}

export function containerLog(runtime: ContainerRuntime, id: string): LogSource {
  return {
    isRunning: async () => (await runtime.listContainers()).some((each) => each.id === id && each.state !== "exited"),
    flush: () => runtime.flushLog(id),
    read: (cursor) => runtime.readLog(id, cursor),
    hold: (read) => runtime.holdLog?.(id, read),
  };
}

/** Yields batches of log lines. With `follow` it continues until the container exits. */
export async function* logLines(
  log: LogSource,
  options: {
    readonly follow: boolean;
    readonly from: LogCursor | null;
    readonly signal: AbortSignal;
    readonly everyMs?: number;
  },
  timers: Timers,
): AsyncGenerator<LogLine[]> {
  let cursor = options.from;
  while (!options.signal.aborted) {
    // Check the state before reading, so that the final read includes all of an exited container's output.
    const running = options.follow && await log.isRunning();
    await log.flush();
    for (;;) {
      const chunk = await log.read(cursor);
      cursor = chunk.cursor;
      if (chunk.bytes.length === 0) break;
      yield splitLines(chunk.bytes);
      if (options.signal.aborted) return;
    }
    if (!running) return;
    await timers.sleep(options.everyMs ?? limits.logFollowMs, options.signal).catch(() => {});
  }
}

function splitLines(bytes: Uint8Array): LogLine[] {
  const lines: LogLine[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = bytes.indexOf(lineFeed, at);
    const next = end < 0 ? bytes.length : end + 1;
    const line = parseLogLine(bytes.subarray(at, next));
    if (line !== null) lines.push(line);
    at = next;
  }
  return lines;
}

/** Reads to the current end of the log and returns that position. @param visit receives each batch of lines */
export async function readToLogEnd(
  log: LogSource,
  visit: (lines: LogLine[]) => void = () => {},
): Promise<LogCursor> {
  await log.flush();
  let chunk = await log.read(null);
  while (chunk.bytes.length > 0) {
    visit(splitLines(chunk.bytes));
    chunk = await log.read(chunk.cursor);
  }
  return chunk.cursor;
}

/** Returns the start of the oldest file that can have lines from `sinceMs` on. */
export async function startOfRotated(log: LogSource, sinceMs: number): Promise<LogCursor> {
  let chunk = await log.read(null);
  let { generation } = chunk.cursor;
  const oldest = Math.max(0, generation - (limits.maxLogFiles - 1));
  while (generation > oldest && (splitLines(chunk.bytes)[0]?.timeMs ?? Infinity) >= sinceMs) {
    chunk = await log.read({ generation: --generation, offset: 0 });
  }
  return { generation, offset: 0 };
}

/** Returns the body of `GET /containerLogs`, filtered and timestamped according to `options`. */
export function logBody(
  log: LogSource,
  options: LogOptions,
  deps: { readonly timers: Timers; readonly onEnd: () => void },
): ReadableStream<Uint8Array> {
  const abort = new AbortController();
  const chunks = filteredLog(log, options, abort.signal, deps.timers);
  const read = Promise.withResolvers<void>();
  if (options.follow) log.hold?.(read.promise);
  let ended = false;
  function end(): void {
    if (ended) return;
    ended = true;
    abort.abort(new Error("the log was read"));
    read.resolve();
    deps.onEnd();
  }
  return new ReadableStream({
    async pull(controller) {
      try {
        const { done, value } = await chunks.next();
        if (done !== true) return controller.enqueue(value);
        end();
        controller.close();
      } catch (error) {
        end();
        // A removed container ends the log normally. Other errors abort the stream, so the client sees the truncation.
        if (isGone(error)) controller.close();
        else controller.error(error);
      }
    },
    cancel: end,
  }, { highWaterMark: 0 });
}

/** Returns whether the error means that the container or its log file was removed. */
function isGone(error: unknown): boolean {
  return (error instanceof RuntimeError || error instanceof DiskError) && error.kind === "notFound";
}

async function* filteredLog(
  log: LogSource,
  options: LogOptions,
  signal: AbortSignal,
  timers: Timers,
): AsyncGenerator<Uint8Array> {
  let remainingBytes = options.limitBytes;
  let isContinuation = false;
  function render(lines: readonly LogLine[]): Uint8Array {
    const parts: Uint8Array[] = [];
    for (const line of lines) {
      if (remainingBytes <= 0) break;
      const text = options.timestamps && !isContinuation ? concatBytes([utf8(`${line.time} `), line.text]) : line.text;
      isContinuation = line.text.at(-1) !== lineFeed;
      parts.push(text.subarray(0, Math.min(text.length, remainingBytes)));
      remainingBytes -= text.length;
    }
    return concatBytes(parts);
  }
  let from: LogCursor | null = null;
  if (options.tailLines >= 0) {
    // At most one log file is read here, which bounds the lines that are kept.
    const last: LogLine[] = [];
    from = await readToLogEnd(log, (lines) => {
      for (const line of lines) if (line.timeMs >= options.sinceMs) last.push(line);
      if (last.length > options.tailLines) last.splice(0, last.length - options.tailLines);
    });
    const bytes = render(last);
    if (bytes.length > 0) yield bytes;
    if (!options.follow || remainingBytes <= 0) return;
  } else if (options.rotated) from = await startOfRotated(log, options.sinceMs);
  for await (const lines of logLines(log, { follow: options.follow, from, signal }, timers)) {
    const bytes = render(lines.filter((line) => line.timeMs >= options.sinceMs));
    if (bytes.length > 0) yield bytes;
    if (remainingBytes <= 0) return;
  }
}
