export interface Type {
  /** The name used in error messages. Two struct types are equal only if their names are equal. */
  readonly name: string;
  readonly params: readonly Type[];
  readonly field?: (name: string) => Type | undefined;
  /** The most items, entries or bytes that a value can have, for cost estimates. */
  readonly sizeMax?: number;
  /** Marks a type variable. Type variables are compared by object identity. */
  readonly isVariable?: true;
}

export function namedType(name: string, ...params: Type[]): Type {
  return { name, params };
}

export const dyn = namedType("dyn");
/** Like dyn, except that no loop can range over it. */
export const any = namedType("any");
/** The type of an expression with a reported error. It matches every type, which prevents cascading errors. */
export const invalidType = namedType("!error!");
export const bool = namedType("bool");
export const int = namedType("int");
export const double = namedType("double");
export const string = namedType("string");
export const bytes = namedType("bytes");
export const timestamp = namedType("timestamp");
export const duration = namedType("duration");
export const nullType = namedType("null");

export function listOf(item: Type): Type {
  return namedType("list", item);
}

export function mapOf(key: Type, value: Type): Type {
  return namedType("map", key, value);
}

export function optionalOf(value: Type): Type {
  return namedType("optional_type", value);
}

export function structType(name: string, fields: Readonly<Record<string, Type>>): Type {
  return { name, params: [], field: (wanted) => Object.hasOwn(fields, wanted) ? fields[wanted] : undefined };
}

export function isDynamic({ name }: Type): boolean {
  return name === "dyn" || name === "any";
}

export function sameType(a: Type, b: Type): boolean {
  if (a.isVariable || b.isVariable) return a === b;
  return a.name === b.name && a.params.length === b.params.length &&
    a.params.every((param, i) => sameType(param, b.params[i] ?? invalidType));
}

export function nameOf({ name, params }: Type): string {
  return params.length === 0 ? name : `${name}(${params.map(nameOf).join(", ")})`;
}

const fullNames: Readonly<Record<string, string>> = {
  any: "google.protobuf.Any",
  duration: "google.protobuf.Duration",
  null: "null_type",
  timestamp: "google.protobuf.Timestamp",
};

/** Returns the fully qualified type name used in errors about an expression's result type. */
export function fullNameOf({ name, params }: Type): string {
  return params.length === 0 ? fullNames[name] ?? name : `${name}(${params.map(fullNameOf).join(", ")})`;
}

/** Returns the type at a path below `root`. @param steps field names, `@items`, `@keys` and `@values` */
export function typeAt(root: Type, steps: readonly string[]): Type | undefined {
  return steps.reduce<Type | undefined>((type, step) => {
    if (step === "@items" || step === "@values") return type?.params.at(-1);
    return step === "@keys" ? type?.params.at(-2) : type?.field?.(step);
  }, root);
}
