import type { Json } from "../../api/json_value.ts";

/** A field's value: text, or a number, which dates (milliseconds since the epoch) and truth (0, 1) are too. */
export type Value = string | number;

export type FieldType = "text" | "keyword" | "long" | "double" | "date" | "boolean";

export interface Field {
  /** With dots. */
  readonly name: string;
  readonly type: FieldType;
  /** Stands for the name in the index. */
  readonly id: number;
}

/** An index's mapping, by name. It only grows. */
export type Fields = ReadonlyMap<string, Field>;

/** A stored document as a search meets it. Its methods read the disk; the rest is known from the index. */
export interface Line {
  readonly index: string;
  readonly fields: Fields;
  readonly timeMs: number;
  /** Counts up over the whole store; `_seq_no` to clients. */
  readonly arrival: number;
  stored(): { readonly id: string; readonly source: string };
  values(field: Field): readonly Value[];
}

/** Both ends are part of it. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** A log entry as the collector sends it. */
export interface Entry {
  /** The same whenever the same line is sent, so that it is stored once. */
  readonly id: string;
  readonly timeMs: number;
  /** Within the millisecond. */
  readonly nanos: number;
  readonly text: string;
  /** The fields parsed from the text, which a store's mapping may refuse. */
  readonly fields: Json;
  readonly origin: Origin;
  /** It was refused once, and is now its text alone. */
  readonly isPlain?: true;
}

/** The fields that all entries of one container, or of one tag, share. */
export interface Origin {
  /** The beginning of the index's name, which ends with the day. */
  readonly prefix: string;
  readonly fields: Json;
  /** For Loki. */
  readonly labels: Readonly<Record<string, string>>;
}
