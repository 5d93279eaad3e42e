/** Runs simulations, several at once in worker threads if that is worth their start-up. */
import { pathToFileURL } from "node:url";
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

function threadsFor(runs: number, weight: number): number {
  return Math.max(1, Math.min(navigator.hardwareConcurrency, threadsMax, runs, Math.floor(weight / weightPerThread)));
}

/** A worker thread that runs one simulation at a time. */
export class VirtualThread implements Disposable {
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

/** Runs the simulations in any order, and passes on each recording. Those that an abort interrupts may be missing. */
export async function runAllVirtually<T extends { readonly variant: Variant } & Omit<VirtualRunOptions, "signal">>(
  jobs: readonly T[],
  signal: AbortSignal,
  onRecording: (job: T, recording: RunRecording) => void | Promise<void>,
): Promise<void> {
  const queue = [...jobs];
  const threads = threadsFor(jobs.length, jobs.reduce((sum, job) => sum + weightOf(job), 0));
  using stack = new DisposableStack();
  await Promise.all(Array.from({ length: threads }, async () => {
    const thread = threads === 1 ? null : stack.use(new VirtualThread());
    for (let job = queue.shift(); job !== undefined && !signal.aborted; job = queue.shift()) {
      const options = { seed: job.seed, signal, isFull: job.isFull };
      const recording = await (thread?.run(job.variant, options) ?? runVirtually(job.variant, options))
        .catch((error) => signal.aborted ? null : Promise.reject(error));
      if (recording !== null) await onRecording(job, recording);
    }
  }));
}
