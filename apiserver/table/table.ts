import type { CachedObject } from "../watchcache/cached.ts";
import { asRecord, isRecord, type Json } from "../../api/json_value.ts";
import type { Cell, Column, Printer, RowCondition } from "../../api/table/columns.ts";
import { parseObject } from "../watchcache/splice.ts";

export type IncludeObject = "None" | "Metadata" | "Object";

export interface TableRow {
  readonly cells: readonly Cell[];
  readonly conditions?: readonly RowCondition[];
  readonly object: Json | null;
}

export interface Table {
  readonly kind: "Table";
  /** `meta.k8s.io/v1` or `/v1beta1`. */
  readonly apiVersion: string;
  readonly metadata: Json;
  /** Sent only in the first event of a watch. */
  readonly columnDefinitions?: readonly Column[];
  readonly rows: readonly TableRow[];
}

export interface TableOptions {
  readonly printer: Printer;
  readonly apiVersion: string;
  readonly include: IncludeObject;
  /** Wall clock, ms. */
  readonly now: number;
}

export function tableRow(object: Json, options: TableOptions): TableRow {
  const conditions = options.printer.conditions?.(object) ?? [];
  return {
    cells: options.printer.cells(object, options.now),
    ...(conditions.length > 0 ? { conditions } : {}),
    object: options.include === "None" ? null : rowObject(object, options),
  };
}

function rowObject(object: Json, options: TableOptions): Json {
  return options.include === "Object" ? object : partialMetadata(object, options.apiVersion);
}

/** Reduces an object to PartialObjectMetadata. `apiVersion` is a version of meta.k8s.io. */
export function partialMetadata(object: Json, apiVersion: string): Json {
  return { kind: "PartialObjectMetadata", apiVersion, metadata: asRecord(object["metadata"]) };
}

/** @param listMeta resourceVersion, continue, remainingItemCount */
export function table(objects: readonly Json[], listMeta: Json, options: TableOptions): Table {
  return {
    kind: "Table",
    apiVersion: options.apiVersion,
    metadata: listMeta,
    columnDefinitions: options.printer.columns,
    rows: objects.map((object) => tableRow(object, options)),
  };
}

export function parseCachedJson(object: Pick<CachedObject, "bytes">): Json {
  const parsed: unknown = parseObject(object.bytes);
  return isRecord(parsed) ? parsed : {};
}
