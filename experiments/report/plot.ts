/** Writes plots into a page of `htmlPage`, where `plot_script.ts` draws them with uPlot. */
import { escapeHtml } from "./page.ts";
import type { AlignedPlot, Plot, Series } from "./plot_types.ts";

export type { Axis, Lane, Mark, Plot, Series } from "./plot_types.ts";

/** A logarithmic axis has no zero, so smaller values are drawn at this one. */
const logFloor = 0.001;

export function htmlPlot(plot: Plot): string {
  const caption = `<figcaption>${escapeHtml(plot.title)}</figcaption>`;
  const aligned = alignPlot(plot);
  if (aligned.xValues.length === 0) return `<figure>${caption}<p>Nothing was recorded.</p></figure>`;
  // The data is in an attribute and not in a script, so that a user's text needs no escaping other than HTML's.
  return `<figure data-plot="${escapeHtml(JSON.stringify(aligned))}">${caption}` +
    "<noscript>This plot needs JavaScript. The tables on this page have the figures.</noscript></figure>";
}

/** Gives all series the same x values, as uPlot requires. */
export function alignPlot(plot: Plot): AlignedPlot {
  const xValues = [...new Set(plot.series.flatMap(({ points }) => points.map(([x]) => x)))].sort((a, b) => a - b);
  if (plot.shape === "dots") {
    const series = plot.series.map(({ points, ...rest }) => {
      // uPlot draws only one dot of a series at each x, so the highest is kept.
      const highest = new Map(points.toSorted((a, b) => a[0] - b[0] || a[1] - b[1]));
      return { ...rest, xValues: [...highest.keys()], values: [...highest.values()] };
    });
    return { ...plot, xValues: [...xValues.slice(0, 1), ...xValues.slice(1).slice(-1)], series };
  }
  const series = plot.series.map(({ points, ...rest }) => ({ ...rest, values: valuesAt(xValues, points, plot) }));
  return { ...plot, xValues, series };
}

function valuesAt(xValues: readonly number[], points: Series["points"], plot: Plot): (number | null)[] {
  const given = new Map(points);
  const lastX = points.at(-1)?.[0] ?? -Infinity;
  let value: number | null = null;
  return xValues.map((x) => {
    const holds = plot.shape !== "lines" && x <= lastX;
    value = given.get(x) ?? (holds ? value : null);
    if (value === null || !Number.isFinite(value)) return null;
    return plot.y.scale === "log" ? Math.max(value, logFloor) : value;
  });
}
