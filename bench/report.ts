import type { LatencyHistogram } from "../experiments/report/histogram.ts";
import { escapeHtml, htmlPage, htmlTable } from "../experiments/report/page.ts";
import { htmlPlot } from "../experiments/report/plot.ts";

/** Writes a result as JSON, one .hgrm file per latency and a page. @param sections the HTML above the JSON on that page */
export async function writeReport(
  directory: string,
  name: string,
  result: { readonly benchmark: string },
  latencies: Readonly<Record<string, LatencyHistogram>>,
  sections: readonly string[] = latencySections(latencies),
): Promise<string[]> {
  await Deno.mkdir(directory, { recursive: true });
  const files: [string, string][] = [
    [`${name}.json`, JSON.stringify(result, null, 2) + "\n"],
    [`${name}.html`, pageOf(result, sections)],
    ...Object.entries(latencies).map(([latency, each]): [string, string] => [`${name}.${latency}.hgrm`, each.hgrm()]),
  ];
  for (const [file, text] of files) await Deno.writeTextFile(`${directory}/${file}`, text);
  return files.map(([file]) => `${directory}/${file}`);
}

function pageOf(result: { readonly benchmark: string }, sections: readonly string[]): string {
  const title = `sauropod bench ${result.benchmark}`;
  const json = `<h2>Result</h2><pre>${escapeHtml(JSON.stringify(result, null, 2))}</pre>`;
  return htmlPage(title, [`<h1>${escapeHtml(title)}</h1>`, ...sections, json].join("\n"));
}

function latencySections(latencies: Readonly<Record<string, LatencyHistogram>>): string[] {
  const curves = Object.entries(latencies).map(([name, latency]) => ({ name, points: latency.curve() }));
  return [latencyPlot("Latency by percentile", curves), summaryTable(latencies)];
}

function summaryTable(latencies: Readonly<Record<string, LatencyHistogram>>): string {
  const rows = Object.entries(latencies).map(([name, latency]) => {
    const { count, p50, p90, p99, p999, max } = latency.summary("ms");
    return [name, count, p50, p90, p99, p999, max].map(String);
  });
  return htmlTable([["ms", "count", "p50", "p90", "p99", "p99.9", "max"], ...rows]);
}

export interface Curve {
  readonly name: string;
  readonly points: ReturnType<LatencyHistogram["curve"]>;
}

/** Plots latency in milliseconds against percentile, with both axes logarithmic. */
export function latencyPlot(title: string, curves: readonly Curve[]): string {
  return htmlPlot({
    title,
    x: { label: "percentile", unit: "", scale: "tail" },
    y: { label: "latency", unit: "ms", scale: "log" },
    series: curves.map(({ name, points }) => ({
      name,
      points: points.map(({ percentile, ms }) => [decadesOf(percentile), ms]),
    })),
  });
}

function decadesOf(percentile: number): number {
  return -Math.log10(Math.max(1 - percentile / 100, 1e-9));
}
