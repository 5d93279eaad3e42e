import type { TableReading } from "../report/reading_types.ts";

/** Returns the entries of the report's `notes` about a table, on which programs may rely. */
export function notesOfReading({ file, holds, columns, unusedColumns }: TableReading): string[] {
  const requests = columns.filter(({ field }) => holds === "jobs" && ["cpu", "memory", "gpu"].includes(field));
  return [
    ...unusedColumns.length > 0 ? [`Columns of ${file} that are not used: ${unusedColumns.join(", ")}.`] : [],
    ...requests.filter(({ emptyCells }) => emptyCells > 0)
      .map(({ title, emptyCells }) => `Rows of ${file} with no value for ${title}, which counts as 0: ${emptyCells}.`),
  ];
}
