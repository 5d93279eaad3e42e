/** Draws stacked bars as a standalone SVG file, in the style of `svg_plot.ts`. */
import { colours, escapeXml, shortened, svgDocument, svgText, width } from "./svg_plot.ts";

export interface BarChart {
  /** The part of the file's name that tells it from the report's other plots. */
  readonly id: string;
  readonly title: string;
  readonly parts: readonly string[];
  /** Each bar has a value for each part. */
  readonly bars: readonly { readonly name: string; readonly values: readonly number[] }[];
  readonly valueText: (value: number) => string;
}

const margin = 10;
const row = { height: 48, barTop: 20, barHeight: 22 };
const characterWidth = 6.4;

export function svgBars({ title, parts, bars, valueText }: BarChart): string {
  const totalOf = (values: readonly number[]) => values.reduce((sum, each) => sum + each, 0);
  const scale = (width - 2 * margin) / (Math.max(...bars.map(({ values }) => totalOf(values))) || 1);
  const drawn = bars.flatMap(({ name, values }, i) => {
    const top = i * row.height + row.barTop;
    const segments = values.map((value, part) => {
      const x = margin + scale * totalOf(values.slice(0, part));
      const length = scale * value;
      const words = valueText(value);
      const label = length < characterWidth * words.length
        ? ""
        : `<g fill="#fff" font-size="11">${svgText(Math.round(x + length / 2), top + 15, "middle", words)}</g>`;
      const box = `x="${x.toFixed(1)}" y="${top}" width="${length.toFixed(1)}" height="${row.barHeight}"`;
      return `<rect ${box} fill="${colours[part]}" stroke="#fff"><title>${
        parts[part]
      }: ${words}</title></rect>${label}`;
    });
    return [
      svgText(margin, top - 5, "start", `${escapeXml(shortened(name))}: ${valueText(totalOf(values))}`),
      ...segments,
    ];
  });
  const legendY = bars.length * row.height + 16;
  const legend = parts.map((name, part) => {
    const x = margin + part * (width - 2 * margin) / parts.length;
    return `<path fill="${colours[part]}" d="M${x} ${legendY}h12v-10h-12Z"/>${svgText(x + 16, legendY, "start", name)}`;
  });
  return svgDocument(title, legendY + margin, [...drawn, ...legend]);
}
