/**
 * Tracks the mutating policies and webhooks that are still to be called for one write. All are called once; those with
 * the policy IfNeeded are called again if the object changed after their turn.
 */
export class ReinvocationTracker {
  readonly #changesAt = new Map<string, number>();
  #changes = 0;
  #isReinvocation = false;

  get isSecond(): boolean {
    return this.#isReinvocation;
  }

  /** Starts the reinvocation round. Returns false if nothing changed, so the round is unnecessary. */
  again(): boolean {
    this.#isReinvocation = true;
    return this.#changes > 0;
  }

  isDue(key: string, reinvocationPolicy: string | undefined): boolean {
    if (!this.#isReinvocation) return true;
    const seen = this.#changesAt.get(key);
    return seen !== undefined && reinvocationPolicy === "IfNeeded" && seen !== this.#changes;
  }

  /** Records that a policy or webhook was invoked, and whether it changed the object. */
  note(key: string, changed: boolean): void {
    if (changed) this.#changes++;
    this.#changesAt.set(key, this.#changes);
  }
}
