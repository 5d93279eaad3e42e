/** The CEL type checker. It accepts the same expressions as cel-go and uses the same error messages. */
import { type Comprehension, parseComprehension } from "./loops.ts";
import { type Call, type Node, qualifiedName } from "./parse.ts";
import { isAvailable, libraryType, type Overload, overloadsOf } from "./signatures.ts";
import {
  bool,
  bytes,
  double,
  duration,
  dyn,
  int,
  invalidType,
  isDynamic,
  listOf,
  mapOf,
  namedType,
  nameOf,
  nullType,
  optionalOf,
  sameType,
  string,
  timestamp,
  type Type,
} from "./types.ts";
import { moreGeneralType, Unifier } from "./unify.ts";
import type { Features } from "../versions/mod.ts";

/** The variables, extensions and types that an expression may name beside the standard library. */
export interface Environment {
  readonly variables: Readonly<Record<string, Type>>;
  /** `cel.bind` and `jsonpatch.escapeKey` exist only where they are listed. */
  readonly extensions?: readonly string[];
  /** The types that can be constructed: `Object.spec{...}`. */
  messageType?(name: string): Type | undefined;
}

export interface Issue {
  /** Offset in the expression. */
  readonly at: number;
  readonly message: string;
}

export interface ResolvedCall {
  readonly name: string;
  /** For a method call, the receiver comes first. */
  readonly args: readonly Node[];
  readonly overloads: readonly Overload[];
}

export interface CheckResult {
  readonly issues: readonly Issue[];
  readonly used: ReadonlySet<string>;
  /** Select nodes that are really qualified names, such as `net.IP`. */
  readonly dottedNames: ReadonlySet<Node>;
  readonly calls: ReadonlyMap<Node, ResolvedCall>;
  typeOf(node: Node): Type;
}

/** @throws CelError for a type that is too large */
export function checkTypes(node: Node, environment: Environment, features: Features): CheckResult {
  const checker = new Checker(environment, features);
  checker.infer(node, () => undefined);
  return checker;
}

/** Looks up the type of a loop or `cel.bind` variable that is in scope. */
type Locals = (name: string) => Type | undefined;

const typeNames: ReadonlyMap<string, Type> = new Map([
  ...["bool", "bytes", "double", "int", "string", "type", "uint"].map((name) => [name, namedType(name)] as const),
  ["null_type", nullType],
  ["list", listOf(dyn)],
  ["map", mapOf(dyn, dyn)],
  ["optional_type", optionalOf(dyn)],
  ["google.protobuf.Duration", duration],
  ["google.protobuf.Timestamp", timestamp],
  ["net.IP", libraryType("IP")],
  ["net.CIDR", libraryType("CIDR")],
]);

class Checker implements CheckResult {
  readonly issues: Issue[] = [];
  readonly used = new Set<string>();
  readonly dottedNames = new Set<Node>();
  readonly calls = new Map<Node, ResolvedCall>();
  readonly #types = new Map<Node, Type>();
  readonly #unifier = new Unifier();
  readonly #environment: Environment;
  readonly #features: Features;

  constructor(environment: Environment, features: Features) {
    this.#features = features;
    this.#environment = environment;
  }

  typeOf(node: Node): Type {
    return this.#unifier.resolve(this.#types.get(node) ?? dyn, true);
  }

  infer(node: Node, locals: Locals): Type {
    const type = this.#unifier.resolve(this.#infer(node, locals));
    this.#types.set(node, type);
    return type;
  }

  #infer(node: Node, locals: Locals): Type {
    switch (node.op) {
      case "value":
        return this.#literal(node);
      case "id":
        return locals(node.name) ?? this.#global(node.name) ?? this.#undeclared(node, node.name);
      case "select": {
        const type = this.#global(qualifiedName(node));
        if (type !== undefined) this.dottedNames.add(node);
        return type ?? this.#select(node, node, locals);
      }
      case "index":
        return this.#apply(node, node.optional ? "_[?_]" : "_[_]", [node.of, node.key], locals);
      case "list":
        return listOf(this.#commonType(node.items, locals));
      case "map": {
        const keys = this.#commonType(node.entries.map(([key]) => key), locals);
        return mapOf(keys, this.#commonType(node.entries.map(([, value]) => value), locals));
      }
      case "message":
        return this.#message(node, locals);
      case "and":
      case "or": {
        const left = this.#expect(node.left, bool, locals);
        return this.#expect(node.right, bool, locals) && left ? bool : invalidType;
      }
      case "if":
        return this.#apply(node, "_?_:_", node.args, locals);
      case "unary":
        if (node.name === "?") return this.#unwrap(node.args[0] ?? node, locals);
        return this.#apply(node, `${node.name}_`, node.args, locals);
      case "binary":
        return this.#apply(node, node.name === "in" ? "@in" : `_${node.name}_`, node.args, locals);
      case "call":
        return this.#macro(node, locals) ?? this.#call(node, locals);
    }
  }

  #report({ at }: Node, message: string): Type {
    this.issues.push({ at, message });
    return invalidType;
  }

  #undeclared(node: Node, name: string): Type {
    return this.#report(node, `undeclared reference to '${name}' (in container '')`);
  }

  #literal(node: Node & { op: "value" }): Type {
    const { value } = node;
    if (typeof value === "bigint") {
      return BigInt.asIntN(64, value) === value ? int : this.#report(node, "invalid int literal");
    }
    if (typeof value !== "object") {
      return typeof value === "string" ? string : typeof value === "number" ? double : bool;
    }
    return value === null ? nullType : value instanceof Uint8Array ? bytes : namedType("uint");
  }

  #global(name: string | undefined): Type | undefined {
    if (name === undefined) return undefined;
    if (Object.hasOwn(this.#environment.variables, name)) {
      this.used.add(name);
      return this.#environment.variables[name];
    }
    const type = typeNames.get(name);
    return type && namedType("type", type);
  }

  #expect(node: Node, wanted: Type, locals: Locals): boolean {
    const type = this.infer(node, locals);
    if (this.#unifier.fits([type], [wanted])) return true;
    this.#report(node, `expected type '${nameOf(wanted)}' but found '${nameOf(type)}'`);
    return false;
  }

  /** Infers the type of a field selection. @param place the node at which errors are reported */
  #select({ of, field, optional }: Node & { op: "select" }, place: Node, locals: Locals): Type {
    const operandType = this.infer(of, locals);
    const isOptional = operandType.name === "optional_type";
    const type = isOptional ? operandType.params[0] ?? dyn : operandType;
    let found = dyn;
    if (type.name === "map") found = type.params[1] ?? dyn;
    else if (type.field !== undefined) found = type.field(field) ?? this.#report(place, `undefined field '${field}'`);
    else if (type.name.startsWith("kubernetes.")) this.#report(place, `unexpected failed resolution of '${type.name}'`);
    else if (!this.#isOpen(type)) this.#report(place, `type '${nameOf(type)}' does not support field selection`);
    return optional || isOptional ? optionalOf(found) : found;
  }

  /** Returns whether the type allows any value. An unresolved type variable is bound to dyn as a side effect. */
  #isOpen(type: Type): boolean {
    return (isDynamic(type) || type === invalidType) && this.#unifier.fits([dyn], [type]);
  }

  /** Returns the common type of a literal's items, or dyn if they differ. */
  #commonType(nodes: readonly Node[], locals: Locals): Type {
    const [first = this.#unifier.variable(), ...others] = nodes.map((node) => this.infer(node, locals));
    return others.reduce((all, type) => this.#unifier.fits([all], [type]) ? moreGeneralType(all, type) : dyn, first);
  }

  /** Returns the inner type of an optional (`?`) item in a literal. */
  #unwrap(node: Node, locals: Locals): Type {
    const type = this.infer(node, locals);
    if (type.name === "optional_type") return type.params[0] ?? dyn;
    if (isDynamic(type)) return type;
    return this.#report(node, `expected type '${nameOf(optionalOf(type))}' but found '${nameOf(type)}'`);
  }

  #message(node: Node & { op: "message" }, locals: Locals): Type {
    const type = this.#environment.messageType?.(node.type);
    if (type === undefined) return this.#undeclared(node, node.type);
    for (const [name, value] of node.fields) {
      const given = this.infer(value, locals);
      const fieldType = type.field?.(name) ?? this.#report(value, `undefined field '${name}'`);
      if (this.#unifier.fits([fieldType], [given])) continue;
      const types = `is '${nameOf(fieldType)}' but provided type is '${nameOf(given)}'`;
      this.#report(value, `expected type of field '${name}' ${types}`);
    }
    return type;
  }

  #isDeclared(name: string): boolean {
    if (name === "cel.bind" || name === "jsonpatch.escapeKey") return !!this.#environment.extensions?.includes(name);
    return isAvailable(name, this.#features) && (overloadsOf(name) ?? overloadsOf(`_.${name}`)) !== undefined;
  }

  #call(node: Call, locals: Locals): Type {
    const { name, receiver, args } = node;
    const namespaced = receiver?.op === "id" ? `${receiver.name}.${name}` : "";
    if (this.#isDeclared(namespaced)) return this.#apply(node, namespaced, args, locals);
    const all = receiver === null ? args : [receiver, ...args];
    if (this.#isDeclared(name)) return this.#apply(node, receiver === null ? name : `_.${name}`, all, locals);
    for (const each of all) this.infer(each, locals);
    return this.#undeclared(node, name);
  }

  #apply(node: Node, name: string, args: readonly Node[], locals: Locals): Type {
    const types: Type[] = [];
    for (const each of args) types.push(this.infer(each, locals));
    const overloads: Overload[] = [];
    this.calls.set(node, { name, args, overloads });
    return this.#resolve(node, name, types, overloads);
  }

  /** Returns a call's result type, or dyn if overloads disagree. @param fitting receives those that match */
  #resolve(place: Node, name: string, types: readonly Type[], fitting: Overload[] = []): Type {
    let result: Type | undefined;
    for (const overload of overloadsOf(name) ?? []) {
      const a = this.#unifier.variable();
      const b = this.#unifier.variable();
      const instantiate = (type: Type): Type =>
        type.name === "A" ? a : type.name === "B" ? b : namedType(type.name, ...type.params.map(instantiate));
      if (!this.#unifier.fits(types, overload.params.map(instantiate))) continue;
      fitting.push(overload);
      const type = this.#unifier.resolve(instantiate(overload.result));
      result = result === undefined || sameType(result, type) ? type : dyn;
    }
    if (result !== undefined) return result;
    const names = types.map((type) => nameOf(this.#unifier.resolve(type, true)));
    const isMethod = name.startsWith("_.");
    const signatureText = `${isMethod ? `${names.shift()}.` : ""}(${names.join(", ")})`;
    return this.#report(
      place,
      `found no matching overload for '${name.slice(isMethod ? 2 : 0)}' applied to '${signatureText}'`,
    );
  }

  #macro(node: Call, locals: Locals): Type | undefined {
    const { name, receiver, args } = node;
    const [first, second, third] = args;
    if (first === undefined) return undefined;
    if (receiver === null) {
      if (name !== "has" || second !== undefined) return undefined;
      if (first.op !== "select" || first.optional) return this.#report(first, "invalid argument to has() macro");
      this.#select(first, node, locals);
      return bool;
    }
    const loop = isAvailable(name, this.#features) ? parseComprehension(name, args) : undefined;
    if (loop !== undefined) return this.#loop(node, loop, receiver, locals);
    if (first.op !== "id" || second === undefined) return undefined;
    const binding = (type: Type): Locals => (wanted) => wanted === first.name ? type : locals(wanted);
    if (qualifiedName(receiver) === "cel" && name === "bind" && this.#isDeclared("cel.bind") && args.length === 3) {
      return this.infer(third ?? second, binding(this.infer(second, locals)));
    }
    if ((name !== "optMap" && name !== "optFlatMap") || third !== undefined) return undefined;
    const optional = [this.infer(receiver, locals)];
    this.#resolve(node, "_.hasValue", optional);
    const body = this.infer(second, binding(this.#resolve(node, "_.value", optional)));
    if (name === "optMap") return optionalOf(body);
    return this.#resolve(node, "_?_:_", [bool, body, optionalOf(this.#unifier.variable())]);
  }

  /** Infers a comprehension's type. Errors name the operators that cel-go expands the macro into. */
  #loop(
    node: Call,
    { name, variables, filter, body }: Comprehension,
    receiver: Node,
    locals: Locals,
  ): Type | undefined {
    if (filter !== undefined && (name === "filter" || name === "sortBy")) return undefined;
    const [first = "", second] = variables;
    if (name === "existsOne" && second === undefined) return undefined;
    if (first === second) return this.#report(node.args[1] ?? node, `duplicate variable name: ${first}`);
    const range = this.infer(receiver, locals);
    const [key, value] = this.#entryOf(range, receiver);
    const item = second === undefined && range.name === "list" ? value : key;
    const loopLocals: Locals = (wanted) => wanted === first ? item : wanted === second ? value : locals(wanted);
    if (name === "all" || name === "exists") {
      this.#expect(body, bool, loopLocals);
      return bool;
    }
    const where = (condition: Node | undefined, result: Type) => {
      if (condition !== undefined) this.#resolve(node, "_?_:_", [this.infer(condition, loopLocals), result, result]);
      return result;
    };
    if (name === "filter") return where(body, listOf(item));
    if (name === "exists_one" || name === "existsOne") {
      where(body, int);
      return bool;
    }
    const bodyType = this.infer(body, loopLocals);
    if (name === "sortBy") return this.#resolve(node, "_.@sortByAssociatedKeys", [range, listOf(bodyType)]);
    if (name === "transformMap") return where(filter, mapOf(key, bodyType));
    if (name !== "transformMapEntry") return where(filter, listOf(bodyType));
    const empty = mapOf(this.#unifier.variable(), this.#unifier.variable());
    return where(filter, this.#resolve(node, "cel.@mapInsert", [empty, bodyType]));
  }

  /** Returns the index and item types of a list, or the key and value types of a map. */
  #entryOf(range: Type, place: Node): [Type, Type] {
    const [first = dyn, second = dyn] = range.params;
    if (range.name === "list") return [int, first];
    if (range.name === "map" || (range.name !== "any" && this.#isOpen(range))) return [first, second];
    const problem = "cannot be range of a comprehension (must be list, map, or dynamic)";
    return [this.#report(place, `expression of type '${nameOf(range)}' ${problem}`), invalidType];
  }
}
