import { emptyBytes, fromUtf8 } from "./bytes.ts";
import { BackwardWriter } from "./protobuf_writer.ts";

/**
 * A proto3 schema, which lists each message's fields with their numbers and kinds. TypeScript infers the message types
 * from it, so no code is generated. The wire format follows protobuf.dev, "Encoding".
 */
export type Schema = {
  readonly [message: string]: { readonly [field: string]: readonly [number: number, kind: string] };
};

/** `int64` is clamped to a safe integer; `id64` and `uid64` keep all 64 bits. */
interface Scalars {
  readonly bytes: Uint8Array;
  readonly string: string;
  readonly bool: boolean;
  readonly int64: number;
  readonly uint32: number;
  readonly enum: number;
  readonly id64: bigint;
  readonly uid64: bigint;
}

type Value<S extends Schema, K extends string> = K extends keyof Scalars ? Scalars[K]
  : K extends `repeated ${infer E}` ? readonly Element<S, E>[]
  : K extends keyof S ? MessageOf<S, K> | undefined
  : never;
type Element<S extends Schema, K extends string> = K extends keyof Scalars ? Scalars[K]
  : K extends keyof S ? MessageOf<S, K>
  : never;

/** A decoded message: absent scalars have their zero value, absent messages are undefined. */
export type MessageOf<S extends Schema, N extends keyof S> = {
  readonly [F in keyof S[N]]: Value<S, S[N][F][1]>;
};

type InputValue<S extends Schema, K extends string> = K extends keyof Scalars ? Scalars[K]
  : K extends `repeated ${infer E}` ? readonly InputElement<S, E>[]
  : InputElement<S, K>;
type InputElement<S extends Schema, K extends string> = K extends keyof Scalars ? Scalars[K]
  : K extends keyof S ? InputOf<S, K>
  : never;

/** A message to encode. Undefined fields are omitted. */
export type InputOf<S extends Schema, N extends keyof S> = {
  readonly [F in keyof S[N]]?: InputValue<S, S[N][F][1]> | undefined;
};

export class ProtobufError extends Error {
  override readonly name = "ProtobufError";
}

interface FieldPlan {
  readonly name: string;
  readonly number: number;
  readonly kind: string;
  readonly repeated: boolean;
  /** The plan of a field that is a message; otherwise null. */
  readonly message: MessagePlan | null;
}

interface MessagePlan {
  readonly fields: readonly FieldPlan[];
  readonly byNumber: ReadonlyMap<number, FieldPlan>;
  readonly zero: Readonly<Record<string, unknown>>;
}

export interface Codec<S extends Schema> {
  encode<N extends keyof S & string>(name: N, value: InputOf<S, N>): Uint8Array;
  /** Decodes a message. Its `bytes` fields are views into the input. @throws ProtobufError */
  decode<N extends keyof S & string>(name: N, bytes: Uint8Array): MessageOf<S, N>;
}

/** The nesting limit: deeper than any of our schemas, but too shallow to overflow the stack. */
const depthMax = 200;
const zeros: Readonly<Record<string, unknown>> = {
  bytes: emptyBytes,
  string: "",
  bool: false,
  int64: 0,
  uint32: 0,
  enum: 0,
  id64: 0n,
  uid64: 0n,
};

export function protobufCodec<const S extends Schema>(schema: S): Codec<S> {
  const plans = new Map<string, MessagePlan>();
  function planOf(name: string): MessagePlan {
    const cachedPlan = plans.get(name);
    if (cachedPlan !== undefined) return cachedPlan;
    const message = schema[name];
    if (message === undefined) throw new ProtobufError(`No message is called ${name}`);
    const fields: FieldPlan[] = [];
    const byNumber = new Map<number, FieldPlan>();
    const zero: Record<string, unknown> = {};
    const plan = { fields, byNumber, zero };
    plans.set(name, plan); // Registered before its fields, because messages can be recursive.
    for (const [field, [number, type]] of Object.entries(message)) {
      const repeated = type.startsWith("repeated ");
      const kind = repeated ? type.slice("repeated ".length) : type;
      const each = { name: field, number, kind, repeated, message: kind in zeros ? null : planOf(kind) };
      fields.push(each);
      byNumber.set(number, each);
      zero[field] = repeated ? [] : zeros[kind];
    }
    return plan;
  }
  return {
    encode(name, value) {
      const writer = new BackwardWriter(256);
      writeMessage(writer, planOf(name), value);
      return writer.view();
    },
    decode<N extends keyof S & string>(name: N, bytes: Uint8Array) {
      const reader = new Reader(bytes);
      // The cast is safe because the plan and the type are derived from the same schema.
      return readMessage(reader, planOf(name), bytes.length, 0) as MessageOf<S, N>;
    },
  };
}

function writeMessage(writer: BackwardWriter, plan: MessagePlan, value: Readonly<Record<string, unknown>>): void {
  for (let i = plan.fields.length - 1; i >= 0; i--) {
    const field = plan.fields[i] as FieldPlan;
    const content = value[field.name];
    if (content === undefined) continue;
    if (!field.repeated) writeField(writer, field, content, false);
    else if (Array.isArray(content)) {
      for (let j = content.length - 1; j >= 0; j--) writeField(writer, field, content[j], true);
    }
  }
}

/** Zero values are left out, unless `always` is set, as it is for the items of a list. */
function writeField(writer: BackwardWriter, { number, message }: FieldPlan, content: unknown, always: boolean): void {
  if (message !== null) {
    const mark = writer.length;
    writeMessage(writer, message, content as Readonly<Record<string, unknown>>);
    writer.message(number, mark);
  } else if (typeof content === "string") {
    if (always || content !== "") writer.textField(number, content);
  } else if (content instanceof Uint8Array) {
    if (always || content.length > 0) writer.bytesField(number, content);
  } else {
    const value = typeof content === "bigint" ? content : Number(content);
    if (always || (value !== 0 && value !== 0n)) writer.varintField(number, value);
  }
}

function readMessage(reader: Reader, plan: MessagePlan, end: number, depth: number): Record<string, unknown> {
  if (depth > depthMax) throw new ProtobufError(`Messages are nested more than ${depthMax} deep`);
  const message: Record<string, unknown> = { ...plan.zero };
  while (reader.at < end) {
    const tag = reader.varint(end);
    const field = plan.byNumber.get(Math.floor(tag / 8));
    const wireType = tag % 8;
    if (field === undefined) {
      reader.skip(wireType, end);
      continue;
    }
    const packed = field.repeated && wireType === 2 && field.message === null && !isLengthDelimited(field.kind);
    if (packed) {
      const until = reader.length(end);
      while (reader.at < until) append(message, field, readScalar(reader, field, until));
      continue;
    }
    if (wireType !== (field.message !== null || isLengthDelimited(field.kind) ? 2 : 0)) {
      reader.skip(wireType, end);
      continue;
    }
    const value = field.message === null
      ? readScalar(reader, field, end)
      : readMessage(reader, field.message, reader.length(end), depth + 1);
    if (field.repeated) append(message, field, value);
    else message[field.name] = value;
  }
  return message;
}

function append(message: Record<string, unknown>, field: FieldPlan, value: unknown): void {
  const list = message[field.name];
  if (Array.isArray(list) && list !== undefined && list.length > 0) list.push(value);
  else message[field.name] = [value]; // The default empty array is shared, so it must not be modified.
}

function isLengthDelimited(kind: string): boolean {
  return kind === "bytes" || kind === "string";
}

function readScalar(reader: Reader, field: FieldPlan, end: number): unknown {
  switch (field.kind) {
    case "bytes":
      return reader.bytes(end);
    case "string":
      return fromUtf8(reader.bytes(end));
    case "bool":
      return reader.long(end) !== 0n;
    case "id64":
      return BigInt.asIntN(64, reader.long(end));
    case "uid64":
      return reader.long(end);
    case "uint32":
      return Number(BigInt.asUintN(32, reader.long(end)));
    case "enum":
      return Number(BigInt.asIntN(32, reader.long(end)));
    default:
      return reader.integer(end);
  }
}

class Reader {
  readonly #bytes: Uint8Array;
  at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** Reads a tag or a length, which must be below 2^35. */
  varint(end: number): number {
    let value = 0;
    for (let scale = 1; scale < 2 ** 35; scale *= 128) {
      const byte = this.#byte(end);
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
    throw new ProtobufError("A tag or a length is too large");
  }

  integer(end: number): number {
    const start = this.at;
    let value = 0;
    for (let scale = 1; scale < 2 ** 49; scale *= 128) {
      const byte = this.#byte(end);
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
    this.at = start;
    const long = BigInt.asIntN(64, this.long(end));
    if (long > BigInt(Number.MAX_SAFE_INTEGER)) return Number.MAX_SAFE_INTEGER;
    return long < BigInt(Number.MIN_SAFE_INTEGER) ? Number.MIN_SAFE_INTEGER : Number(long);
  }

  /** Reads a varint as an unsigned 64-bit integer. */
  long(end: number): bigint {
    let low = 0; // The low 49 bits.
    let scale = 1;
    for (let i = 0; i < 7; i++) {
      const byte = this.#byte(end);
      low += (byte & 0x7f) * scale;
      scale *= 128;
      if (byte < 0x80) return BigInt(low);
    }
    let high = 0;
    for (let i = 0; i < 3; i++) {
      const byte = this.#byte(end);
      high += (byte & 0x7f) * 128 ** i;
      if (byte < 0x80) return BigInt.asUintN(64, BigInt(low) + (BigInt(high) << 49n));
    }
    throw new ProtobufError("A varint has more than 10 bytes");
  }

  /** Reads a length prefix and returns the offset at which the field ends. */
  length(end: number): number {
    const length = this.varint(end);
    const until = this.at + length;
    if (until > end) throw new ProtobufError("A field is longer than its message");
    return until;
  }

  bytes(end: number): Uint8Array {
    const until = this.length(end);
    const bytes = this.#bytes.subarray(this.at, until);
    this.at = until;
    return bytes;
  }

  skip(wireType: number, end: number): void {
    switch (wireType) {
      case 0:
        this.long(end);
        return;
      case 1:
        return this.#advance(8, end);
      case 2:
        this.at = this.length(end);
        return;
      case 5:
        return this.#advance(4, end);
    }
    throw new ProtobufError(`Wire type ${wireType} is not of proto3`);
  }

  #advance(count: number, end: number): void {
    this.at += count;
    if (this.at > end) throw new ProtobufError("A message is cut off");
  }

  #byte(end: number): number {
    if (this.at >= end) throw new ProtobufError("A message is cut off");
    return this.#bytes[this.at++] as number;
  }
}
