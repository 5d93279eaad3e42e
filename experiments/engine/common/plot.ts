/** The parts of SVG plots. Colours come from the page's CSS classes, so they follow its light or dark theme. */

export const width = 900;
export const left = 56;
export const right = 14;
export const bottom = 30;

export function escapeHtml(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;");
}

export function svg(height: number, label: string, parts: readonly string[]): string {
  return `<svg viewBox="0 0 ${width} ${height}" role="img" aria-label="${escapeHtml(label)}">${parts.join("")}</svg>`;
}

export function text(x: number, y: number, words: string, anchor: "start" | "middle" | "end" = "middle"): string {
  return `<text x="${x.toFixed(1)}" y="${y.toFixed(1)}" text-anchor="${anchor}">${escapeHtml(words)}</text>`;
}

export function line(x1: number, y1: number, x2: number, y2: number, kind: string): string {
  const at = [x1, y1, x2, y2].map((value) => value.toFixed(1));
  return `<line x1="${at[0]}" y1="${at[1]}" x2="${at[2]}" y2="${at[3]}" class="${kind}"/>`;
}

/** The latency axis is logarithmic, 0.5 ms to 10 s. */
const latencyFloorMs = 0.5;
const latencyCeilingMs = 10_000;

export function latencyAxis(height: number): { y: (latencyMs: number) => number; grid: string[] } {
  const y = (latencyMs: number) => {
    const clamped = Math.min(Math.max(latencyMs, latencyFloorMs), latencyCeilingMs);
    const share = Math.log(clamped / latencyFloorMs) / Math.log(latencyCeilingMs / latencyFloorMs);
    return 10 + (height - bottom - 10) * (1 - share);
  };
  const grid = [1, 10, 100, 1_000, 10_000].flatMap((value) => [
    line(left, y(value), width - right, y(value), "grid"),
    text(left - 6, y(value) + 4, value >= 1_000 ? `${value / 1_000} s` : `${value} ms`, "end"),
  ]);
  return { y, grid };
}

/** Returns about eight values from `first` to `last` that are multiples of 1, 2 or 5 times a power of ten. */
export function roundTicks(first: number, last: number): number[] {
  const rough = Math.max(last - first, Number.EPSILON) / 8;
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= rough) ?? 10);
  const lowest = Math.ceil(first / step);
  return Array.from(
    { length: Math.floor(last / step) - lowest + 1 },
    (_, i) => Number(((lowest + i) * step).toPrecision(12)),
  );
}

export interface Series {
  readonly name: string;
  readonly points: readonly (readonly [x: number, y: number])[];
}

/** The page has a colour and a dash for this many series. */
const seriesStyles = 6;

/** Draws each series as steps, from zero on both axes, with a title and a legend. */
export function linePlot(title: string, series: readonly Series[], units: { x: string; y: string }): string {
  const [height, top] = [260 + 16 * Math.ceil(series.length / 3), 34 + 16 * Math.ceil(series.length / 3)];
  const most = (axis: 0 | 1) => Math.max(0, ...series.flatMap(({ points }) => points.map((point) => point[axis]))) || 1;
  const [mostX, mostY] = [most(0), most(1)];
  const x = (value: number) => left + (width - left - 2 * right) * value / mostX;
  const y = (value: number) => height - bottom - (height - bottom - top) * value / mostY;
  const label = (value: number, unit: string) => `${value} ${unit}`.trim();
  return svg(height, title, [
    `<text x="${left}" y="18" class="title">${escapeHtml(title)}</text>`,
    ...roundTicks(0, mostY).flatMap((value) => [
      line(left, y(value), width - right, y(value), "grid"),
      text(left - 6, y(value) + 4, label(value, units.y), "end"),
    ]),
    ...roundTicks(0, mostX).map((value) => text(x(value), height - 10, label(value, units.x))),
    ...series.flatMap(({ name, points }, i) => {
      const [kind, legendX, legendY] = [
        `curve series${i % seriesStyles}`,
        left + 275 * (i % 3),
        36 + 16 * Math.floor(i / 3),
      ];
      const path = points.map(([atX, atY], k) =>
        `${k === 0 ? "M" : "H"}${x(atX).toFixed(1)}${k === 0 ? " " : "V"}${y(atY).toFixed(1)}`
      );
      return [
        `<path d="${path.join("")}" class="${kind}"/>`,
        line(legendX, legendY - 4, legendX + 24, legendY - 4, kind),
        text(legendX + 30, legendY, name.length > 40 ? `…${name.slice(-39)}` : name, "start"),
      ];
    }),
  ]);
}
