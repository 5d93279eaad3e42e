/** The width of a bar in `cluster top`, in terminal cells. */

const barCells = 10;
const heights = "▁▂▃▄▅▆▇█";
const sparkCells = 20;

/** `███░░░░░░░  31%`; "" of nothing. */
export function bar(used: number, of: number): string {
  if (!(of > 0)) return "";
  const filled = Math.min(barCells, Math.round(barCells * used / of));
  return `${"█".repeat(filled).padEnd(barCells, "░")} ${String(Math.round(100 * used / of)).padStart(3)}%`;
}

/** The last values, each as high as its part of the largest. */
export function sparkline(values: readonly number[]): string {
  const last = values.slice(-sparkCells);
  const peak = Math.max(...last) || 1;
  return last.map((value) => heights[Math.round((heights.length - 1) * value / peak)]).join("");
}
