import type { CostBudget } from "../budget.ts";
import type { RegexEngine } from "../patterns.ts";
import type { Value } from "../values.ts";

/** A function of the CEL library. It throws CelError("no such overload") for arguments that it does not accept. */
export type CelFunction = (args: readonly Value[], budget: CostBudget, engine: Engine) => Value;

/** Functions by name. A method's name begins with `_.`, and its receiver is the first argument. */
export type Functions = Readonly<Record<string, CelFunction>>;

export interface Engine {
  readonly patterns: RegexEngine;
}
