import { faultKinds, type FaultRequest } from "../../../cluster/host/faults/mod.ts";
import type { Clock } from "../../../platform/mod.ts";
import type { WrittenStep } from "../recording/rows.ts";

/** Writes down what one `nemesis` step does as ordinary steps, with a `sleep` for the time between them. */
export class NemesisJournal {
  readonly steps: WrittenStep[] = [];
  readonly #clock: Clock;
  #idleSinceMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#idleSinceMs = clock.monotonic();
  }

  /** Adds the steps if the work that they stand for succeeds. */
  async record(steps: readonly WrittenStep[], work: () => Promise<void>): Promise<void> {
    this.noteIdleTime();
    await work();
    this.steps.push(...steps);
    this.#idleSinceMs = this.#clock.monotonic();
  }

  noteIdleTime(): void {
    const idleMs = Math.round(this.#clock.monotonic() - this.#idleSinceMs);
    if (idleMs > 0) this.steps.push({ sleep: `${idleMs}ms` });
    this.#idleSinceMs += idleMs;
  }
}

export function writtenStepOf({ verb, targets, options }: FaultRequest): WrittenStep {
  const fields = Object.entries(options).map((
    [name, value],
  ) => [name, faultKinds[verb].options[name]?.value === "<duration>" ? `${value}ms` : value]);
  return { [verb]: targets.length === 1 ? targets[0] : targets, ...Object.fromEntries(fields) };
}
