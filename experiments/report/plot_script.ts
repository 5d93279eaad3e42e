import type UPlot from "uplot";
import type { AlignedPlot, Axis, Lane, Mark } from "./plot_types.ts";

/**
 * Draws every plot of a page. This function runs in the reader's browser: the page embeds its source text, so it must
 * not refer to any value outside itself.
 */
export function drawPlots(uPlot: typeof UPlot): void {
  const plotHeight = 250;
  const labelRowsMax = 6;
  const labelRowHeight = 14;
  /** These keep a plot with lanes on a screen of 720 pixels, together with the verdict above it. */
  const withLanes = {
    plotHeight: 215,
    labelRowsMax: 2,
    lanesHeightMax: 238,
    laneHeightMax: 16,
    nameWidth: 136,
    gap: 10,
  };
  const lineColours = ["--blue", "--amber", "--good", "--bad", "--ink", "--soft"];
  const lineDashes = [[], [7, 3], [2, 2], [9, 3, 2, 3], [12, 4]];

  /** Returns a function, so that each redraw takes the colour from the page's present theme. */
  function colour(variable: string, opacity = ""): () => string {
    return () => getComputedStyle(document.documentElement).getPropertyValue(variable).trim() + opacity;
  }

  function format(axis: Axis, value: number | null | undefined): string {
    // uPlot passes undefined for a series without a dot, although its types say null.
    if (value === null || value === undefined) return "";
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
    if (plot.shape === "dots") {
      return plot.series.map(({ name, colour: own = "ink" }) => ({
        label: name,
        value: (_, value) => format(plot.y, value) || "-",
        stroke: colour(`--${own}`),
        paths: () => null,
        points: { show: true, size: 4, width: 0, fill: colour(`--${own}`) },
      }));
    }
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
  function drawMarks(chart: UPlot, marks: readonly Mark[], rowCount: number, lanesHeight: number): void {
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
      line.style.top = `${-lanesHeight - (row < 0 ? 0 : labelRowHeight * (rowCount - row))}px`;
      rows[row]?.push(box);
    }
  }

  /** Draws the part of each lane that is in view, with its name in the place of the y axis. */
  function drawLanes(chart: UPlot, lanes: readonly Lane[], laneHeight: number): void {
    for (const old of chart.over.querySelectorAll(".lane")) old.remove();
    const width = chart.over.clientWidth;
    for (const [i, { name, spans }] of lanes.entries()) {
      const lane = chart.over.appendChild(document.createElement("div"));
      lane.className = "lane";
      lane.style.top = `${-laneHeight * (lanes.length - i) - withLanes.gap}px`;
      lane.style.font = `${Math.min(11, laneHeight - 2)}px/${laneHeight - 1}px system-ui,sans-serif`;
      lane.appendChild(document.createElement("b")).textContent = name;
      for (const { from, to, label, tone } of spans) {
        const left = Math.max(0, chart.valToPos(from, "x"));
        const right = Math.min(width, chart.valToPos(to, "x"));
        if (right < left) continue;
        const span = lane.appendChild(document.createElement("span"));
        span.className = tone;
        span.title = label;
        // A span that is too short for a word still has its title.
        span.textContent = right - left < 30 ? "\u00a0" : label;
        span.style.left = `${left}px`;
        span.style.width = `${Math.max(2, right - left)}px`;
      }
    }
  }

  /** Returns the dot of a series that is next to the cursor, since few dots share an x. */
  function nearestDot(chart: UPlot, series: number, index: number): number {
    const values = chart.data[series] ?? [];
    for (let distance = 0; distance < values.length; distance++) {
      const found = [index - distance, index + distance].find((each) => typeof values[each] === "number");
      if (found !== undefined) return found;
    }
    return index;
  }

  function draw(figure: HTMLElement, plot: AlignedPlot): void {
    const marks = plot.marks ?? [];
    const lanes = plot.lanes ?? [];
    const hasLanes = lanes.length > 0;
    const laneHeight = Math.max(
      6,
      Math.min(withLanes.laneHeightMax, Math.floor(withLanes.lanesHeightMax / lanes.length)),
    );
    const lanesHeight = hasLanes ? laneHeight * lanes.length + withLanes.gap : 0;
    const rowCount = Math.min(marks.length, hasLanes ? withLanes.labelRowsMax : labelRowsMax);
    const above = labelRowHeight * rowCount + lanesHeight;
    const size = () => ({ width: figure.clientWidth, height: (hasLanes ? withLanes.plotHeight : plotHeight) + above });
    // A step may come after the last request, and must still be in view.
    const xExtent = [...plot.xValues.slice(0, 1), ...plot.xValues.slice(-1), ...marks.map(({ x }) => x)];
    const xMin = Math.min(...xExtent);
    const xMax = Math.max(...xExtent);
    const xRange: UPlot.Range.Function = (_, min, max) =>
      min === plot.xValues[0] && max === plot.xValues.at(-1) ? [xMin, xMax] : [min, max];
    const logarithmic = 3;
    const options: UPlot.Options = {
      ...size(),
      padding: [10 + above, 28, 0, 0],
      scales: {
        x: { time: false, ...plot.x.scale === "log" ? { distr: logarithmic } : xMin < xMax && { range: xRange } },
        y: plot.y.scale === "log" ? { distr: logarithmic } : { range: (_, __, max) => [0, 1.05 * max || 1] },
      },
      axes: [{ ...axisOptions(plot.x), size: 30, space: 70 }, {
        ...axisOptions(plot.y),
        size: hasLanes ? withLanes.nameWidth : 72,
      }],
      series: [{ label: plot.x.label, value: (_, value) => format(plot.x, value) || "-" }, ...seriesOptions(plot)],
      // A drag along one axis zooms that axis, and a diagonal drag zooms both.
      cursor: { drag: { x: true, y: true, uni: 30 }, ...plot.shape === "dots" && { dataIdx: nearestDot } },
      hooks: {
        draw: [
          (chart) => drawLanes(chart, lanes, laneHeight),
          (chart) => drawMarks(chart, marks, rowCount, lanesHeight),
        ],
      },
    };
    const data: UPlot.AlignedData = plot.shape === "dots"
      ? uPlot.join(plot.series.map(({ xValues = [], values }) => [xValues, values]))
      : [plot.xValues, ...plot.series.map(({ values }) => values)];
    const chart = new uPlot(options, data, figure);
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
  figures[0]?.after(hint);
}
