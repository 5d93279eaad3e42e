import { CostBudget } from "../../../api/cel/budget.ts";
import { limits } from "../../limits.ts";

/** This is not a CelError, because it fails a whole group of expressions, whatever their results are. */
export class SharedBudgetError extends Error {
  override readonly name = "SharedBudgetError";

  constructor() {
    super("validation failed due to running out of cost budget, no further validation rules will be run");
  }
}

/** The cost that a group of expressions may have together. */
export class SharedBudget {
  #left: number;

  constructor(total: number = limits.celObjectBudget) {
    this.#left = total;
  }

  /** Runs one expression under its own limit, and deducts its cost even if it fails. @throws SharedBudgetError */
  charge<T>(evaluate: (budget: CostBudget) => T): T {
    const granted = Math.min(this.#left, limits.celCallBudget);
    const budget = new CostBudget(granted);
    try {
      return evaluate(budget);
    } finally {
      this.#deduct(granted - budget.left);
    }
  }

  #deduct(cost: number): void {
    this.#left -= cost;
    if (this.#left < 0) throw new SharedBudgetError();
  }
}
