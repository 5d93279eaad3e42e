import type { CostBudget } from "./budget.ts";
import { callFunction, isFunction } from "./functions.ts";
import type { Engine } from "./functions/types.ts";
import { parseComprehension, runComprehension } from "./loops.ts";
import { type Node, qualifiedName } from "./parse.ts";
import {
  AuthorizerValue,
  BudgetError,
  CelError,
  type CelMap,
  checkedInt64,
  checkedUint64,
  compare,
  Duration,
  equals,
  isKey,
  isList,
  isMap,
  KeyedList,
  LiteralMap,
  MessageValue,
  Optional,
  SchemaObject,
  StructValue,
  Timestamp,
  typeName,
  TypeValue,
  Uint,
  unwrapOptionals,
  type Value,
} from "./values.ts";

export interface Scope {
  get(name: string): Value | undefined;
}

/** Returns a scope that looks up names in `values` first and then in `outer`. */
export function scopeOf(values: Readonly<Record<string, Value>>, outer?: Scope): Scope {
  return { get: (name) => Object.hasOwn(values, name) ? values[name] : outer?.get(name) };
}

/** Always terminates, since each step is charged to the budget. @throws CelError with cel-go's text, BudgetError */
export function evaluate(node: Node, scope: Scope, budget: CostBudget, engine: Engine): Value {
  return new Evaluation(budget, engine).run(node, scope);
}

const types: ReadonlyMap<string, TypeValue> = new Map(
  ["bool", "bytes", "double", "int", "list", "map", "null_type", "optional_type", "string", "type", "uint"]
    .concat("google.protobuf.Duration", "google.protobuf.Timestamp", "net.IP", "net.CIDR")
    .map((name) => [name, new TypeValue(name)]),
);

class Evaluation {
  readonly #budget: CostBudget;
  readonly #engine: Engine;

  constructor(budget: CostBudget, engine: Engine) {
    this.#budget = budget;
    this.#engine = engine;
  }

  run(node: Node, scope: Scope): Value {
    switch (node.op) {
      case "value":
        return literal(node.value);
      case "id": {
        this.#budget.spend(1);
        const bound = scope.get(node.name);
        if (bound !== undefined) return bound;
        const value = node.name === "null" ? null : types.get(node.name);
        if (value === undefined) throw new CelError(`no such attribute(s): ${node.name}`);
        return value;
      }
      case "select": {
        this.#budget.spend(1);
        const type = node.field < "a" ? types.get(qualifiedName(node) ?? "") : undefined;
        return type ?? this.#select(this.run(node.of, scope), node.field, node.optional);
      }
      case "index":
        this.#budget.spend(1);
        return this.#index(this.run(node.of, scope), this.run(node.key, scope), node.optional);
      case "list":
        this.#budget.spend(node.items.length);
        return node.items.flatMap((item) => this.#item(item, scope));
      case "map":
        return this.#map(node.entries, scope);
      case "message":
        this.#budget.spend(40);
        return new MessageValue(
          node.type,
          new Map(node.fields.flatMap(([name, value]) => this.#item(value, scope).map((it) => [name, it] as const))),
        );
      case "and":
      case "or":
        return this.#logical(node.op === "or", node.left, node.right, scope);
      case "if":
        return this.run(this.#bool(node.args[0], scope) ? node.args[1] : node.args[2], scope);
      case "unary":
        return this.#unary(node.name, this.run(node.args[0] as Node, scope));
      case "binary":
        return this.#binary(node.name, this.run(node.args[0] as Node, scope), this.run(node.args[1] as Node, scope));
      case "call":
        return this.#call(node, scope);
    }
  }

  /** Evaluates an item of a literal to one value, or to none for an empty optional after `?`. */
  #item(node: Node, scope: Scope): Value[] {
    if (node.op !== "unary" || node.name !== "?") return [this.run(node, scope)];
    return unwrapOptionals(node.args.map((it) => this.run(it, scope)));
  }

  #bool(node: Node, scope: Scope): boolean {
    const value = this.run(node, scope);
    if (typeof value !== "boolean") throw new CelError("no such overload");
    return value;
  }

  /** Evaluates `&&` or `||`. If either operand decides the result, an error in the other is ignored. */
  #logical(decisive: boolean, left: Node, right: Node, scope: Scope): boolean {
    let failure: unknown;
    for (const side of [left, right]) {
      try {
        if (this.#bool(side, scope) === decisive) return decisive;
      } catch (error) {
        if (!(error instanceof CelError) || error instanceof BudgetError) throw error;
        failure ??= error;
      }
    }
    if (failure !== undefined) throw failure;
    return !decisive;
  }

  #map(entries: readonly (readonly [Node, Node])[], scope: Scope): CelMap {
    this.#budget.spend(30);
    const map = new LiteralMap();
    for (const [keyNode, valueNode] of entries) {
      const key = this.run(keyNode, scope);
      const [value] = this.#item(valueNode, scope);
      if (value === undefined) continue;
      if (!isKey(key)) throw new CelError(`unsupported key type: ${typeName(key)}`);
      if (map.has(key)) throw new CelError(`insert failed: key ${String(key)} already exists`);
      map.set(key, value);
    }
    return map;
  }

  #select(of: Value, field: string, optional: boolean): Value {
    if (of instanceof Optional) {
      if (of.value === undefined) return of;
      const found = fieldOf(of.value, field);
      return new Optional(found);
    }
    const found = fieldOf(of, field);
    if (optional) return new Optional(found);
    if (found === undefined) throw new CelError(`no such key: ${field}`);
    return found;
  }

  #index(of: Value, at: Value, optional: boolean): Value {
    if (of instanceof Optional) {
      return of.value === undefined ? of : new Optional(itemOf(of.value, at));
    }
    const found = itemOf(of, at);
    if (optional) return new Optional(found);
    if (found !== undefined) return found;
    throw new CelError(isList(of) ? `index out of bounds: ${String(at)}` : `no such key: ${String(at)}`);
  }

  #unary(name: string, value: Value): Value {
    this.#budget.spend(1);
    if (name === "!" && typeof value === "boolean") return !value;
    if (name === "-" && typeof value === "bigint") return checkedInt64(-value);
    if (name === "-" && typeof value === "number") return -value;
    throw new CelError("no such overload");
  }

  #binary(name: string, a: Value, b: Value): Value {
    this.#budget.spend(operatorCost(name, a, b));
    switch (name) {
      case "==":
        return equals(a, b);
      case "!=":
        return !equals(a, b);
      case "<":
        return compare(a, b) < 0;
      case "<=":
        return compare(a, b) <= 0;
      case ">":
        return compare(a, b) > 0;
      case ">=":
        return compare(a, b) >= 0;
      case "in":
        if (isList(b)) return b.some((item) => equals(item, a));
        if (isMap(b) && !(b instanceof StructValue)) return isKey(a) && b.has(a);
        throw new CelError("no such overload");
      default:
        return arithmetic(name, a, b);
    }
  }

  #call(node: Node & { op: "call" }, scope: Scope): Value {
    const { name, receiver, args } = node;
    if (receiver === null && name === "has") return this.#has(args[0], scope);
    if (receiver !== null) {
      const macro = this.#macro(name, receiver, args, scope);
      if (macro !== undefined) return macro;
      if (receiver.op === "id" && isFunction(`${receiver.name}.${name}`) && receiver.name !== "_") {
        return callFunction(
          `${receiver.name}.${name}`,
          args.map((it) => this.run(it, scope)),
          this.#budget,
          this.#engine,
        );
      }
      const all = [this.run(receiver, scope), ...args.map((it) => this.run(it, scope))];
      return callFunction(`_.${name}`, all, this.#budget, this.#engine);
    }
    return callFunction(name, args.map((it) => this.run(it, scope)), this.#budget, this.#engine);
  }

  #has(argument: Node | undefined, scope: Scope): boolean {
    if (argument?.op !== "select") throw new CelError("invalid argument to has() macro");
    this.#budget.spend(1);
    const of = this.run(argument.of, scope);
    const inner = of instanceof Optional ? of.value : of;
    return inner !== undefined && fieldOf(inner, argument.field) !== undefined;
  }

  #macro(name: string, receiver: Node, args: readonly Node[], scope: Scope): Value | undefined {
    if (receiver.op === "id" && receiver.name === "cel" && name === "bind") {
      const [variable, value, body] = args;
      if (variable?.op !== "id" || value === undefined || body === undefined) throw new CelError("invalid cel.bind");
      return this.run(body, scopeOf({ [variable.name]: this.run(value, scope) }, scope));
    }
    if (name === "optMap" || name === "optFlatMap") return this.#optionalMap(name, receiver, args, scope);
    if (name === "or" || name === "orValue") return this.#optionalOr(name, receiver, args, scope);
    const loop = parseComprehension(name, args);
    if (loop === undefined) return undefined;
    const range = this.run(receiver, scope);
    if (range === null) throw new CelError("got 'types.Null', expected iterable type");
    return runComprehension(
      loop,
      range,
      this.#budget,
      (body, values) => this.run(body, scopeOf(values, scope)),
    );
  }

  /** As in cel-go, the alternative is evaluated only if it is needed, and a value that is no optional is the result. */
  #optionalOr(name: string, receiver: Node, [alternative]: readonly Node[], scope: Scope): Value {
    if (alternative === undefined) throw new CelError("no such overload");
    const of = this.run(receiver, scope);
    if (!(of instanceof Optional)) return of;
    if (of.value === undefined) return this.run(alternative, scope);
    return name === "or" ? of : of.value;
  }

  #optionalMap(name: string, receiver: Node, args: readonly Node[], scope: Scope): Value {
    const [variable, body] = args;
    const of = this.run(receiver, scope);
    if (!(of instanceof Optional) || variable?.op !== "id" || body === undefined) {
      throw new CelError("no such overload");
    }
    if (of.value === undefined) return of;
    const result = this.run(body, scopeOf({ [variable.name]: of.value }, scope));
    return name === "optMap" ? new Optional(result) : result;
  }
}

function literal(value: unknown): Value {
  if (value === null || typeof value === "string" || typeof value === "boolean") return value;
  if (typeof value === "bigint" || typeof value === "number" || value instanceof Uint8Array) return value;
  const inner: unknown = typeof value === "object" && value !== null ? value.valueOf() : undefined;
  if (typeof inner === "bigint") return new Uint(inner);
  throw new CelError("unsupported literal");
}

/** Decodes Kubernetes's escapes in field names: `__dash__`, `__dot__`, `__slash__`, `__namespace__` and so on. */
function unescapeName(name: string): string {
  if (!name.includes("__")) return name;
  const escaped = name.replaceAll("__dot__", ".").replaceAll("__dash__", "-").replaceAll("__slash__", "/");
  const keyword = /^__([a-z]+)__$/.exec(escaped)?.[1];
  return (keyword ?? escaped).replaceAll("__underscores__", "__");
}

function fieldOf(of: Value, field: string): Value | undefined {
  if (of instanceof MessageValue) return of.fields.get(field);
  if (of instanceof AuthorizerValue && of.question.kind === "authorizer" && field === "requestResource") {
    return new AuthorizerValue({ kind: "resource", ask: of.question.ask, of: of.question.own });
  }
  if (isList(of)) throw new CelError(`no such key: ${field}`);
  // As in cel-go, null and scalars merely lack every field, so that `has()` and `.?` do not fail on them.
  if (!isMap(of)) return undefined;
  return of.get(of instanceof SchemaObject && !of.has(field) ? unescapeName(field) : field);
}

function itemOf(of: Value, at: Value): Value | undefined {
  if (at === null || isList(at) || isMap(at)) {
    const goType = isList(at) ? "[]interface {}" : "map[string]interface {}";
    throw new CelError(`invalid qualifier type: ${at === null ? "<nil>" : goType}`);
  }
  if (isList(of)) {
    const index = typeof at === "bigint" || typeof at === "number"
      ? Number(at)
      : at instanceof Uint
      ? Number(at.value)
      : NaN;
    if (!Number.isInteger(index)) throw new CelError("no such overload");
    return of[index];
  }
  if (!isMap(of) || !isKey(at)) return undefined;
  return of.get(at);
}

/** A comparison reads no further than its shorter operand. Unlike in cel-go, lists are always charged by the item. */
function operatorCost(name: string, a: Value, b: Value): number {
  if (isList(a) || isList(b)) return weight(a) + weight(b);
  const length = name === "+" ? weight(a) + weight(b) : Math.min(weight(a), weight(b));
  return Math.max(1, Math.ceil(length / 10));
}

/** Returns a value's length or size, for cost accounting. */
function weight(value: Value): number {
  if (typeof value === "string" || value instanceof Uint8Array || isList(value)) return value.length;
  return isMap(value) ? value.size : 1;
}

function arithmetic(name: string, a: Value, b: Value): Value {
  if (typeof a === "bigint" && typeof b === "bigint") return checkedInt64(integerArithmetic(name, a, b));
  if (a instanceof Uint && b instanceof Uint) return checkedUint64(integerArithmetic(name, a.value, b.value));
  if (typeof a === "number" && typeof b === "number") return doubleArithmetic(name, a, b);
  if (name === "+" && typeof a === "string" && typeof b === "string") return a + b;
  if (name === "+" && isList(a) && isList(b)) return a instanceof KeyedList ? a.merge(b) : [...a, ...b];
  if (name === "+" && a instanceof Uint8Array && b instanceof Uint8Array) return new Uint8Array([...a, ...b]);
  return timeArithmetic(name, a, b);
}

function integerArithmetic(name: string, a: bigint, b: bigint): bigint {
  switch (name) {
    case "+":
      return a + b;
    case "-":
      return a - b;
    case "*":
      return a * b;
    case "/":
      if (b === 0n) throw new CelError("division by zero");
      return a / b;
    case "%":
      if (b === 0n) throw new CelError("modulus by zero");
      return a % b;
  }
  throw new CelError("no such overload");
}

function doubleArithmetic(name: string, a: number, b: number): number {
  switch (name) {
    case "+":
      return a + b;
    case "-":
      return a - b;
    case "*":
      return a * b;
    case "/":
      return a / b;
  }
  throw new CelError("no such overload");
}

function timeArithmetic(name: string, a: Value, b: Value): Value {
  const sign = name === "-" ? -1n : 1n;
  if (name === "+" || name === "-") {
    if (a instanceof Timestamp && b instanceof Duration) return new Timestamp(a.nanos + sign * b.nanos);
    if (a instanceof Duration && b instanceof Duration) return new Duration(a.nanos + sign * b.nanos);
    if (name === "+" && a instanceof Duration && b instanceof Timestamp) return new Timestamp(a.nanos + b.nanos);
    if (name === "-" && a instanceof Timestamp && b instanceof Timestamp) return new Duration(a.nanos - b.nanos);
  }
  throw new CelError("no such overload");
}
