/** Finds invalid constants in a well-typed expression, which would otherwise fail only at run time. */
import { CostBudget } from "./budget.ts";
import type { CheckResult, Issue } from "./check.ts";
import { evaluate, scopeOf } from "./evaluate.ts";
import type { Engine } from "./functions/types.ts";
import { childrenOf, type Node } from "./parse.ts";
import { PatternError } from "./patterns.ts";
import { fullNameOf, nameOf, sameType } from "./types.ts";
import { CelError } from "./values.ts";

/** Reports mixed-type lists and maps, and invalid duration, timestamp, regex and format literals. */
export function literalIssues(root: Node, checked: CheckResult, engine: Engine): Issue[] {
  const issues: Issue[] = [];
  function visit(node: Node, mayMix: boolean): void {
    const { name = "", args = [] } = checked.calls.get(node) ?? {};
    const constant = args[name === "_.matches" ? 1 : 0];
    if (constant?.op === "value" && /^(duration|timestamp|(_\.)?matches)$/.test(name)) {
      const problem = name.endsWith("matches") ? patternProblem(constant, engine) : evaluationProblem(node, engine);
      if (problem !== undefined) {
        issues.push({ at: constant.at, message: `invalid ${name.replace("_.", "")} argument` });
      }
    }
    if (name === "_.format") issues.push(...formatIssues(node, args, checked));
    if (node.op === "list" && !mayMix) issues.push(...mixedTypes(node.items, checked).slice(0, 1));
    if (node.op === "map" && !mayMix) {
      issues.push(...mixedTypes(node.entries.map(([key]) => key), checked));
      issues.push(...mixedTypes(node.entries.map(([, value]) => value), checked));
    }
    for (const child of childrenOf(node)) visit(child, mayMix || name === "_.format");
  }
  visit(root, false);
  return issues;
}

/** Returns the first error in the constants that cel-go precomputes: keys, conversions and regexes. */
export function constantFoldingError({ calls }: CheckResult, engine: Engine): string | undefined {
  for (const [node, { name, args: [first, second] }] of calls) {
    const key = /^_\[/.test(name) && second?.op === "value" ? second.value : undefined;
    if (key === null || key instanceof Uint8Array) return `invalid qualifier type: types.${key ? "Bytes" : "Null"}`;
    const problem = /^(bool|bytes|double|int|string|uint)$/.test(name) && first?.op === "value"
      ? evaluationProblem(node, engine)
      : /^(matches|_\.find|_\.findAll)$/.test(name)
      ? patternProblem(second, engine)
      : undefined;
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function problemOf(attempt: () => unknown): string | undefined {
  try {
    attempt();
    return undefined;
  } catch (error) {
    if (error instanceof CelError || error instanceof PatternError) return error.message;
    throw error;
  }
}

function evaluationProblem(node: Node, engine: Engine): string | undefined {
  return problemOf(() => evaluate(node, scopeOf({}), new CostBudget(Infinity), engine));
}

function patternProblem(node: Node | undefined, { patterns }: Engine): string | undefined {
  const pattern = node?.op === "value" ? node.value : undefined;
  return typeof pattern === "string" ? problemOf(() => patterns.compile(pattern)) : undefined;
}

function mixedTypes([first, ...others]: readonly Node[], checked: CheckResult): Issue[] {
  if (first === undefined) return [];
  const expectedType = checked.typeOf(first);
  return others.filter((node) => !sameType(expectedType, checked.typeOf(node))).map((node) => (
    { at: node.at, message: `expected type '${nameOf(expectedType)}' but found '${nameOf(checked.typeOf(node))}'` }
  ));
}

const hex = [/^(u?int|string|bytes)$/, "only integers, byte buffers, and strings can be formatted as hex"] as const;

/** For each format verb, the accepted types and the error message for other types. */
const verbs: Readonly<Record<string, readonly [RegExp, string]>> = {
  b: [/^(u?int|bool)$/, "only integers and bools can be formatted as binary"],
  d: [/^u?int$/, "decimal clause can only be used on integers"],
  e: [/^(double|string)$/, "scientific clause can only be used on doubles"],
  f: [/^(double|string)$/, "fixed-point clause can only be used on doubles"],
  o: [/^u?int$/, "octal clause can only be used on integers"],
  s: [
    /^(list|map|u?int|double|bool|string|timestamp|bytes|duration|type|null)$/,
    "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and " +
    "timestamps",
  ],
  x: hex,
  X: hex,
};

function formatIssues({ at }: Node, [format, list]: readonly Node[], checked: CheckResult): Issue[] {
  if (format?.op !== "value" || list?.op !== "list") return [];
  const clauses = [...String(format.value).matchAll(/%(?:\.\d*)?(.?)/gs)].filter(([clause]) => clause !== "%%");
  for (const [i, [, verb = ""]] of clauses.entries()) {
    const item = list.items[i];
    if (item === undefined) return [{ at, message: `index ${i} out of range` }];
    if (verb === "") return [{ at, message: "unexpected end of string" }];
    const [takes, otherwise] = verbs[verb] ?? [];
    if (takes === undefined) {
      return [{ at, message: `could not parse formatting clause: unrecognized formatting clause "${verb}"` }];
    }
    const type = checked.typeOf(item);
    if (type.name === "dyn" || takes.test(type.name)) continue;
    const message = `error during formatting: ${otherwise}, was given ${fullNameOf({ ...type, params: [] })}`;
    return [{ at: item.at, message }];
  }
  if (clauses.length === list.items.length) return [];
  const counts = `expected ${clauses.length}, got ${list.items.length}`;
  return [{ at, message: `too many arguments supplied to string.format (${counts})` }];
}
