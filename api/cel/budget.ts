import { BudgetError } from "./values.ts";

/** The remaining evaluation cost, shared by one object's rules. Units are cel-go's: about one for each step. */
export class CostBudget {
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
