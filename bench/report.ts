import { escapeHtml } from "../experiments/engine/common/plot.ts";
import type { LatencyHistogram } from "../experiments/engine/common/histogram.ts";

/** Writes a result as JSON, one .hgrm file per latency and a self-contained HTML page. */
export async function writeReport(
  directory: string,
  name: string,
  result: { readonly benchmark: string },
  latencies: Readonly<Record<string, LatencyHistogram>>,
  html: string = htmlReport(result, latencies),
): Promise<string[]> {
  await Deno.mkdir(directory, { recursive: true });
  const files: [string, string][] = [
    [`${name}.json`, JSON.stringify(result, null, 2) + "\n"],
    [`${name}.html`, html],
    ...Object.entries(latencies).map(([latency, each]): [string, string] => [`${name}.${latency}.hgrm`, each.hgrm()]),
  ];
  for (const [file, text] of files) await Deno.writeTextFile(`${directory}/${file}`, text);
  return files.map(([file]) => `${directory}/${file}`);
}

const size = { width: 860, height: 420, left: 70, right: 150, top: 20, bottom: 50 } as const;
const colours = ["#0b6e4f", "#c8553d", "#3d5a98", "#8a6d1d", "#7b3f8c"] as const;

export function htmlReport(
  result: { readonly benchmark: string },
  latencies: Readonly<Record<string, LatencyHistogram>>,
): string {
  const json = escapeHtml(JSON.stringify(result, null, 2));
  const curves = Object.entries(latencies).map(([name, latency]) => ({ name, points: latency.curve() }));
  const parts = [
    "<h2>Latency by percentile</h2>",
    plot(curves),
    summaryTable(latencies),
    "<h2>Result</h2>",
    `<pre>${json}</pre>`,
  ];
  return htmlPage(result.benchmark, parts.join("\n"));
}

export function htmlPage(benchmark: string, html: string): string {
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>sauropod bench ${escapeHtml(benchmark)}</title>
<style>
body { font: 15px/1.5 system-ui, sans-serif; max-width: 60rem; margin: 2rem auto; padding: 0 1rem; color: #222; }
table { border-collapse: collapse; } td, th { padding: .2rem .8rem; text-align: right; border-bottom: 1px solid #ddd; }
td:first-child, th:first-child { text-align: left; } pre { background: #f6f6f4; padding: 1rem; overflow: auto; }
svg text { font: 12px system-ui, sans-serif; fill: #444; }
</style></head><body>
<h1>sauropod bench ${escapeHtml(benchmark)}</h1>
${html}
</body></html>
`;
}

function summaryTable(latencies: Readonly<Record<string, LatencyHistogram>>): string {
  const rows = Object.entries(latencies).map(([name, latency]) => {
    const { count, p50, p90, p99, p999, max } = latency.summary("ms");
    return [name, count, p50, p90, p99, p999, max].map(String);
  });
  return htmlTable(["ms", "count", "p50", "p90", "p99", "p99.9", "max"], rows);
}

export function htmlTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const row = (tag: string, cells: readonly string[]) =>
    `<tr>${cells.map((cell) => `<${tag}>${escapeHtml(cell)}</${tag}>`).join("")}</tr>`;
  return `<table>${row("th", head)}${rows.map((cells) => row("td", cells)).join("")}</table>`;
}

export interface Curve {
  readonly name: string;
  readonly points: ReturnType<LatencyHistogram["curve"]>;
}

/** Plots latency in milliseconds against percentile, with both axes logarithmic. */
export function plot(curves: readonly Curve[]): string {
  const lines = curves.map(({ name, points }) => ({
    name,
    points: points.map(({ percentile, ms }) => ({ at: decadesOf(percentile), ms })),
  }));
  const decades = Math.max(1, ...lines.map(({ points }) => points.at(-1)?.at ?? 0));
  const ticks = [0, 50, 90, 99, 99.9, 99.99].map((each) => ({ at: decadesOf(each), label: `p${each}` }));
  return logScalePlot({ title: "latency by percentile", lines, ticks: ticks.filter(({ at }) => at <= decades) });
}

interface LogPlot {
  readonly title: string;
  /** `at` is the place on the horizontal axis, in any linear unit. */
  readonly lines: readonly { readonly name: string; readonly points: readonly { at: number; ms: number }[] }[];
  readonly ticks: readonly { readonly at: number; readonly label: string }[];
  readonly marked?: boolean;
}

/** Draws an SVG line chart with milliseconds on a logarithmic vertical axis. */
export function logScalePlot({ title, lines: given, ticks, marked = false }: LogPlot): string {
  const curves = given.filter(({ points }) => points.length > 0);
  const all = curves.flatMap(({ points }) => points.map(({ ms }) => Math.max(ms, 0.001)));
  if (all.length === 0) return "<p>Nothing was recorded.</p>";
  const low = Math.floor(Math.log10(Math.min(...all)));
  const high = Math.max(low + 1, Math.ceil(Math.log10(Math.max(...all))));
  const xPositions = [...ticks, ...curves.flatMap(({ points }) => points)].map(({ at }) => at);
  const [first, last] = [Math.min(...xPositions), Math.max(...xPositions)];
  const innerWidth = size.width - size.left - size.right;
  const innerHeight = size.height - size.top - size.bottom;
  const x = (at: number) => size.left + (first === last ? 0.5 : (at - first) / (last - first)) * innerWidth;
  const y = (ms: number) => size.top + (high - Math.log10(Math.max(ms, 0.001))) / (high - low) * innerHeight;
  const grid: string[] = [];
  for (let power = low; power <= high; power++) {
    const at = y(10 ** power).toFixed(1);
    grid.push(`<line x1="${size.left}" x2="${size.left + innerWidth}" y1="${at}" y2="${at}" stroke="#ddd"/>`);
    grid.push(`<text x="${size.left - 8}" y="${at}" text-anchor="end" dy="4">${10 ** power} ms</text>`);
  }
  for (const tick of ticks) {
    const at = x(tick.at).toFixed(1);
    grid.push(`<line x1="${at}" x2="${at}" y1="${size.top}" y2="${size.top + innerHeight}" stroke="#eee"/>`);
    grid.push(`<text x="${at}" y="${size.height - size.bottom + 20}" text-anchor="middle">${tick.label}</text>`);
  }
  const lines = curves.map(({ name, points }, i) => {
    const colour = colours[i % colours.length];
    const path = points.map(({ at, ms }) => `${x(at).toFixed(1)},${y(ms).toFixed(1)}`).join(" ");
    const dots = (marked ? points : [])
      .map(({ at, ms }) => `<circle cx="${x(at).toFixed(1)}" cy="${y(ms).toFixed(1)}" r="3" fill="${colour}"/>`);
    const labelY = size.top + 16 + 20 * i;
    return `<polyline fill="none" stroke="${colour}" stroke-width="2" points="${path}"/>${dots.join("")}` +
      `<rect x="${size.left + innerWidth + 14}" y="${labelY - 9}" width="12" height="4" fill="${colour}"/>` +
      `<text x="${size.left + innerWidth + 32}" y="${labelY}">${escapeHtml(name)}</text>`;
  });
  return `<svg viewBox="0 0 ${size.width} ${size.height}" role="img" aria-label="${escapeHtml(title)}">` +
    `${grid.join("")}${lines.join("")}</svg>`;
}

function decadesOf(percentile: number): number {
  return -Math.log10(Math.max(1 - percentile / 100, 1e-9));
}
