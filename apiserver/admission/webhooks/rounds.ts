/**
 * Tracks the mutating policies and webhooks that are still to be called for one write. All are called once; those with
 * the policy IfNeeded are called again if the object changed after their turn.
 */
export class Rounds {
  readonly #changesAt = new Map<string, number>();
  #changes = 0;
  #again = false;

  get isSecond(): boolean {
    return this.#again;
  }

  /** Starts the reinvocation round. Returns false if nothing changed, so the round is unnecessary. */
  again(): boolean {
    this.#again = true;
    return this.#changes > 0;
  }

  isDue(key: string, reinvocationPolicy: string | undefined): boolean {
    if (!this.#again) return true;
    const seen = this.#changesAt.get(key);
    return seen !== undefined && reinvocationPolicy === "IfNeeded" && seen !== this.#changes;
  }

  /** Records that a policy or webhook was invoked, and whether it changed the object. */
  note(key: string, changed: boolean): void {
    if (changed) this.#changes++;
    this.#changesAt.set(key, this.#changes);
  }
}
