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

/** Breaks a text at its spaces into lines of a width, which only a single long word exceeds. */
export function wrapWords(text: string, width: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(" ").filter((each) => each !== "")) {
    const last = lines.at(-1);
    if (last === undefined || last.length + 1 + word.length > width) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}
