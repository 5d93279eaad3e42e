import type { Budget } from "../budget.ts";
import type { Patterns } from "../patterns.ts";
import type { Value } from "../values.ts";

/** Throws CelError("no such overload") for arguments that it does not take. */
export type CelFunction = (args: readonly Value[], budget: Budget, engine: Engine) => Value;

/** By name; a method's begins with `_.`, its receiver is the first argument. */
export type Functions = Readonly<Record<string, CelFunction>>;

/** What functions work with beside their arguments. */
export interface Engine {
  readonly patterns: Patterns;
}
