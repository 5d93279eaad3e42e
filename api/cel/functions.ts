import { formatFunctions } from "./functions/formats.ts";
import { semverFunctions } from "./functions/semver.ts";
import type { CelFunction, Engine } from "./functions/types.ts";
import type { CostBudget } from "./budget.ts";
import { searchCost } from "./call_costs.ts";
import { authorizerFunctions } from "./functions/authorizer.ts";
import { conversionFunctions } from "./functions/conversions.ts";
import { kubernetesFunctions } from "./functions/kubernetes.ts";
import { listFunctions } from "./functions/lists.ts";
import { stringFunctions } from "./functions/strings.ts";
import { timeFunctions } from "./functions/times.ts";
import { CelError, isList, isMap, typeName, type Value } from "./values.ts";

const all: ReadonlyMap<string, CelFunction> = new Map(
  [
    stringFunctions,
    listFunctions,
    conversionFunctions,
    timeFunctions,
    kubernetesFunctions,
    formatFunctions,
    semverFunctions,
    authorizerFunctions,
  ].flatMap((each) => Object.entries(each)),
);

const searches: ReadonlySet<string> = new Set(["_.contains", "_.matches", "_.find", "_.findAll"]);

export function isFunction(name: string): boolean {
  return all.has(name);
}

export function callFunction(name: string, args: readonly Value[], budget: CostBudget, engine: Engine): Value {
  const found = all.get(name);
  if (found === undefined) throw noSuchOverload(name, args);
  const isConstantTime = name === "dyn" || (name === "size" || name === "_.size") && typeof args[0] !== "string";
  const [text, pattern] = args;
  const isSearch = searches.has(name) && typeof text === "string" && typeof pattern === "string" && pattern !== "";
  if (isConstantTime) budget.spend(1);
  else if (isSearch) budget.spend(searchCost(name, text.length, pattern.length));
  else budget.spendText(...args.map(weight));
  try {
    const result = found(args, budget, engine);
    if (!isConstantTime && (typeof result === "string" || isList(result))) budget.spendText(result.length);
    return result;
  } catch (error) {
    throw error instanceof CelError && error.message === "no such overload" ? noSuchOverload(name, args) : error;
  }
}

function noSuchOverload(name: string, args: readonly Value[]): CelError {
  const plain = name.replace("_.", "");
  return new CelError(`no such overload: ${plain}${plain === "size" ? "" : `(${args.map(typeName).join(", ")})`}`);
}

function weight(value: Value): number {
  if (typeof value === "string") return value.length;
  if (isList(value)) return value.length * 10;
  return isMap(value) ? value.size : 1;
}
