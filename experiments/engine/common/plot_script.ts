import type UPlot from "uplot";
import type { AlignedPlot, Axis, Mark } from "./plot_types.ts";

/**
 * Draws every plot of a page. This function runs in the reader's browser: the page embeds its source text, so it must
 * not refer to any value outside itself.
 */
export function drawPlots(uPlot: typeof UPlot): void {
  const plotHeight = 250;
  const labelRowsMax = 6;
  const labelRowHeight = 14;
  const lineColours = ["--blue", "--amber", "--good", "--bad", "--ink", "--soft"];
  const lineDashes = [[], [7, 3], [2, 2], [9, 3, 2, 3], [12, 4]];

  /** Returns a function, so that each redraw takes the colour from the page's present theme. */
  function colour(variable: string, opacity = ""): () => string {
    return () => getComputedStyle(document.documentElement).getPropertyValue(variable).trim() + opacity;
  }

  function format(axis: Axis, value: number | null): string {
    if (value === null) return "";
    if (axis.scale === "tail") return `p${Number((100 - 100 / 10 ** value).toFixed(Math.ceil(value)))}`;
    const round = Number(value.toPrecision(6));
    // The axis has room for six digits and a unit.
    return `${round < 1e6 ? round : round.toExponential().replace("+", "")} ${axis.unit}`.trim();
  }

  function axisOptions(axis: Axis): UPlot.Axis {
    return {
      stroke: colour("--soft"),
      grid: { stroke: colour("--rule"), width: 1 },
      ticks: { show: false },
      values: (_, ticks) => ticks.map((tick) => format(axis, tick)),
      ...axis.scale === "tail" && { incrs: [0.01, 0.1, 1] },
    };
  }

  function seriesOptions(plot: AlignedPlot): UPlot.Series[] {
    const steps = plot.shape === "lines" ? undefined : uPlot.paths.stepped?.({ align: 1 });
    return plot.series.map(({ name, area }, i) => ({
      label: name,
      value: (_, value) => format(plot.y, value) || "-",
      spanGaps: true,
      points: { show: plot.shape === "lines" || plot.xValues.length === 1 },
      ...steps && { paths: steps },
      ...area === undefined
        ? {
          stroke: colour(lineColours[i % lineColours.length] ?? "--ink"),
          dash: lineDashes[i % lineDashes.length] ?? [],
          width: 2,
        }
        : { stroke: colour(`--${area}`), fill: colour(`--${area}`, area === "good" ? "59" : ""), width: 0 },
    }));
  }

  /** Draws a line for each mark in view, and its label in the first row with room. Zooming in makes room for more. */
  function drawMarks(chart: UPlot, marks: readonly Mark[], rowCount: number): void {
    for (const old of chart.over.querySelectorAll(".mark")) old.remove();
    const width = chart.over.clientWidth;
    const rows = Array.from({ length: rowCount }, (): DOMRect[] => []);
    for (const mark of marks) {
      const left = chart.valToPos(mark.x, "x");
      if (left < -1 || left > width + 1) continue;
      const line = chart.over.appendChild(document.createElement("div"));
      line.className = mark.isStep ? "mark step" : "mark";
      line.title = mark.label;
      line.style.left = `${left}px`;
      const label = line.appendChild(document.createElement("span"));
      label.textContent = mark.label;
      if (left + label.offsetWidth > width) label.className = "before";
      const box = label.getBoundingClientRect();
      const row = rows.findIndex((taken) => taken.every((other) => box.right < other.left || box.left > other.right));
      if (row < 0) label.remove();
      else line.style.top = `${-labelRowHeight * (rowCount - row)}px`;
      rows[row]?.push(box);
    }
  }

  function draw(figure: HTMLElement, plot: AlignedPlot): void {
    const marks = plot.marks ?? [];
    const rowCount = Math.min(marks.length, labelRowsMax);
    const size = () => ({ width: figure.clientWidth, height: plotHeight + labelRowHeight * rowCount });
    // A step may come after the last request, and must still be in view.
    const xExtent = [...plot.xValues.slice(0, 1), ...plot.xValues.slice(-1), ...marks.map(({ x }) => x)];
    const xMin = Math.min(...xExtent);
    const xMax = Math.max(...xExtent);
    const xRange: UPlot.Range.Function = (_, min, max) =>
      min === plot.xValues[0] && max === plot.xValues.at(-1) ? [xMin, xMax] : [min, max];
    const logarithmic = 3;
    const options: UPlot.Options = {
      ...size(),
      padding: [10 + labelRowHeight * rowCount, 28, 0, 0],
      scales: {
        x: { time: false, ...plot.x.scale === "log" ? { distr: logarithmic } : xMin < xMax && { range: xRange } },
        y: plot.y.scale === "log" ? { distr: logarithmic } : { range: (_, __, max) => [0, 1.05 * max || 1] },
      },
      axes: [{ ...axisOptions(plot.x), size: 30, space: 70 }, { ...axisOptions(plot.y), size: 72 }],
      series: [{ label: plot.x.label, value: (_, value) => format(plot.x, value) || "-" }, ...seriesOptions(plot)],
      // A drag along one axis zooms that axis, and a diagonal drag zooms both.
      cursor: { drag: { x: true, y: true, uni: 30 } },
      hooks: { draw: [(chart) => drawMarks(chart, marks, rowCount)] },
    };
    const chart = new uPlot(options, [plot.xValues, ...plot.series.map(({ values }) => values)], figure);
    const canvas = chart.ctx.canvas;
    canvas.role = "img";
    canvas.ariaLabel = `${plot.title}: ${plot.y.label} by ${plot.x.label}`;
    new ResizeObserver(() => chart.setSize(size())).observe(figure);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => chart.redraw());
  }

  const figures = document.querySelectorAll<HTMLElement>("figure[data-plot]");
  for (const figure of figures) draw(figure, JSON.parse(figure.dataset.plot ?? ""));
  const hint = document.createElement("small");
  hint.textContent = "Point at a plot to read its values. Drag to zoom in, and double-click to zoom out.";
  figures[0]?.before(hint);
}
