import { alignedDelayMs } from "../../../base/aligned_delay.ts";
import { concatBytes, emptyBytes, fromUtf8, utf8 } from "../../../base/bytes.ts";
import { Mutex } from "../../../platform/async/mod.ts";
import type { DiskFile, DiskWatch, Platform, Timer } from "../../../platform/mod.ts";
import { formatLog, type LogStream } from "../../core/cri_log.ts";
import * as limits from "../../limits.ts";
import { readIfPresent, readLogChunk } from "../../files.ts";
import type { LogChunk, LogCursor } from "../types.ts";

export type LogPumpDeps = Pick<Platform, "disk" | "clock" | "timers" | "log">;

/** Pauses and resumes a container, so that its output files can be truncated safely. */
export interface PauseControl {
  pause(): Promise<void>;
  resume(): Promise<void>;
}

const streams: readonly LogStream[] = ["stdout", "stderr"];
const lineFeed = 10;

/**
 * Copies a container's output into its CRI log. Containers write to plain files, because a pipe would break when the
 * kubelet exits. The files are polled while active and when the log is read, and watched while idle. Lines are
 * timestamped when they are copied. The read offsets are persisted, so a restarted kubelet resumes; after a crash, the
 * last batch may be duplicated.
 */
export class LogPump {
  readonly #directory: string;
  readonly #logPath: string;
  readonly #deps: LogPumpDeps;
  readonly #pauseControl: PauseControl;
  readonly #interactive: boolean;
  readonly #offsets: Record<LogStream, number> = { stdout: 0, stderr: 0 };
  readonly #raw: Partial<Record<LogStream, DiskFile>> = {};
  #log: DiskFile | null = null;
  #logBytes = 0;
  #generation = 0;
  #state: DiskFile | null = null;
  #timer: Timer | null = null;
  #watch: DiskWatch | null = null;
  #canWatch = true;
  readonly #mutex = new Mutex();
  #closed = false;
  #pollIntervalMs: number = limits.logPollBusyMs;

  /**
   * @param options.directory the container's directory
   * @param options.logPath the CRI log, in an existing directory; defaults to `log` in `directory`
   * @param options.interactive flushes unterminated lines too, so that attached clients see prompts
   */
  constructor(
    options: { directory: string; logPath?: string; interactive: boolean },
    pausing: PauseControl,
    deps: LogPumpDeps,
  ) {
    this.#directory = options.directory;
    this.#logPath = options.logPath ?? `${options.directory}/log`;
    this.#interactive = options.interactive;
    this.#pauseControl = pausing;
    this.#deps = deps;
  }

  /** Opens the files and starts polling, resuming from any saved offsets. */
  async open(): Promise<void> {
    const { disk } = this.#deps;
    const known = await readIfPresent(disk, `${this.#directory}/log.state`);
    if (known !== null) {
      const [out, err, generation] = fromUtf8(known).split(" ").map(Number);
      this.#offsets.stdout = out ?? 0;
      this.#offsets.stderr = err ?? 0;
      this.#generation = generation ?? 0;
    }
    for (const stream of streams) this.#raw[stream] = await disk.open(`${this.#directory}/${stream}`, { create: true });
    this.#log = await disk.open(this.#logPath, { create: true, truncate: known === null });
    this.#logBytes = await this.#log.size();
    this.#state = await disk.open(`${this.#directory}/log.state`, { create: true });
    this.#schedule();
  }

  /** Copies all output written so far. */
  flush(): Promise<void> {
    return this.#enqueue(() => this.#poll(false));
  }

  /** Copies the remaining output of an exited container, including an unterminated line, and closes the files. */
  finish(): Promise<void> {
    return this.#enqueue(async () => {
      await this.#poll(true);
      this.#close();
    });
  }

  /** Closes the files. The container may keep running. */
  stop(): Promise<void> {
    return this.#enqueue(async () => this.#close());
  }

  async read(cursor: LogCursor | null): Promise<LogChunk> {
    const { disk } = this.#deps;
    // Fast path without file access, because a client that follows an idle log polls ten times a second.
    if (cursor?.generation === this.#generation && cursor.offset === this.#logBytes) {
      return { bytes: emptyBytes, cursor };
    }
    let { generation, offset } = cursor ?? { generation: this.#generation, offset: 0 };
    for (;;) {
      const current = generation >= this.#generation;
      const bytes = await readLogChunk(disk, current ? this.#logPath : `${this.#logPath}.${generation}`, offset);
      // The file was renamed while it was read: read it again under its new name.
      if (current && generation < this.#generation) continue;
      const completeLines = bytes.subarray(0, bytes.lastIndexOf(lineFeed) + 1);
      if (completeLines.length > 0) {
        return { bytes: completeLines, cursor: { generation, offset: offset + completeLines.length } };
      }
      if (current) return { bytes: completeLines, cursor: { generation: this.#generation, offset } };
      generation++;
      offset = 0;
    }
  }

  /** Returns the total size of the log, its rotated files, and the raw output. */
  async size(): Promise<number> {
    const paths = [...this.#logFiles(), ...streams.map((stream) => `${this.#directory}/${stream}`)];
    const found = await Promise.all(paths.map((path) => this.#deps.disk.stat(path)));
    return found.reduce((sum, info) => sum + (info?.size ?? 0), 0);
  }

  /** Deletes the log files. Call it after {@linkcode stop}. */
  async removeLog(): Promise<void> {
    await Promise.all(this.#logFiles().map((path) => this.#deps.disk.remove(path)));
  }

  #logFiles(): string[] {
    const rotated = Math.min(this.#generation, limits.maxLogFiles - 1);
    return [
      this.#logPath,
      ...Array.from({ length: rotated }, (_, age) => `${this.#logPath}.${this.#generation - 1 - age}`),
    ];
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    return this.#mutex.run(async () => {
      if (!this.#closed) await work();
    });
  }

  #schedule(): void {
    if (this.#closed) return;
    const { clock, timers } = this.#deps;
    const isQuiet = this.#pollIntervalMs === limits.logPollQuietMs;
    // A new watch does not report what was written since the last poll, so one more poll follows it.
    const periodMs = isQuiet && this.#watch !== null ? limits.logPollWatchedMs : this.#pollIntervalMs;
    if (isQuiet && this.#canWatch) this.#watchOutput();
    this.#timer?.cancel();
    this.#timer = timers.schedule(
      isQuiet ? alignedDelayMs(clock.now(), periodMs) : periodMs,
      () => {
        this.flush().catch((error) => {
          // The disk is probably full. The output stays in its raw file, and the next poll retries.
          this.#deps.log.warn("failed to write the container log", {
            directory: this.#directory,
            error: String(error),
          });
        }).finally(() => this.#schedule());
      },
    );
  }

  /** Resumes polling at the next write. The watch then ends, because it would report every further write. */
  #watchOutput(): void {
    try {
      this.#watch ??= this.#deps.disk.watch?.(this.#directory, () => {
        this.#unwatch();
        this.#pollIntervalMs = limits.logPollBusyMs;
        this.#schedule();
      }) ?? null;
    } catch {
      this.#canWatch = false;
    }
  }

  #unwatch(): void {
    this.#watch?.close();
    this.#watch = null;
  }

  async #poll(final: boolean): Promise<void> {
    let busy = false;
    for (const stream of streams) {
      const file = this.#raw[stream];
      if (file === undefined) continue;
      const size = await file.size();
      if (size < limits.maxRawOutputBytes) {
        busy = await this.#drain(file, stream, size, final) || busy;
        continue;
      }
      busy = true;
      // Pause before draining, because a container can write faster than its output is copied.
      if (!final) await this.#pauseControl.pause();
      try {
        await this.#drain(file, stream, await file.size(), true);
        await file.truncate(0);
        this.#offsets[stream] = 0;
        await this.#saveState();
      } finally {
        if (!final) await this.#pauseControl.resume();
      }
    }
    this.#pollIntervalMs = busy ? limits.logPollBusyMs : Math.min(limits.logPollQuietMs, this.#pollIntervalMs * 2);
  }

  /** Copies raw output up to `end`. The fixed bound keeps a constantly writing container from blocking the pump. */
  async #drain(file: DiskFile, stream: LogStream, end: number, final: boolean): Promise<boolean> {
    let hasData = false;
    if (end < this.#offsets[stream]) this.#offsets[stream] = 0; // The file was truncated.
    while (this.#offsets[stream] < end) {
      const raw = await file.readAt(this.#offsets[stream], Math.min(limits.logChunkBytes, end - this.#offsets[stream]));
      const last = this.#offsets[stream] + raw.length >= end;
      const { lines, consumed } = formatLog(raw, stream, this.#deps.clock.now(), {
        final: (final || this.#interactive) && last,
        maxLineBytes: limits.maxLogLineBytes,
      });
      if (consumed === 0) break;
      await this.#append(concatBytes(lines));
      this.#offsets[stream] += consumed;
      await this.#saveState();
      hasData = true;
    }
    return hasData;
  }

  async #append(bytes: Uint8Array): Promise<void> {
    const { disk } = this.#deps;
    if (this.#log !== null && this.#logBytes > 0 && this.#logBytes + bytes.length > limits.maxLogFileBytes) {
      this.#log.close();
      await disk.rename(this.#logPath, `${this.#logPath}.${this.#generation}`);
      await disk.remove(`${this.#logPath}.${this.#generation - (limits.maxLogFiles - 1)}`);
      this.#generation++;
      this.#log = await disk.open(this.#logPath, { create: true, truncate: true });
      this.#logBytes = 0;
    }
    await this.#log?.writeAt(this.#logBytes, bytes);
    this.#logBytes += bytes.length;
  }

  async #saveState(): Promise<void> {
    const { stdout, stderr } = this.#offsets;
    await this.#state?.writeAt(0, utf8(`${stdout} ${stderr} ${this.#generation} `.padEnd(63) + "\n"));
  }

  #close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#timer?.cancel();
    this.#unwatch();
    for (const stream of streams) this.#raw[stream]?.close();
    this.#log?.close();
    this.#state?.close();
  }
}
