import { CidrValue, IpValue } from "../../base/ip.ts";
import { type Quantity } from "../quantity.ts";

export class Uint {
  readonly value: bigint;
  constructor(value: bigint) {
    this.value = value;
  }
}

export class Duration {
  readonly nanos: bigint;
  constructor(nanos: bigint) {
    this.nanos = nanos;
  }
}

/** Nanoseconds since the epoch. */
export class Timestamp {
  readonly nanos: bigint;
  constructor(nanos: bigint) {
    this.nanos = nanos;
  }
}

export class Optional {
  /** Undefined for `optional.none()`. */
  readonly value: Value | undefined;
  constructor(value: Value | undefined) {
    this.value = value;
  }
}

export class TypeValue {
  readonly name: string;
  constructor(name: string) {
    this.name = name;
  }
}

/** An object of a CRD's schema or a JWT. Only its fields can be selected by escaped names, such as `a__dash__b`. */
export class SchemaObject extends Map<string, Value> {}

/** An object that supports neither `in` nor `size()`, even if it is declared as a map. */
export class StructValue extends SchemaObject {}

/** The value of a map literal, as opposed to a map of the input. */
export class LiteralMap extends Map<Key, Value> {}

/** A quantity. Like Kubernetes's other CEL types, it is opaque and accessed only through library functions. */
export class QuantityValue {
  readonly quantity: Quantity;
  /** The result of `quantityScale` for the quantity's text. The default is that of its canonical text. */
  readonly scale: number | undefined;
  constructor(quantity: Quantity, scale?: number) {
    this.scale = scale;
    this.quantity = quantity;
  }
}

export class SemverValue {
  /** Major, minor, patch, then the pre-release identifiers. Build metadata is omitted, as comparisons ignore it. */
  readonly parts: readonly (bigint | string)[];
  constructor(parts: readonly (bigint | string)[]) {
    this.parts = parts;
  }
}

export class FormatValue {
  readonly problems: (text: string) => string[];
  constructor(problems: (text: string) => string[]) {
    this.problems = problems;
  }
}

export class UrlValue {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

export { CidrValue, IpValue };

/** An object or patch constructed by an expression, such as `Object.spec{replicas: 3}`. */
export class MessageValue {
  readonly type: string;
  readonly fields: ReadonlyMap<string, Value>;
  constructor(type: string, fields: ReadonlyMap<string, Value>) {
    this.type = type;
    this.fields = fields;
  }
}

/** The state of a call chain such as `authorizer.group(...).resource(...).check(...)`. */
export type AuthorizerQuery =
  | { readonly kind: "authorizer"; readonly ask: Authorize; readonly own: ResourceAttributes }
  | { readonly kind: "path"; readonly ask: Authorize; readonly path: string }
  | { readonly kind: "group"; readonly ask: Authorize; readonly group: string }
  | { readonly kind: "resource"; readonly ask: Authorize; readonly of: ResourceAttributes }
  | { readonly kind: "decision"; readonly allowed: boolean; readonly reason: string };

export interface ResourceAttributes {
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
}

/** Performs an authorization check. @param account check this ServiceAccount instead of the requesting user */
export type Authorize = (
  verb: string,
  about: ResourceAttributes | string,
  account?: { readonly namespace: string; readonly name: string },
) => { readonly allowed: boolean; readonly reason: string };

export class AuthorizerValue {
  readonly question: AuthorizerQuery;
  constructor(question: AuthorizerQuery) {
    this.question = question;
  }
}

/** A custom resource list of type `set` or `map`. Equality ignores order, and `+` merges by key. */
export class KeyedList extends Array<Value> {
  keyOf: (item: Value) => string = () => "";

  static override get [Symbol.species](): ArrayConstructor {
    return Array;
  }

  static by(keyOf: (item: Value) => string, items: Iterable<Value>): KeyedList {
    const list = Object.assign(new KeyedList(), { keyOf });
    for (const item of items) list.push(item);
    return list;
  }

  merge(others: readonly Value[]): KeyedList {
    return KeyedList.by(this.keyOf, new Map([...this, ...others].map((item) => [this.keyOf(item), item])).values());
  }

  hasSameItems(others: readonly Value[]): boolean {
    const byKey = new Map(this.map((item) => [this.keyOf(item), item]));
    return this.length === others.length && others.every((item) => equals(byKey.get(this.keyOf(item)) ?? null, item));
  }
}

export type Key = string | bigint | boolean;
export type CelMap = ReadonlyMap<Key, Value>;

/** A CEL value: bigint is int, number is double, Map is a map or an object. */
export type Value =
  | null
  | boolean
  | bigint
  | number
  | string
  | Uint8Array
  | Uint
  | Duration
  | Timestamp
  | Optional
  | TypeValue
  | QuantityValue
  | UrlValue
  | SemverValue
  | FormatValue
  | IpValue
  | CidrValue
  | MessageValue
  | AuthorizerValue
  | readonly Value[]
  | CelMap;

export class CelError extends Error {
  override readonly name = "CelError";
}

/** Thrown when evaluation exceeds its cost budget. */
export class BudgetError extends CelError {
  constructor() {
    super("operation cancelled: actual cost limit exceeded");
  }
}

export function isList(value: unknown): value is readonly Value[] {
  return Array.isArray(value);
}

export function isMap(value: unknown): value is CelMap {
  return value instanceof Map;
}

/** The name of a value's type, as `type()` gives it. */
export function typeName(value: Value): string {
  if (value === null) return "null_type";
  switch (typeof value) {
    case "boolean":
      return "bool";
    case "bigint":
      return "int";
    case "number":
      return "double";
    case "string":
      return "string";
  }
  if (isList(value)) return "list";
  if (isMap(value)) return "map";
  if (value instanceof Uint8Array) return "bytes";
  if (value instanceof Uint) return "uint";
  if (value instanceof Duration) return "google.protobuf.Duration";
  if (value instanceof Timestamp) return "google.protobuf.Timestamp";
  if (value instanceof Optional) return "optional_type";
  if (value instanceof TypeValue) return "type";
  if (value instanceof QuantityValue) return "kubernetes.Quantity";
  if (value instanceof SemverValue) return "kubernetes.Semver";
  if (value instanceof FormatValue) return "kubernetes.NamedFormat";
  if (value instanceof UrlValue) return "kubernetes.URL";
  if (value instanceof MessageValue) return value.type;
  if (value instanceof AuthorizerValue) return authorizerTypeNames[value.question.kind];
  return value instanceof IpValue ? "net.IP" : "net.CIDR";
}

const authorizerTypeNames: Readonly<Record<AuthorizerQuery["kind"], string>> = {
  authorizer: "kubernetes.authorization.Authorizer",
  path: "kubernetes.authorization.PathCheck",
  group: "kubernetes.authorization.GroupCheck",
  resource: "kubernetes.authorization.ResourceCheck",
  decision: "kubernetes.authorization.Decision",
};

/** Converts JSON to a CEL value. Whole numbers become ints, as in Go's decoder. */
export function fromJson(value: unknown): Value {
  if (value === null || value === undefined) return null;
  if (typeof value === "number") return Number.isInteger(value) ? BigInt(value) : value;
  if (typeof value === "string" || typeof value === "boolean" || typeof value === "bigint") return value;
  if (Array.isArray(value)) return value.map(fromJson);
  return new Map(
    Object.entries(value).filter(([, it]) => it !== undefined).map(([key, it]) => [key, fromJson(it)]),
  );
}

/** Converts a CEL value to JSON, for patches and annotations. @throws CelError if it has no JSON form */
export function toJson(value: Value): unknown {
  if (value === null || typeof value === "string" || typeof value === "boolean" || typeof value === "number") {
    return value;
  }
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  if (value instanceof Uint) return Number(value.value);
  if (isList(value)) return value.map(toJson);
  if (value instanceof MessageValue) return toJson(value.fields);
  if (!isMap(value)) throw new CelError(`unsupported conversion of ${typeName(value)} to JSON`);
  const object: Record<string, unknown> = Object.create(null);
  for (const [key, it] of value) object[String(key)] = toJson(it);
  return object;
}

function numeric(value: Value): number | bigint | undefined {
  if (typeof value === "bigint" || typeof value === "number") return value;
  return value instanceof Uint ? value.value : undefined;
}

/** Implements CEL's `==`. Numbers of different types are compared by numeric value. */
export function equals(a: Value, b: Value): boolean {
  const left = numeric(a);
  const right = numeric(b);
  // deno-lint-ignore eqeqeq -- the one place where 1n and 1 are to be equal
  if (left !== undefined && right !== undefined) return left == right;
  if (a === b) return true;
  if (a instanceof KeyedList && isList(b)) return a.hasSameItems(b);
  if (isList(a) && isList(b)) return a.length === b.length && a.every((item, i) => equals(item, b[i] ?? null));
  if (isMap(a) && isMap(b)) {
    if (a.size !== b.size) return false;
    for (const [key, value] of a) {
      const other = b.get(key);
      if (other === undefined || !equals(value, other)) return false;
    }
    return true;
  }
  if (a instanceof Uint8Array && b instanceof Uint8Array) {
    return a.length === b.length && a.every((byte, i) => byte === b[i]);
  }
  if (a instanceof Optional && b instanceof Optional) {
    return a.value === undefined || b.value === undefined ? a.value === b.value : equals(a.value, b.value);
  }
  if (a instanceof TypeValue && b instanceof TypeValue) return a.name === b.name;
  if (a instanceof QuantityValue && b instanceof QuantityValue) return a.quantity.nanos === b.quantity.nanos;
  if (a instanceof SemverValue && b instanceof SemverValue) return equals(a.parts, b.parts);
  if (a instanceof UrlValue && b instanceof UrlValue) return a.text === b.text;
  if (a instanceof IpValue && b instanceof IpValue) return a.bits === b.bits && a.width === b.width;
  if (a instanceof CidrValue && b instanceof CidrValue) return a.prefix === b.prefix && equals(a.address, b.address);
  const order = compareOrUndefined(a, b);
  return order === 0;
}

function compareOrUndefined(a: Value, b: Value): number | undefined {
  const left = orderOf(a);
  const right = orderOf(b);
  if (left === undefined || right === undefined || left.kind !== right.kind) return undefined;
  return left.value < right.value ? -1 : left.value > right.value ? 1 : 0;
}

function orderOf(value: Value): { kind: string; value: bigint | number | string | boolean } | undefined {
  const number = numeric(value);
  if (number !== undefined) return { kind: "number", value: number };
  if (typeof value === "string" || typeof value === "boolean") return { kind: typeof value, value };
  if (value instanceof Uint8Array) return { kind: "bytes", value: value.toHex() };
  if (value instanceof Duration || value instanceof Timestamp) return { kind: typeName(value), value: value.nanos };
  return undefined;
}

/** Compares two values for `<`, `<=`, `>` and `>=`. @throws CelError if they are not comparable */
export function compare(a: Value, b: Value): number {
  const order = compareOrUndefined(a, b);
  if (order === undefined) throw new CelError("no such overload");
  return order;
}

export function isKey(value: Value): value is Key {
  return typeof value === "string" || typeof value === "bigint" || typeof value === "boolean";
}

const maxInt = 2n ** 63n - 1n;
const maxUint = 2n ** 64n - 1n;

export function checkedInt64(value: bigint): bigint {
  if (value > maxInt || value < -maxInt - 1n) throw new CelError("integer overflow");
  return value;
}

export function checkedUint64(value: bigint): Uint {
  if (value < 0n || value > maxUint) throw new CelError("unsigned integer overflow");
  return new Uint(value);
}

export function unwrapOptionals(optionals: readonly Value[]): Value[] {
  return optionals.flatMap((each): Value[] => {
    if (!(each instanceof Optional)) throw new CelError("no such overload");
    return each.value === undefined ? [] : [each.value];
  });
}
