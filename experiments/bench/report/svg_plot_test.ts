import { deepStrictEqual as equal } from "node:assert/strict";
import { type FilePlot, svgPlot } from "./svg_plot.ts";

const axis = { label: "a", unit: "" };
const series = (...values: number[]) => ({ name: "s", points: values.map((y, x) => [x, y] as const) });
const draw = (fields: Partial<FilePlot>) => svgPlot({ id: "", title: "", x: axis, y: axis, series: [], ...fields });
/** The frame reaches from 58 to 404 across, and from 220 to 10 upwards. Only the keys of the legend have an `h`. */
const curvesOf = (fields: Partial<FilePlot>) => draw(fields).match(/(?<=<path fill[^>]* d=")[^"h]+(?=")/g)?.slice();

Deno.test("a curve fills the frame as steps or lines, and a missing value leaves a gap", () => {
  equal(curvesOf({ series: [series(0, 10, 5)] }), ["M58 220H231V10H404V115"]);
  equal(curvesOf({ series: [series(0, 10, 5)], shape: "lines" }), ["M58 220L231 10L404 115"]);
  equal(curvesOf({ series: [series(5, NaN, 10)] }), ["M58 115M404 10"]);
});

Deno.test("a logarithmic axis draws a zero at its lower end", () => {
  equal(curvesOf({ series: [series(0, 10), series(100, 1_000)], y: { ...axis, scale: "log" } }), [
    "M58 220H404V220",
    "M58 115H404V10",
  ]);
});

Deno.test("stacked bands add up on an axis of 100 %, and the lowest is drawn last", () => {
  equal(curvesOf({ series: [series(10, 20), series(40, 10)], isStacked: true }), [
    "M58 115H404V157V220H58Z",
    "M58 199H404V178V220H58Z",
  ]);
});

Deno.test("round ticks enclose the values, with exponents from 100,000 on and below a thousandth", () => {
  const ticksOf = (max: number) => draw({ series: [series(max)] }).match(/(?<="end">)[^<]+/g)?.join(" ");
  equal([7, 7.1, 150_000, 0.0015].map(ticksOf), [
    "0 1 2 3 4 5 6 7",
    "0 2 4 6 8",
    "0 50000 1e5 1.5e5",
    "0 5e-4 0.001 0.0015",
  ]);
});
