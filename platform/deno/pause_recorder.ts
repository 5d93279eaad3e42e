/** Records the pauses of this process, with which `bench` explains its slow pods. */
import { GCProfiler } from "node:v8";
import { fromUtf8 } from "../../base/bytes.ts";
import type { Platform } from "../mod.ts";
import type { Pause, PauseKind } from "../pauses.ts";

/** A sample costs about 30 µs, so a busy process spends under 0.5 % of its time on them. */
const sampleMs = 8;
const shortestPauseMs = 2;
/** Many short tasks are sampled sooner than this, so they do not count as a long one. */
const longTaskMs = 2 * sampleMs;
/** If the process has slept for longer since the last sample, the time of what happened meanwhile is unknown. */
const sleptMaxMs = 100;

/** Returns a function that reads a thread's milliseconds on a core and waiting for one. They are 0 without /proc. */
function schedstatReader(thread: number | string, stack: DisposableStack): () => [runMs: number, waitMs: number] {
  const buffer = new Uint8Array(80);
  let last: [number, number] = [0, 0];
  let file: Deno.FsFile | undefined;
  return () => {
    try {
      file ??= stack.use(Deno.openSync(`/proc/self/task/${thread}/schedstat`));
      file.seekSync(0, Deno.SeekMode.Start);
      const [run, wait] = fromUtf8(buffer.subarray(0, file.readSync(buffer) ?? 0)).split(" ");
      last = [Number(run) / 1e6, Number(wait) / 1e6];
    } catch {
      // The kernel keeps no such statistics, so only the other kinds of pause are recorded.
    }
    return last;
  };
}

function engineThreads(): string[] {
  const nameOf = (thread: string) => Deno.readTextFileSync(`/proc/self/task/${thread}/comm`);
  try {
    return [...Deno.readDirSync("/proc/self/task")].map(({ name }) => name)
      .filter((thread) => nameOf(thread).startsWith("V8 "));
  } catch {
    return [];
  }
}

/**
 * Returns `platform` with a clock that takes samples. A timer would wake an idle process and add to the CPU time that
 * `bench` reports, whereas a process reads its clock whenever it serves a request, and so right after a pause.
 */
export function recordPauses(platform: Platform, onPause: (pause: Pause) => void): Platform & Disposable {
  const stack = new DisposableStack();
  const readMain = schedstatReader(Deno.pid, stack);
  const readers = engineThreads().map((thread) => schedstatReader(thread, stack));
  const readEngine = () => readers.reduce((sum, read) => sum + read()[0], 0);
  const profiler = stack.adopt(new GCProfiler(), (each) => void each.stop());
  profiler.start();
  let last = { atMs: performance.now(), main: readMain(), engineMs: readEngine() };

  function reportPause(kind: PauseKind, tookMs: number): void {
    if (tookMs < (kind === "running" ? longTaskMs : shortestPauseMs)) return;
    onPause([kind, performance.timeOrigin + performance.now(), tookMs]);
  }

  function sample(atMs: number): void {
    const before = last;
    const collections = profiler.stop().statistics;
    profiler.start();
    last = { atMs, main: readMain(), engineMs: readEngine() };
    // Deno gives a collection's cost in nanoseconds, where Node gives microseconds.
    const gcMs = collections.reduce((sum, { cost }) => sum + cost / 1e6, 0);
    const runMs = last.main[0] - before.main[0];
    const waitMs = last.main[1] - before.main[1];
    if (atMs - before.atMs - Math.max(runMs + waitMs, gcMs) > sleptMaxMs) return;
    reportPause(collections.some(({ gcType }) => gcType === "MarkSweepCompact") ? "majorGc" : "minorGc", gcMs);
    reportPause("engineThreads", Math.min(last.engineMs - before.engineMs, atMs - before.atMs));
    reportPause("core", waitMs);
    reportPause("running", runMs - gcMs);
  }

  function monotonic(): number {
    const atMs = performance.now();
    if (atMs - last.atMs >= sampleMs && !stack.disposed) sample(atMs);
    return platform.clock.monotonic();
  }

  return { ...platform, clock: { ...platform.clock, monotonic }, reportPause, [Symbol.dispose]: () => stack.dispose() };
}
