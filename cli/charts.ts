/** Draws the usage bars and sparklines of `cluster top` with terminal characters. */

const barCells = 10;
const heights = "▁▂▃▄▅▆▇█";
const sparkCells = 20;

/** Renders a usage bar such as `███░░░░░░░  31%`. Returns "" if the total is not positive. */
export function usageBar(used: number, of: number): string {
  if (!(of > 0)) return "";
  const filled = Math.min(barCells, Math.round(barCells * used / of));
  return `${"█".repeat(filled).padEnd(barCells, "░")} ${String(Math.round(100 * used / of)).padStart(3)}%`;
}

/** Renders the most recent values as a sparkline, scaled to the largest of them. */
export function sparkline(values: readonly number[]): string {
  const last = values.slice(-sparkCells);
  const peak = Math.max(...last) || 1;
  return last.map((value) => heights[Math.round((heights.length - 1) * value / peak)]).join("");
}
