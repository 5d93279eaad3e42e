import type { Json } from "../../api/json_value.ts";

/** A field value. Dates are milliseconds since the epoch, and booleans are 0 or 1. */
export type Value = string | number;

export type FieldType = "text" | "keyword" | "long" | "double" | "date" | "boolean";

export interface Field {
  readonly name: string;
  readonly type: FieldType;
  /** The ID that replaces the name in index tokens. */
  readonly id: number;
}

/** An index's mapping, by field name. Fields are never removed. */
export type Fields = ReadonlyMap<string, Field>;

/** A stored document during a search. The properties come from the index; the methods may read from disk. */
export interface Line {
  readonly index: string;
  readonly fields: Fields;
  readonly timeMs: number;
  /** The store-wide sequence number, exposed as `_seq_no`. */
  readonly arrival: number;
  stored(): { readonly id: string; readonly source: string };
  values(field: Field): readonly Value[];
}

export interface InclusiveRange {
  readonly from: number;
  readonly to: number;
}

export interface Entry {
  /** A deterministic ID, so that a resent line is stored only once. */
  readonly id: string;
  readonly timeMs: number;
  /** The nanoseconds within the millisecond. */
  readonly nanos: number;
  readonly text: string;
  /** The fields parsed from the text, which a store's mapping may refuse. */
  readonly fields: Json;
  readonly origin: SourceMetadata;
  /** The entry was rejected once and has been reduced to its text. */
  readonly isPlain?: true;
}

/** The fields that all entries of one container, or of one tag, share. */
export interface SourceMetadata {
  /** The index name prefix, to which the date is appended. */
  readonly prefix: string;
  readonly fields: Json;
  readonly labels: Readonly<Record<string, string>>;
}
