/** Runs simulations, several at once in worker threads if that is worth their start-up. */
import { pathToFileURL } from "node:url";
import { mapLimit, Semaphore } from "../../../platform/async/mod.ts";
import { programFile } from "../../../platform/program/mod.ts";
import { CliError, type ExitCode } from "../../../cluster/system/mod.ts";
import { must } from "../../../base/assert.ts";
import { driveRun, type RunOptions } from "./run.ts";
import type { Variant } from "../file/types.ts";
import type { RunRecording } from "../recording/rows.ts";
import { NeedsFullSimulation, virtualSubject, whyFileNeedsFull } from "../subjects/virtual.ts";

export type VirtualResponse =
  | { readonly recording: RunRecording }
  | { readonly error: string; readonly code: ExitCode | null };

export interface VirtualRunOptions extends Pick<RunOptions, "seed" | "signal"> {
  /** Runs the full simulation even where the abridged one would do. */
  readonly isFull?: boolean | undefined;
}

/** Runs the abridged simulation, and starts again with the full one if the run turns out to need it. */
export async function runVirtually(variant: Variant, options: VirtualRunOptions): Promise<RunRecording> {
  async function run(fullReason: string | null): Promise<RunRecording> {
    const { request } = must(variant.cluster, "a cluster");
    await using subject = await virtualSubject(request, variant.steps, options.seed, {
      isAbridged: fullReason === null,
    });
    const recording = await driveRun(subject, variant, options);
    const simulation = fullReason === null
      ? { simulation: "abridged" as const }
      : { simulation: "full" as const, fullReason };
    return { ...recording, setup: { ...recording.setup, ...simulation } };
  }
  try {
    return await run(options.isFull ? "it was asked for" : whyFileNeedsFull(variant));
  } catch (error) {
    if (!(error instanceof NeedsFullSimulation)) throw error;
    return await run(error.message);
  }
}

/** A thread compiles all code anew, which costs as much as twenty small abridged runs, and a few hundred megabytes. */
const weightPerThread = 40;
const fullRunWeight = 10;
const workersPerWeight = 10;
const threadsMax = 8;

/** Returns the rough cost of a run, in units of a small abridged one. */
function weightOf({ variant, isFull }: { readonly variant: Variant } & Pick<VirtualRunOptions, "isFull">): number {
  const size = Math.max(1, (variant.cluster?.request.workers ?? 0) / workersPerWeight);
  return isFull || whyFileNeedsFull(variant) !== null ? fullRunWeight * size : size;
}

/** A worker thread that runs one simulation at a time. */
class VirtualThread implements Disposable {
  readonly #worker = new Worker(pathToFileURL(programFile("experiments/engine/driver/virtual_thread.ts")), {
    type: "module",
  });

  /** An abort ends the thread, and rejects. */
  async run(variant: Variant, { seed, signal, isFull }: VirtualRunOptions): Promise<RunRecording> {
    const { promise, resolve, reject } = Promise.withResolvers<VirtualResponse>();
    this.#worker.onmessage = ({ data }) => resolve(data);
    this.#worker.onerror = (event) => {
      event.preventDefault();
      reject(new Error(event.message));
    };
    const onAbort = () => reject(signal.reason);
    signal.addEventListener("abort", onAbort);
    this.#worker.postMessage({ variant, seed, isFull });
    const response = await promise.finally(() => signal.removeEventListener("abort", onAbort));
    if ("recording" in response) return response.recording;
    throw response.code === null ? new Error(response.error) : new CliError(response.code, response.error);
  }

  [Symbol.dispose](): void {
    this.#worker.terminate();
  }
}

/** Runs simulations in the order of the calls, in this thread or in several others. */
export class VirtualPool implements Disposable {
  readonly size: number;
  readonly #permits: Semaphore;
  readonly #threads = new DisposableStack();
  readonly #idle: VirtualThread[] = [];

  /** @param threads the number that the work is worth, which the machine's cores limit */
  constructor(threads: number) {
    this.size = Math.max(1, Math.min(navigator.hardwareConcurrency, threadsMax, threads));
    this.#permits = new Semaphore(this.size);
  }

  /** @returns null if an abort or the pool's disposal has prevented the run or interrupted its thread */
  run(variant: Variant, options: VirtualRunOptions): Promise<RunRecording | null> {
    return this.#permits.run(async () => {
      if (options.signal.aborted || this.#threads.disposed) return null;
      const thread = this.size === 1 ? null : this.#idle.pop() ?? this.#threads.use(new VirtualThread());
      try {
        return await (thread?.run(variant, options) ?? runVirtually(variant, options));
      } catch (error) {
        if (options.signal.aborted) return null;
        throw error;
      } finally {
        if (thread !== null) this.#idle.push(thread);
      }
    });
  }

  [Symbol.dispose](): void {
    this.#threads.dispose();
  }
}

/** Runs the simulations in any order, and passes on each recording. Those that an abort interrupts may be missing. */
export async function runAllVirtually<T extends { readonly variant: Variant } & Omit<VirtualRunOptions, "signal">>(
  jobs: readonly T[],
  signal: AbortSignal,
  onRecording: (job: T, recording: RunRecording) => void | Promise<void>,
): Promise<void> {
  const weight = jobs.reduce((sum, job) => sum + weightOf(job), 0);
  using pool = new VirtualPool(Math.min(jobs.length, Math.floor(weight / weightPerThread)));
  // A recording is large, so the next run begins only when the last has been passed on.
  await mapLimit(jobs, pool.size, async (job) => {
    const recording = await pool.run(job.variant, { seed: job.seed, signal, isFull: job.isFull });
    if (recording !== null) await onRecording(job, recording);
  });
}
