export function alignColumns(
  rows: readonly (readonly string[])[],
  { gap = "   ", isRightAligned = (_column: number): boolean => false } = {},
): string[] {
  const widths: number[] = [];
  for (const row of rows) row.forEach((cell, column) => widths[column] = Math.max(widths[column] ?? 0, cell.length));
  const pad = (cell: string, column: number) =>
    cell[isRightAligned(column) ? "padStart" : "padEnd"](widths[column] ?? 0);
  return rows.map((row) => row.map(pad).join(gap).trimEnd());
}
