/** Runs comprehension macros over lists and maps, with one variable (item or key) or two (index or key, and value). */
import { CostBudget } from "./budget.ts";
import { loopCosts } from "./call_costs.ts";
import { throwNoSuchOverload } from "./functions/arguments.ts";
import { pairwiseCost } from "./functions/lists.ts";
import type { Node } from "./parse.ts";
import { BudgetError, CelError, compare, isList, isMap, type Key, type Value } from "./values.ts";

export interface Comprehension {
  readonly name: string;
  readonly variables: readonly string[];
  /** The condition that selects items; undefined selects all. */
  readonly filter: Node | undefined;
  readonly body: Node;
}

const quantifiers = ["all", "exists", "exists_one", "existsOne"];
const oneVariableMacros = ["filter", "map", "sortBy"];
const twoVariableMacros = ["transformList", "transformMap", "transformMapEntry"];

/** Parses a method call as a comprehension. Returns undefined if it is not one. */
export function parseComprehension(name: string, args: readonly Node[]): Comprehension | undefined {
  const count = quantifiers.includes(name)
    ? args.length - 1
    : oneVariableMacros.includes(name)
    ? 1
    : twoVariableMacros.includes(name)
    ? 2
    : 0;
  if (count < 1 || count > 2) return undefined;
  const variables = args.slice(0, count).flatMap((it) => it.op === "id" ? [it.name] : []);
  const [body, filter, surplus] = args.slice(count).reverse();
  return variables.length < count || body === undefined || surplus !== undefined
    ? undefined
    : { name, variables, filter, body };
}

type Entry = readonly [Key, Value];

/** @param run evaluates an expression with the loop's variables bound */
export function runComprehension(
  loop: Comprehension,
  target: Value,
  budget: CostBudget,
  run: (node: Node, variables: Readonly<Record<string, Value>>) => Value,
): Value {
  const { name, variables: [first = "", second], filter, body } = loop;
  const [, stepCost = 1] = loopCosts[name] ?? [];
  const itemOf = ([key, value]: Entry) => isList(target) ? value : key;
  function valueOf(entry: Entry, node = body): Value {
    // An item that a condition drops is not charged for being appended.
    budget.spend(node === filter || name === "filter" ? 1 : stepCost);
    return run(node, second === undefined ? { [first]: itemOf(entry) } : { [first]: entry[0], [second]: entry[1] });
  }
  function holds(entry: Entry, node = body): boolean {
    const value = valueOf(entry, node);
    return typeof value === "boolean" ? value : throwNoSuchOverload();
  }
  // Iterate lazily, so that a loop that exits early is charged only for the items it visited.
  const all = isList(target) ? target.values().map((item, i): Entry => [BigInt(i), item]) : entriesOf(target);
  const entries = all.filter((entry) => filter === undefined || holds(entry, filter));
  switch (name) {
    case "all":
    case "exists":
      return quantify(entries, holds, name === "exists");
    case "exists_one":
    case "existsOne":
      return [...entries].filter((entry) => holds(entry)).length === 1;
    case "filter": {
      const kept = [...entries].filter((entry) => holds(entry));
      budget.spend(kept.length * (stepCost - 1));
      return kept.map(itemOf);
    }
    case "sortBy": {
      const keyed = [...entries].map((entry) => ({ item: itemOf(entry), by: valueOf(entry) }));
      budget.spend(pairwiseCost(keyed.map(({ by }) => by)));
      return keyed.sort((a, b) => compare(a.by, b.by)).map(({ item }) => item);
    }
    case "transformMap":
      return new Map(entries.map((entry) => [entry[0], valueOf(entry)]));
    case "transformMapEntry": {
      const merged = new Map<Key, Value>();
      for (const [key, value] of entries.flatMap((entry) => entriesOf(valueOf(entry)))) {
        budget.spend(1);
        if (merged.has(key)) throw new CelError(`insert failed: key ${String(key)} already exists`);
        merged.set(key, value);
      }
      return merged;
    }
    default:
      return [...entries].map((entry) => valueOf(entry));
  }
}

function entriesOf(value: Value): IteratorObject<Entry, undefined> {
  return isMap(value) ? value.entries() : throwNoSuchOverload();
}

/** Evaluates `all` or `exists`. If one item decides the result, errors from other items are ignored. */
function quantify(items: Iterable<Entry>, test: (item: Entry) => boolean, decisive: boolean): boolean {
  let failure: unknown;
  for (const item of items) {
    try {
      if (test(item) === decisive) return decisive;
    } catch (error) {
      if (!(error instanceof CelError) || error instanceof BudgetError) throw error;
      failure ??= error;
    }
  }
  if (failure !== undefined) throw failure;
  return !decisive;
}
