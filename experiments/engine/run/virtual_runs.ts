/** Runs simulations, several at once in worker threads if that is worth their start-up. */
import { pathToFileURL } from "node:url";
import { CliError, type ExitCode } from "../../../cluster/system/mod.ts";
import { mapLimit } from "../../../platform/async/mod.ts";
import { programFile } from "../../../platform/program/mod.ts";
import type { Variant } from "../experiment_file/types.ts";
import type { RunRecording } from "../recording/rows.ts";
import { whyFileNeedsFull } from "../subjects/virtual.ts";
import { VirtualPool, type VirtualRunOptions, type VirtualThread } from "./virtual_pool.ts";

export type VirtualResponse =
  | { readonly recording: RunRecording }
  | { readonly error: string; readonly code: ExitCode | null };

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
class WorkerThread implements VirtualThread {
  readonly #worker = new Worker(pathToFileURL(programFile("experiments/engine/run/virtual_thread.ts")), {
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

/** @param threads the number that the work is worth, which the machine's cores limit */
export function createThreadPool(threads: number): VirtualPool {
  const count = Math.min(navigator.hardwareConcurrency, threadsMax, threads);
  return new VirtualPool(count > 1 ? { count, start: () => new WorkerThread() } : undefined);
}

/** Runs the simulations in any order, and passes on each recording. Those that an abort interrupts may be missing. */
export async function runAllVirtually<T extends { readonly variant: Variant } & Omit<VirtualRunOptions, "signal">>(
  jobs: readonly T[],
  signal: AbortSignal,
  onRecording: (job: T, recording: RunRecording) => void | Promise<void>,
): Promise<void> {
  const weight = jobs.reduce((sum, job) => sum + weightOf(job), 0);
  using pool = createThreadPool(Math.min(jobs.length, Math.floor(weight / weightPerThread)));
  // A recording is large, so the next run begins only when the last has been passed on.
  await mapLimit(jobs, pool.size, async (job) => {
    const recording = await pool.run(job.variant, { seed: job.seed, signal, isFull: job.isFull });
    if (recording !== null) await onRecording(job, recording);
  });
}
