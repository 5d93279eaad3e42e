/** Reads one container's log through the API, and goes on where it stopped after a fault has broken the connection. */
import type { Pod } from "../../../api/gen/types.ts";
import { formatTime } from "../../../api/time.ts";
import { raceTimeout } from "../../../platform/async/mod.ts";
import * as limits from "../limits.ts";
import type { LogLine } from "../recording/rows.ts";
import type { Subject } from "../subjects/subject.ts";

const reconnectMs = 500;
/** A log that came to its end is that of an exited container, whose restart is announced. */
const exitedPollMs = 5_000;
/** A read to the end of a log is given up if it delivers nothing for this long. */
const silenceMs = 5_000;

/** A kubelet keeps four rotated files of up to 10 MiB, and skips in silence those that it removed before they were read. */
const backlogBytesMax = 32 * 2 ** 20;
/** A line of a log file also names its stream, as in `stdout F `. */
const lineOverheadBytes = 9;

type Reading = "follow" | "previous" | "rest";

export class LogFollower {
  /** Whether the kubelet has rotated lines away while the log could not be read. */
  hasGap = false;
  /** Whether the container wrote so much faster than its log was read that lines may have been rotated away. */
  wasOverrun = false;
  readonly #subject: Pick<Subject, "transport" | "platform">;
  readonly #path: string;
  readonly #onLine: (line: LogLine) => void;
  /** It is taken once, so that the lines of one batch get one time, and keep their order. */
  readonly #clockOffsetMs: number;
  readonly #stopped = new AbortController();
  readonly #following: Promise<void>;
  #connection = new AbortController();
  #hasRestarted = false;
  /** The present or last read that follows the log, and when it last delivered something. */
  #followed: Promise<unknown> = Promise.resolve();
  #heardAtMs = -Infinity;
  /** The timestamp of the last line, and the number of lines that had it. The kubelet stamps a batch of lines at once. */
  #last = { wallMs: -Infinity, count: 0 };

  /** @param onLine gets each line once, with a time of the monotonic clock */
  constructor(
    subject: Pick<Subject, "transport" | "platform">,
    { metadata }: Readonly<Pod>,
    container: string,
    onLine: (line: LogLine) => void,
  ) {
    this.#subject = subject;
    this.#path =
      `/api/v1/namespaces/${metadata?.namespace}/pods/${metadata?.name}/log?timestamps=true&container=${container}`;
    this.#onLine = onLine;
    this.#clockOffsetMs = subject.platform.clock.monotonic() - subject.platform.clock.now();
    this.#following = this.#follow();
  }

  /** Moves on to the container's next instance. A connection to a node that lost power would never end by itself. */
  noteRestart(): void {
    this.#hasRestarted = true;
    this.#connection.abort();
  }

  /** Stops following. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#following;
  }

  /**
   * Waits until the connection has delivered the whole log of a container that has exited, or has fallen silent. It follows
   * the log across rotations, whereas a new request begins with the newest file.
   */
  async catchUp(signal: AbortSignal): Promise<void> {
    const { clock, timers } = this.#subject.platform;
    const ended = this.#followed.then(() => true);
    while (!signal.aborted) {
      const sinceMs = clock.monotonic();
      if (await raceTimeout(timers, silenceMs, ended, () => false) || this.#heardAtMs < sinceMs) return;
    }
  }

  /** Stops following, and reads what is left. @returns whether that reached the end of the log */
  async readRest(): Promise<boolean> {
    await this.stop();
    return await this.#read("rest", new AbortController().signal);
  }

  async #follow(): Promise<void> {
    const { signal: stopped } = this.#stopped;
    while (!stopped.aborted) {
      this.#connection = new AbortController();
      const signal = AbortSignal.any([stopped, this.#connection.signal]);
      if (this.#hasRestarted) {
        this.#hasRestarted = false;
        await this.#read("previous", signal);
      }
      const followed = this.#read("follow", signal);
      this.#followed = followed;
      const hasExited = await followed;
      await this.#subject.platform.timers.sleep(hasExited ? exitedPollMs : reconnectMs, signal).catch(() => {});
    }
  }

  /** @returns whether the response came whole. Faults make every error an expected one */
  async #read(reading: Reading, signal: AbortSignal): Promise<boolean> {
    const { transport, platform: { clock, timers } } = this.#subject;
    const since = this.#last.count === 0 ? "" : `&sinceTime=${formatTime(this.#last.wallMs)}`;
    const silent = new AbortController();
    const watchSilence = () => timers.schedule(silenceMs, () => reading === "follow" || silent.abort());
    let timer = watchSilence();
    try {
      const response = await transport(`${this.#path}${since}${reading === "rest" ? "" : `&${reading}=true`}`, {
        method: "GET",
        headers: {},
        stream: true,
        signal: AbortSignal.any([signal, silent.signal]),
      });
      if (!response.ok) {
        await response.body?.cancel();
        return false;
      }
      const take = this.#newReader();
      const splitter = new LineSplitter();
      const backlog = new Backlog();
      for await (const bytes of response.body ?? []) {
        timer.cancel();
        timer = watchSilence();
        this.#heardAtMs = clock.monotonic();
        const lines = splitter.push(bytes);
        lines.forEach(take);
        backlog.add(bytes.length + lineOverheadBytes * lines.length, this.#heardAtMs);
        this.wasOverrun ||= backlog.bytesSince(this.#last.wallMs + this.#clockOffsetMs) > backlogBytesMax;
      }
      splitter.end().forEach(take);
      return true;
    } catch {
      return false;
    } finally {
      timer.cancel();
    }
  }

  /** Returns a function for the lines of one response. `sinceTime` has whole seconds, so known lines come first. */
  #newReader(): (line: string) => void {
    const known = this.#last;
    let repeated = 0;
    let isNew = known.count === 0;
    return (line) => {
      const stampEnd = line.indexOf(" ");
      const wallMs = /^\d{4}-\d\d-\d\dT/.test(line) ? Date.parse(line.slice(0, stampEnd)) : NaN;
      // A line without a timestamp is a message of the kubelet.
      if (Number.isNaN(wallMs)) return;
      if (!isNew) {
        if (wallMs < known.wallMs || wallMs === known.wallMs && repeated++ < known.count) return;
        isNew = true;
        this.hasGap ||= repeated < known.count;
      }
      this.#last = { wallMs, count: wallMs === this.#last.wallMs ? this.#last.count + 1 : 1 };
      this.#onLine({ atMs: wallMs + this.#clockOffsetMs, text: line.slice(stampEnd + 1) });
    };
  }
}

/** Measures how far a reader has been behind: what arrives after a line was stamped, but before that line, was waiting. */
class Backlog {
  readonly #arrivals: { readonly atMs: number; readonly bytes: number }[] = [];
  #bytes = 0;

  add(bytes: number, atMs: number): void {
    this.#arrivals.push({ atMs, bytes });
    this.#bytes += bytes;
  }

  /** It forgets the earlier arrivals, so `atMs` must not decrease. */
  bytesSince(atMs: number): number {
    while ((this.#arrivals[0]?.atMs ?? Infinity) < atMs) this.#bytes -= this.#arrivals.shift()?.bytes ?? 0;
    return this.#bytes;
  }
}

/** Splits output into lines, and cuts those that are too long. */
export class LineSplitter {
  readonly #decoder = new TextDecoder();
  #partial = "";

  push(bytes: Uint8Array): string[] {
    const lines = (this.#partial + this.#decoder.decode(bytes, { stream: true })).split("\n")
      .map((line) => line.slice(0, limits.maxLineLength));
    this.#partial = lines.pop() ?? "";
    return lines.map((line) => line.replace(/\r$/, ""));
  }

  /** Returns the last line, if it had no line feed. */
  end(): string[] {
    return this.#partial === "" ? [] : this.push(Uint8Array.of(10));
  }
}
