import {
  CelError,
  checkedInt64,
  compare,
  Duration,
  equals,
  isList,
  isMap,
  Optional,
  StructValue,
  Uint,
  type Value,
} from "../values.ts";
import { intArgument, listArgument, throwNoSuchOverload } from "./arguments.ts";
import type { Functions } from "./types.ts";

function size(value: Value | undefined): bigint {
  if (typeof value === "string") return BigInt([...value].length);
  if (isMap(value) && !(value instanceof StructValue)) return BigInt(value.size);
  if (isList(value) || value instanceof Uint8Array) return BigInt(value.length);
  return throwNoSuchOverload();
}

function sum(list: readonly Value[]): Value {
  if (list[0] instanceof Duration) {
    return new Duration(
      list.reduce((all: bigint, it) => all + (it instanceof Duration ? it.nanos : throwNoSuchOverload()), 0n),
    );
  }
  let total: bigint | number = 0n;
  for (const item of list) {
    if (typeof item === "bigint") total = typeof total === "bigint" ? checkedInt64(total + item) : total + Number(item);
    else if (typeof item === "number") total = Number(total) + item;
    else if (item instanceof Uint) total = typeof total === "bigint" ? total + item.value : total + Number(item.value);
    else throwNoSuchOverload();
  }
  return total;
}

function extreme(list: readonly Value[], sign: number, name: string): Value {
  const [first] = list;
  if (first === undefined) throw new CelError(`${name} called on empty list`);
  return list.reduce((best, item) => compare(item, best) * sign > 0 ? item : best, first);
}

function sorted(list: readonly Value[]): Value[] {
  return [...list].sort(compare);
}

function distinct(list: readonly Value[]): Value[] {
  const uniqueItems: Value[] = [];
  for (const item of list) if (!uniqueItems.some((other) => equals(other, item))) uniqueItems.push(item);
  return uniqueItems;
}

function flatten(list: readonly Value[], depth: number): Value[] {
  return list.flatMap((item) => isList(item) ? depth > 1 ? flatten(item, depth - 1) : [...item] : [item]);
}

function containsAll(list: readonly Value[], wanted: readonly Value[]): boolean {
  return wanted.every((item) => list.some((other) => equals(other, item)));
}

function numbers(args: readonly Value[]): readonly Value[] {
  return args.length === 1 && isList(args[0]) ? args[0] : args;
}

/** To sort a list or to find its duplicates, cel-go charges each pair of items twice, and a tenth more for text. */
export function pairwiseCost(list: readonly Value[]): number {
  const isText = typeof list[0] === "string" || list[0] instanceof Uint8Array;
  return Math.floor(list.length ** 2 * (isText ? 2.1 : 2));
}

/** Returns the cost of a quadratic operation: the product of the two lists' lengths. */
function quadraticCost(args: readonly Value[]): number {
  return listArgument(args, 0).length * listArgument(args, args.length - 1).length;
}

/** List, map and set functions from the cel-go and Kubernetes extension libraries. */
export const listFunctions: Functions = {
  "size": (args) => size(args[0]),
  "_.size": (args) => size(args[0]),
  "_.sum": (args) => sum(listArgument(args, 0)),
  "_.min": (args) => extreme(listArgument(args, 0), -1, "min"),
  "_.max": (args) => extreme(listArgument(args, 0), 1, "max"),
  // The first item is compared with itself, so that it must have an order even if it is alone.
  "_.isSorted": (args) => listArgument(args, 0).every((item, i, all) => compare(all[i - 1] ?? item, item) <= 0),
  "_.sort": (args, budget) => {
    budget.spend(pairwiseCost(listArgument(args, 0)));
    return sorted(listArgument(args, 0));
  },
  "_.reverse": (args) =>
    typeof args[0] === "string" ? [...args[0]].reverse().join("") : [...listArgument(args, 0)].reverse(),
  "_.distinct": (args, budget) => {
    budget.spend(pairwiseCost(listArgument(args, 0)));
    return distinct(listArgument(args, 0));
  },
  "_.slice": (args) => {
    const list = listArgument(args, 0);
    const from = intArgument(args, 1);
    const to = intArgument(args, 2);
    if (from < 0 || to < from || to > list.length) {
      throw new CelError(`cannot slice(${from}, ${to}), list is length ${list.length}`);
    }
    return list.slice(from, to);
  },
  "_.first": (args) => new Optional(listArgument(args, 0)[0]),
  "_.last": (args) => new Optional(listArgument(args, 0).at(-1)),
  "lists.range": (args, budget) => {
    const length = Math.max(0, intArgument(args, 0));
    budget.spend(length);
    return Array.from({ length }, (_, i) => BigInt(i));
  },
  "_.flatten": (args) => flatten(listArgument(args, 0), args.length > 1 ? Math.min(intArgument(args, 1), 32) : 1),
  "sets.contains": (args, budget) => {
    budget.spend(quadraticCost(args));
    return containsAll(listArgument(args, 0), listArgument(args, 1));
  },
  "sets.equivalent": (args, budget) => {
    budget.spend(quadraticCost(args));
    return containsAll(listArgument(args, 0), listArgument(args, 1)) &&
      containsAll(listArgument(args, 1), listArgument(args, 0));
  },
  "sets.intersects": (args, budget) => {
    budget.spend(quadraticCost(args));
    return listArgument(args, 0).some((item) => listArgument(args, 1).some((other) => equals(item, other)));
  },
  "math.greatest": (args) => extreme(numbers(args), 1, "math.greatest"),
  "math.least": (args) => extreme(numbers(args), -1, "math.least"),
};
