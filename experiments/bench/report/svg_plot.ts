/**
 * Draws a plot as a standalone SVG file for a paper's column. It has no script, style sheet or visible title, and its
 * lines differ in their dashes too, so that they can be told apart in grey. uPlot cannot do this, since it needs a canvas.
 */
import { escapeHtml } from "../../report/page.ts";
import type { Axis, Plot, Series } from "../../report/plot.ts";

export interface FilePlot extends Plot {
  /** The part of the file's name that tells it from the report's other plots. */
  readonly id: string;
  /** Whether the series are percentages of one whole, at the same x values, and are drawn on top of each other. */
  readonly isStacked?: boolean;
}

/** Every file starts like this, which tells it from a user's own. */
export const svgStart = '<svg class="sauropod-bench" xmlns="http://www.w3.org/2000/svg"';

export const width = 420;
const frame = { left: 58, right: 404, top: 10, bottom: 220 };
const legend = { top: 272, rowHeight: 17, keyWidth: 30, characterWidth: 7, maxCharacters: 44 };
/** The first seven are Okabe and Ito's, which colour-blind readers can tell apart. */
export const colours = [
  "#0072b2",
  "#d55e00",
  "#009e73",
  "#cc79a7",
  "#e69f00",
  "#56b4e9",
  "#333333",
  "#999933",
  "#882255",
  "#bbbbbb",
];
const dashes = ["none", "7 3", "2 2", "9 3 2 3", "12 4", "4 4"];

interface Scale {
  readonly ticks: readonly number[];
  readonly place: (value: number) => number;
}

/** Returns round ticks that enclose the values. A logarithmic scale draws a zero at its lower end. */
function scaleOf({ scale }: Axis, values: readonly number[], [from, to]: readonly [number, number]): Scale {
  const isLog = scale === "log";
  const transform = isLog ? Math.log10 : (value: number) => value;
  const sorted = Float64Array.from(values, transform).filter(Number.isFinite).sort();
  const min = sorted[0] ?? 0;
  const max = sorted.at(-1) ?? 0;
  const rough = Math.max((max - min || 1) / 7, isLog || scale === "tail" ? 1 : 0);
  const step = [1, 2, 5, 10].map((each) => each * 10 ** Math.floor(Math.log10(rough))).find((each) => each >= rough) ??
    1;
  const first = Math.floor(min / step + 1e-6);
  const count = Math.max(1, Math.ceil(max / step - 1e-6) - first);
  return {
    ticks: Array.from({ length: count + 1 }, (_, i) => isLog ? 10 ** ((first + i) * step) : (first + i) * step),
    place: (value) => Number((from + (to - from) * Math.max(0, transform(value) / step - first) / count).toFixed(1)),
  };
}

function tickText({ scale }: Axis, value: number): string {
  if (scale === "tail") return `p${Number((100 - 100 / 10 ** value).toFixed(value))}`;
  if (scale === "log") return `10<tspan dy="-5" font-size="9">${Math.round(Math.log10(value))}</tspan>`;
  const round = Number(value.toPrecision(6));
  return round >= 1e5 || round > 0 && round < 1e-3 ? round.toExponential().replace("+", "") : `${round}`;
}

/** XML allows no control characters, not even as references. */
export function escapeXml(words: string): string {
  return escapeHtml(words.toWellFormed().replace(/[\p{Cc}\ufffe\uffff]/gu, " "));
}

export function svgText(x: number, y: number, anchor: string, xml: string): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}">${xml}</text>`;
}

function axesOf(plot: Plot, x: Scale, y: Scale): string[] {
  const { left, right, top, bottom } = frame;
  const titleOf = ({ label, unit }: Axis) => escapeXml(unit === "" ? label : `${label} (${unit})`);
  return [
    `<path stroke="#ddd" stroke-width=".6" d="${
      y.ticks.map((tick) => `M${left} ${y.place(tick)}H${right}`).join("")
    }"/>`,
    `<path stroke="#000" fill="none" d="M${left} ${top}V${bottom}H${right}${
      x.ticks.map((tick) => `M${x.place(tick)} ${bottom}v4`).join("")
    }"/>`,
    ...x.ticks.map((tick) => svgText(x.place(tick), bottom + 17, "middle", tickText(plot.x, tick))),
    ...y.ticks.map((tick) => svgText(left - 5, y.place(tick) + 4, "end", tickText(plot.y, tick))),
    svgText((left + right) / 2, bottom + 34, "middle", titleOf(plot.x)),
    `<g transform="rotate(-90)">${svgText(-(top + bottom) / 2, 13, "middle", titleOf(plot.y))}</g>`,
  ];
}

function paintOf({ isStacked }: FilePlot, index: number): string {
  const colour = colours[index % colours.length];
  return isStacked
    ? `fill="${colour}"`
    : `fill="none" stroke="${colour}" stroke-width="1.6" stroke-dasharray="${dashes[index % dashes.length]}"`;
}

/** A value that is not a number leaves a gap. */
function curveOf(plot: FilePlot, points: Series["points"], index: number, scales: { x: Scale; y: Scale }): string {
  let path = "";
  let markers = "";
  for (const [i, point] of points.entries()) {
    if (!Number.isFinite(point[1])) continue;
    const x = scales.x.place(point[0]);
    const y = scales.y.place(point[1]);
    path += !Number.isFinite(points[i - 1]?.[1]) ? `M${x} ${y}` : plot.shape === "lines" ? `L${x} ${y}` : `H${x}V${y}`;
    if (plot.shape === "lines" || points.length === 1) {
      markers += `<circle cx="${x}" cy="${y}" r="2.5" fill="${colours[index % colours.length]}"/>`;
    }
  }
  return path &&
    `<path ${paintOf(plot, index)} d="${path}${plot.isStacked ? `V${frame.bottom}H${frame.left}Z` : ""}"/>${markers}`;
}

/** Long names are paths or commands, which may differ at either end. */
export function shortened(name: string): string {
  const half = legend.maxCharacters / 2;
  return name.length > legend.maxCharacters ? `${name.slice(0, half)}…${name.slice(1 - half)}` : name;
}

function legendOf(plot: FilePlot): { entries: string[]; height: number } {
  const longest = Math.min(legend.maxCharacters, Math.max(...plot.series.map(({ name }) => name.length)));
  const length = legend.keyWidth + legend.characterWidth * longest + 10;
  const columns = Math.max(1, Math.floor((width - frame.left) / length));
  const yOf = (i: number) => legend.top + legend.rowHeight * Math.floor(i / columns);
  const entries = plot.series.map(({ name }, i) => {
    const words = shortened(name);
    const x = frame.left + i % columns * length;
    const y = yOf(i);
    const key = plot.isStacked ? `M${x} ${y}h25v-9h-25Z` : `M${x} ${y - 4}h25`;
    return `<path ${paintOf(plot, i)} d="${key}"/>${svgText(x + legend.keyWidth, y, "start", escapeXml(words))}`;
  });
  return { entries, height: yOf(entries.length - 1) + 8 };
}

export function svgPlot(plot: FilePlot): string {
  const curves: Series["points"][] = [];
  for (const { points } of plot.series) {
    const below = plot.isStacked ? curves.at(-1) : undefined;
    curves.push(points.map(([x, y], i) => [x, y + (below?.[i]?.[1] ?? 0)]));
  }
  const points = curves.flat();
  const x = scaleOf(plot.x, points.map(([x]) => x), [frame.left, frame.right]);
  const y = scaleOf(plot.y, [0, plot.isStacked ? 100 : 0, ...points.map(([, y]) => y)], [frame.bottom, frame.top]);
  const drawn = curves.map((each, i) => curveOf(plot, each, i, { x, y }));
  const { entries, height } = legendOf(plot);
  // Each band is filled down to the axis, so the lower ones are drawn last.
  return svgDocument(plot.title, height, [
    ...axesOf(plot, x, y),
    ...plot.isStacked ? drawn.reverse() : drawn,
    ...entries,
  ]);
}

export function svgDocument(title: string, height: number, elements: readonly string[]): string {
  return [
    `${svgStart} role="img" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="Helvetica, Arial, sans-serif" font-size="12">`,
    `<title>${escapeXml(title)}</title>`,
    `<rect width="${width}" height="${height}" fill="#fff"/>`,
    ...elements,
    "</svg>\n",
  ].join("\n");
}
