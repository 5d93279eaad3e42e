import { dyn, invalidType, isDynamic, sameType, type Type } from "./types.ts";
import { CelError } from "./values.ts";

/** Limits a type's size, which doubles with each call in a chain of `map(x, {x: x})`. */
const typeSizeMax = 1_000;

const notNullable: ReadonlySet<string> = new Set(
  ["bool", "bytes", "double", "int", "list", "map", "string", "type", "uint"],
);

/** Tracks the type variables of one expression and their bindings. */
export class Unifier {
  readonly #bindings = new Map<Type, Type>();
  /** The bindings that the current attempt has overwritten, so that it can be undone. */
  #trail: [variable: Type, before: Type | undefined][] = [];

  variable(): Type {
    return { name: "dyn", params: [], isVariable: true };
  }

  /** Unifies each given type with the wanted one. If any pair fails, all new bindings are rolled back. */
  fits(given: readonly Type[], wanted: readonly Type[]): boolean {
    this.#trail = [];
    if (this.#unifyAll(given, wanted)) return true;
    for (const [variable, before] of this.#trail.reverse()) {
      if (before === undefined) this.#bindings.delete(variable);
      else this.#bindings.set(variable, before);
    }
    return false;
  }

  /** Substitutes bound variables. @param final unbound ones become dyn @throws CelError if the type is too large */
  resolve(type: Type, final = false): Type {
    let size = 0;
    const visit = (each: Type): Type => {
      if (++size > typeSizeMax) throw new CelError("ERROR: <input>:1:1: the expression's type is too complex");
      if (!each.isVariable) return each.params.length === 0 ? each : { ...each, params: each.params.map(visit) };
      const bound = this.#bindings.get(each);
      return bound === undefined ? final ? dyn : each : visit(bound);
    };
    return visit(type);
  }

  #unifyAll(given: readonly Type[], wanted: readonly Type[]): boolean {
    return given.length === wanted.length && given.every((type, i) => this.#unify(type, wanted[i] ?? dyn));
  }

  #unify(a: Type, b: Type): boolean {
    if (a === b) return true;
    if (b.isVariable) return this.#bind(b, a);
    if (a.isVariable) return this.#bind(a, b);
    if (isDynamic(a) || isDynamic(b) || a === invalidType || b === invalidType) return true;
    if (a.name === "null" || b.name === "null") return !notNullable.has(a.name) && !notNullable.has(b.name);
    return a.name === b.name && (a.name === "type" || this.#unifyAll(a.params, b.params));
  }

  /** Binds a variable. If it is already bound, the more general of the two types is kept. */
  #bind(variable: Type, type: Type): boolean {
    const before = this.#bindings.get(variable);
    if (before !== undefined && !this.#unify(type, before)) return false;
    const next = before === undefined ? type : moreGeneralType(type, before);
    if (this.#occurs(variable, next)) return before !== undefined || this.resolve(next) === variable;
    this.#trail.push([variable, before]);
    this.#bindings.set(variable, next);
    return true;
  }

  #occurs(variable: Type, type: Type): boolean {
    const bound = this.#bindings.get(type);
    return type === variable || (bound === undefined ? type.params : [bound]).some((it) => this.#occurs(variable, it));
  }
}

export function moreGeneralType(a: Type, b: Type): Type {
  return covers(a, b) ? a : b;
}

function covers(a: Type, b: Type): boolean {
  if (isDynamic(a) || isDynamic(b)) return isDynamic(a);
  if (a.params.length === 0) return sameType(a, b);
  return a.name === b.name && (a.name === "type" || a.params.every((param, i) => covers(param, b.params[i] ?? dyn)));
}
