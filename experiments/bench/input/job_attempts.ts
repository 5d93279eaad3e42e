/** Tells apart the rows of a batch system's export that have one job ID: repetitions, and attempts of a requeued job. */
export class JobAttempts {
  readonly #seen = new Set<string>();
  readonly #attempts = new Map<string, number>();
  readonly #restarted = new Set<string>();

  /** Returns the number of the row's attempt, from 1, or null if an earlier row has the same ID and times. */
  add(id: string, times: object, wasRestarted: boolean): number | null {
    if (this.#seen.size === this.#seen.add(`${id} ${Object.values(times)}`).size) return null;
    if (wasRestarted) this.#restarted.add(id);
    const attempt = (this.#attempts.get(id) ?? 0) + 1;
    this.#attempts.set(id, attempt);
    return attempt;
  }

  notes(): string[] {
    const later = this.#seen.size - this.#attempts.size;
    return later === 0 ? [] : [`Later attempts of requeued jobs, each replayed as a job of its own: ${later}.`];
  }

  warnings(): string[] {
    const { length } = [...this.#restarted].filter((id) => this.#attempts.get(id) === 1);
    return length === 0
      ? []
      : [`Requeued jobs whose earlier attempts are missing: ${length}. Export with --duplicates.`];
  }
}
