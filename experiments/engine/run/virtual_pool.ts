/** Runs simulations, one at a time in each thread. */
import { must } from "../../../base/assert.ts";
import { Semaphore } from "../../../platform/async/mod.ts";
import { allStepsOf } from "../experiment_file/steps.ts";
import type { Variant } from "../experiment_file/types.ts";
import type { RunRecording } from "../recording/rows.ts";
import { NeedsFullSimulation, virtualSubject, whyFileNeedsFull } from "../subjects/virtual.ts";
import { driveRun, type RunOptions } from "./run.ts";

export interface VirtualRunOptions extends Pick<RunOptions, "seed" | "signal"> {
  /** Runs the full simulation even where the abridged one would do. */
  readonly isFull?: boolean | undefined;
}

/** Runs the abridged simulation, and starts again with the full one if the run turns out to need it. */
export async function runVirtually(variant: Variant, options: VirtualRunOptions): Promise<RunRecording> {
  async function run(fullReason: string | null): Promise<RunRecording> {
    const { request } = must(variant.cluster, "a cluster");
    await using subject = await virtualSubject(request, allStepsOf(variant), options.seed, {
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

export interface VirtualThread extends Disposable {
  run(variant: Variant, options: VirtualRunOptions): Promise<RunRecording>;
}

/** Runs simulations in the order of the calls, in this thread or in several others. */
export class VirtualPool implements Disposable {
  readonly size: number;
  readonly #permits: Semaphore;
  readonly #threads = new DisposableStack();
  readonly #idle: VirtualThread[] = [];
  readonly #startThread: (() => VirtualThread) | undefined;

  /** Without `threads`, the simulations run in this thread. */
  constructor(threads?: { readonly count: number; readonly start: () => VirtualThread }) {
    this.size = threads?.count ?? 1;
    this.#startThread = threads?.start;
    this.#permits = new Semaphore(this.size);
  }

  /** @returns null if an abort or the pool's disposal has prevented the run or interrupted its thread */
  run(variant: Variant, options: VirtualRunOptions): Promise<RunRecording | null> {
    return this.#permits.run(async () => {
      if (options.signal.aborted || this.#threads.disposed) return null;
      const thread = this.#startThread === undefined
        ? null
        : this.#idle.pop() ?? this.#threads.use(this.#startThread());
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
