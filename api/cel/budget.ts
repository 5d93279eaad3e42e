import { BudgetError } from "./values.ts";

/**
 * The remaining cost that evaluation may spend, shared by the rules of one object. Units are cel-go's: about one for
 * each step.
 */
export class Budget {
  #remaining: number;

  constructor(left: number) {
    this.#remaining = left;
  }

  get left(): number {
    return this.#remaining;
  }

  /** @throws BudgetError */
  spend(cost: number): void {
    this.#remaining -= cost;
    if (this.#remaining < 0) throw new BudgetError();
  }

  /** Charges one step plus 0.1 per character, which is cel-go's estimate for text. */
  spendText(...lengths: number[]): void {
    this.spend(1 + Math.ceil(lengths.reduce((sum, length) => sum + length, 0) / 10));
  }
}
