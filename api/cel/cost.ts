/**
 * Estimates worst-case CEL costs. Estimates decide which rules are accepted, so they match cel-go 0.26 even where it
 * underestimates.
 */
import {
  type Argument,
  callCost,
  listCost,
  loopCosts,
  mapCost,
  saturatingMultiply,
  sortCost,
  unboundedSize,
} from "./call_costs.ts";
import type { CheckResult, ResolvedCall } from "./check.ts";
import { type Comprehension, parseComprehension } from "./loops.ts";
import { type Call, childrenOf, type Node } from "./parse.ts";
import type { Type } from "./types.ts";

/**
 * Returns the maximum size of the value at `path`, or undefined if it is unknown.
 * @param path a variable name followed by field names, `@items`, `@keys` or `@values`
 */
export type MaxSizeLookup = (path: readonly string[]) => number | undefined;

export function estimateCost(node: Node, checked: CheckResult, sizeAt: MaxSizeLookup): number {
  return new Estimator(checked, sizeAt).estimate(node, () => undefined).cost;
}

/**
 * A field path: the first `length` entries of `steps`. It mimics a Go slice: paths with a common prefix share the array
 * until its capacity, a power of two, is reached. This aliasing makes cel-go size a loop's range by the sibling field
 * that the loop body read last.
 */
interface Path {
  readonly steps: string[];
  readonly length: number;
}

function extend(path: Path | undefined, step: string): Path {
  const { steps = [], length = 0 } = path ?? {};
  const shared = (length & (length - 1)) === 0 ? steps.slice(0, length) : steps;
  shared[length] = step;
  return { steps: shared, length: length + 1 };
}

/** The sizes of the keys and values in a list or map that the expression itself makes. */
interface Entries {
  readonly key: number;
  readonly value: number;
}

interface Estimate {
  readonly cost: number;
  readonly path?: Path | undefined;
  readonly size?: number | undefined;
  /** A local variable's size. It is used only if neither its path nor its type gives one. */
  readonly boundSize?: number | undefined;
  readonly entries?: Entries | undefined;
}

type SizedEstimate = Estimate & { readonly size: number };
type Locals = (name: string) => Estimate | undefined;

const messageCost = 40;

function isScalar({ name, params }: Type): boolean {
  return name === "optional_type" ? params.every(isScalar) : /^(bool|double|duration|u?int|timestamp)$/.test(name);
}

function total(estimates: readonly Estimate[]): number {
  return estimates.reduce((sum, { cost }) => sum + cost, 0);
}

function largest(estimates: readonly SizedEstimate[]): number {
  return estimates.reduce((max, { size }) => Math.max(max, size), 0);
}

function union(a: Entries | undefined, b: Entries | undefined): Entries | undefined {
  return a && b && { key: Math.max(a.key, b.key), value: Math.max(a.value, b.value) };
}

class Estimator {
  readonly #checked: CheckResult;
  readonly #sizeAt: MaxSizeLookup;

  constructor(checked: CheckResult, sizeAt: MaxSizeLookup) {
    this.#checked = checked;
    this.#sizeAt = sizeAt;
  }

  estimate(node: Node, locals: Locals): Estimate {
    const call = this.#checked.calls.get(node);
    if (call !== undefined) return this.#call(node, call, locals);
    switch (node.op) {
      case "value": {
        const { value } = node;
        return { cost: 0, size: typeof value === "string" || value instanceof Uint8Array ? [...value].length : 1 };
      }
      case "id":
        return { ...locals(node.name) ?? { path: extend(undefined, node.name) }, cost: 1 };
      case "select": {
        if (this.#checked.dottedNames.has(node)) return { cost: 1, path: extend(undefined, node.field) };
        const { cost, path } = this.estimate(node.of, locals);
        if (node.optional) return { cost: cost + 1 };
        const { name, field } = this.#checked.typeOf(node.of);
        return { cost: cost + (name === "map" || field !== undefined ? 1 : 0), path: extend(path, node.field) };
      }
      case "list": {
        const items = node.items.map((item) => this.#sized(item, locals));
        return { cost: listCost + total(items), size: items.length, entries: { key: 1, value: largest(items) } };
      }
      case "map": {
        const keys = node.entries.map(([key]) => this.#sized(key, locals));
        const values = node.entries.map(([, value]) => this.#sized(value, locals));
        const entries = { key: largest(keys), value: largest(values) };
        return { cost: mapCost + total(keys) + total(values), size: keys.length, entries };
      }
      case "call":
        return this.#macro(node, locals);
      default: {
        const cost = total(childrenOf(node).map((child) => this.estimate(child, locals)));
        return { cost: cost + (node.op === "message" ? messageCost : 0) };
      }
    }
  }

  #sizeOf(node: Node, { size, path, boundSize }: Estimate): number | undefined {
    return size ?? (path && this.#sizeAt(path.steps.slice(0, path.length))) ??
      (isScalar(this.#checked.typeOf(node)) ? 1 : boundSize);
  }

  #sized(node: Node, locals: Locals): SizedEstimate {
    const estimate = this.estimate(node, locals);
    return { ...estimate, size: this.#sizeOf(node, estimate) ?? unboundedSize };
  }

  #argument(node: Node, locals: Locals): SizedEstimate & Argument {
    const estimate = this.#sized(node, locals);
    const { path } = estimate;
    const itemSize = (path && this.#sizeAt([...path.steps.slice(0, path.length), "@items"])) ?? unboundedSize;
    const constant = node.op === "value" ? node.value : undefined;
    return { ...estimate, type: this.#checked.typeOf(node), itemSize, constant };
  }

  #call(node: Node, { name, args: nodes, overloads }: ResolvedCall, locals: Locals): Estimate {
    // A method's receiver is estimated last.
    const receiver = name.startsWith("_.") ? nodes[0] : undefined;
    const args = nodes.slice(receiver === undefined ? 0 : 1).map((each) => this.#argument(each, locals));
    if (receiver !== undefined) args.unshift(this.#argument(receiver, locals));
    const [first, ...others] = args;
    const [second, third] = others;
    const cost = total(args);
    if (name === "dyn") return { cost: cost + 1, size: first?.size, entries: first?.entries };
    if (name === "_?_:_") {
      const minBranchCost = Math.min(...others.map((branch) => branch.cost));
      const costlierBranch = minBranchCost === second?.cost ? third : second;
      const both = (first?.cost ?? 0) + (costlierBranch?.cost ?? 0);
      return { cost: both, size: largest(others), entries: union(second?.entries, third?.entries) };
    }
    const container = overloads[0]?.params[0]?.name;
    if (name === "_[_]" && container !== "optional_type") {
      const path = extend(first?.path, container === "list" ? "@items" : "@values");
      return { cost: cost + 1, path, size: this.#sizeOf(node, { cost, path, size: first?.entries?.value }) };
    }
    const costs = overloads.map((overload) => callCost(name, overload, args));
    const sizes = costs.flatMap(({ size }) => size ?? []);
    return {
      cost: cost + Math.max(...costs.map((each) => each.cost)),
      size: sizes.length === 0 ? undefined : Math.max(...sizes),
      entries: name === "_+_" ? union(first?.entries, second?.entries) : undefined,
    };
  }

  #macro(node: Call, locals: Locals): Estimate {
    const { name, receiver, args } = node;
    const [first = node, second = node, third] = args;
    if (receiver === null) return { cost: total(childrenOf(first).map((of) => this.estimate(of, locals))) };
    const loop = parseComprehension(name, args);
    if (loop !== undefined) return this.#loop(loop, receiver, locals);
    const binding = (value: Estimate): Locals => (wanted) =>
      first.op === "id" && wanted === first.name ? value : locals(wanted);
    if (third !== undefined) {
      const { cost, path, size, entries } = this.#sized(second, locals);
      const body = this.#sized(third, binding({ cost, path, boundSize: size, entries }));
      return { cost: listCost + cost + body.cost, size: body.size, entries: body.entries };
    }
    // optMap and optFlatMap evaluate their receiver twice.
    const optional = this.estimate(receiver, locals).cost + 1;
    return {
      cost: 2 * optional + listCost + this.estimate(second, binding({ cost: 0 })).cost + Number(name === "optMap"),
    };
  }

  #loop({ name, variables: [first, second], filter, body }: Comprehension, receiver: Node, locals: Locals): Estimate {
    const range = this.estimate(receiver, locals);
    const isList = this.#checked.typeOf(receiver).name === "list";
    const variable = (step: string, boundSize: number | undefined): Estimate => (
      { cost: 0, path: extend(range.path, step), boundSize }
    );
    const key = () => variable(isList ? "@indices" : "@keys", range.entries?.key);
    const value = () => variable(isList ? "@items" : "@values", range.entries?.value);
    const item = isList && second === undefined ? value() : key();
    const other = second === undefined ? undefined : value();
    const loopLocals: Locals = (wanted) => wanted === first ? item : wanted === second ? other : locals(wanted);

    const condition = filter === undefined ? 0 : this.estimate(filter, loopLocals).cost;
    const step = this.#sized(body, loopLocals);
    const itemEstimate = name === "filter" ? this.#sized({ op: "id", name: first ?? "", at: 0 }, loopLocals) : step;
    const count = this.#sizeOf(receiver, range) ?? unboundedSize;
    const [once = 0, each = 0] = loopCosts[name] ?? [];
    const cost = range.cost + once + saturatingMultiply(count, each + condition + step.cost);
    if (name === "sortBy") {
      const sorting = sortCost(count, this.#checked.typeOf(body));
      return { cost: cost + sorting.cost, size: sorting.size };
    }
    if (name === "all" || name.startsWith("exists")) return { cost, size: 1 };
    return {
      cost,
      size: count,
      entries: name.startsWith("transformMap") ? undefined : { key: 1, value: itemEstimate.size },
    };
  }
}
