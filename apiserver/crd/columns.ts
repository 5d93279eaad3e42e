import { stringifyWithBigints } from "../../api/codec/json.ts";
import type { CustomResourceColumnDefinition } from "../../api/gen/types.ts";
import { getPath, type Json, sortKeys, text } from "../../api/json_value.ts";
import type { Cell, Column, Printer } from "../../api/table/columns.ts";
import { formatAge } from "../../api/table/duration.ts";
import { parseTime } from "../../api/time.ts";
import { findFirst, type JsonPath, tryJsonPath } from "./json_path.ts";

const nameColumn: Column = {
  name: "Name",
  type: "string",
  format: "name",
  description: "Name must be unique within a namespace. Is required when creating resources.",
  priority: 0,
};

const ageColumn: CustomResourceColumnDefinition = {
  name: "Age",
  type: "date",
  description: "CreationTimestamp is the server time when the object was created.",
  jsonPath: ".metadata.creationTimestamp",
};

export function customPrinter(definitions: readonly CustomResourceColumnDefinition[] | undefined): Printer {
  const columnDefinitions = definitions === undefined || definitions.length === 0 ? [ageColumn] : definitions;
  const paths = columnDefinitions.map((column) => ({ column, path: tryJsonPath(column.jsonPath) }));
  return {
    columns: [
      nameColumn,
      ...columnDefinitions.map((column) => ({
        name: column.name,
        type: column.type,
        format: column.format ?? "",
        description: column.description ?? `Custom resource definition column (in JSONPath format): ${column.jsonPath}`,
        priority: column.priority ?? 0,
      })),
    ],
    cells: (object, now) => [
      text(getPath(object, "metadata", "name")),
      ...paths.map(({ column, path }) => cellOf(object, column.type, path, now)),
    ],
  };
}

function cellOf(object: Json, type: string, path: JsonPath | undefined, now: number): Cell {
  const first = findFirst(path, object);
  if (first === undefined || first === null) return first === null && type === "string" ? "<no value>" : null;
  if (typeof first === "bigint" && (type === "integer" || type === "number")) return first;
  switch (type) {
    case "string":
      return typeof first === "string" ? first : stringifyWithBigints(sortKeys(first));
    case "integer":
      return typeof first === "number" ? Math.trunc(first) : null;
    case "number":
      return typeof first === "number" ? first : null;
    case "boolean":
      return typeof first === "boolean" ? first : null;
    case "date":
      if (typeof first !== "string") return null;
      return first !== "" && parseTime(first) === undefined ? "<invalid>" : formatAge(first, now);
    default:
      return null;
  }
}
