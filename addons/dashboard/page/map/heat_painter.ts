import type { HeatMapCell, ResourceAmounts } from "../../core/census.ts";
import { percent, t } from "../ui/words.ts";

export type Measure = keyof ResourceAmounts;

/** The number of heat colours in theme.css, starting at `--heat-0`. */
export const shades = 8;
/** The minimum cell size that has room for a label. */
const labelledPx = 96;
const cellPxMax = 170;

/** Draws nodes as a grid on a canvas, and redraws a cell only when its appearance changes. */
export class HeatPainter {
  readonly columns: number;
  readonly #width: number;
  readonly #height: number;
  readonly #context: CanvasRenderingContext2D | null;
  readonly #colours: Readonly<Record<string, string>>;
  readonly #font: string;
  readonly #drawnCellKeys: (string | number)[] = [];

  constructor(canvas: HTMLCanvasElement, { width, height }: { width: number; height: number }, cells: number) {
    let side = cellPxMax;
    const heightOf = (side: number) => side >= labelledPx ? Math.min(side, 125) : side;
    while (side > 1 && Math.floor(width / side) * Math.floor(height / heightOf(side)) < cells) side--;
    this.columns = Math.max(1, Math.floor(width / side));
    // Align small cells to whole pixels, or the gaps between them would flicker.
    this.#width = side > 12 ? width / this.columns : side;
    this.#height = heightOf(side);
    canvas.width = width * devicePixelRatio;
    canvas.height = height * devicePixelRatio;
    this.#context = canvas.getContext("2d");
    this.#context?.scale(devicePixelRatio, devicePixelRatio);
    const style = getComputedStyle(canvas);
    const names = ["bad", "warn", "text", "surface", ...Array.from({ length: shades }, (_, i) => `heat-${i}`)];
    this.#colours = Object.fromEntries(names.map((name) => [name, style.getPropertyValue(`--${name}`)]));
    this.#font = style.fontFamily;
  }

  box(index: number) {
    const gap = Math.min(6, Math.round(this.#height / 8));
    const edge = (column: number) => Math.round(column * this.#width);
    const column = index % this.columns;
    const top = Math.floor(index / this.columns) * this.#height;
    return { left: edge(column), top, width: edge(column + 1) - edge(column) - gap, height: this.#height - gap };
  }

  indexAt(x: number, y: number): number {
    const column = Math.floor(x / this.#width);
    return column < this.columns ? Math.floor(y / this.#height) * this.columns + column : -1;
  }

  /** @param heat the load, from 0 to 1 */
  paint(index: number, cell: HeatMapCell, measure: Measure, heat: number): void {
    const shade = Math.min(shades - 1, Math.ceil(heat * (shades - 1)));
    const severity = cell.state === "notReady" ? "bad" : cell.state === "cordoned" ? "warn" : null;
    const caption = this.#height >= labelledPx ? captionOf(cell, measure) : "";
    const cellKey = caption || severity
      ? `${severity}${shade}${caption} ${cell.requested.pods} ${cell.unready}`
      : shade;
    const context = this.#context;
    if (context === null || this.#drawnCellKeys[index] === cellKey) return;
    this.#drawnCellKeys[index] = cellKey;

    const { left, top, width, height } = this.box(index);
    context.fillStyle = this.#colours[severity ?? `heat-${shade}`] ?? "";
    if (width < 10) return context.fillRect(left, top, width, height);
    context.clearRect(left, top, width, height);
    context.beginPath();
    context.roundRect(left, top, width, height, Math.min(8, width / 5));
    context.fill();
    context.fillStyle = this.#colours[severity || shade > 4 ? "surface" : "text"] ?? "";
    if (caption !== "") {
      context.font = `500 13px ${this.#font}`;
      const maxChars = Math.floor((width - 24) / 7);
      context.fillText(
        cell.name.length > maxChars ? `…${cell.name.slice(1 - maxChars)}` : cell.name,
        left + 12,
        top + 24,
        width - 24,
      );
      context.font = `600 20px ${this.#font}`;
      context.fillText(caption, left + 12, top + height - 14, width - 24);
      paintPods(context, cell, { left: left + 12, top: top + 34, width: width - 24, height: height - 70 });
    } else if (severity !== null) {
      // Draw a bar so that the state is not conveyed by colour alone.
      const [across, down] = severity === "bad" ? [2, height / 2] : [width / 2, 2];
      context.fillRect(left + (width - across) / 2, top + (height - down) / 2, across, down);
    }
  }
}

/** Draws a dot per pod, as many as fit. Pods that are not ready come first and are drawn hollow. */
function paintPods(
  context: CanvasRenderingContext2D,
  { requested, unready }: HeatMapCell,
  room: ReturnType<HeatPainter["box"]>,
): void {
  const pitch = 12;
  const columns = Math.floor(room.width / pitch);
  context.strokeStyle = context.fillStyle;
  for (let i = 0; i < Math.min(requested.pods, columns * Math.floor(room.height / pitch)); i++) {
    context.beginPath();
    context.arc(
      room.left + i % columns * pitch + 4,
      room.top + Math.floor(i / columns) * pitch + 6,
      3.5,
      0,
      2 * Math.PI,
    );
    if (i < unready) context.stroke();
    else context.fill();
  }
}

export function problemLabelOf({ state }: HeatMapCell): string {
  return state === "notReady" ? t("Not ready") : state === "cordoned" ? t("Cordoned") : "";
}

function captionOf(cell: HeatMapCell, measure: Measure): string {
  const { requested, allocatable } = cell;
  return problemLabelOf(cell) ||
    (measure === "pods" ? podsOf(cell) : percent(requested[measure], allocatable[measure]));
}

export function podsOf({ requested: { pods } }: HeatMapCell): string {
  return pods === 1 ? t("1 pod") : t("{0} pods", pods);
}
