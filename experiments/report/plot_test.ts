import assert from "node:assert/strict";
import { htmlPage } from "./page.ts";
import { alignPlot, htmlPlot, type Plot } from "./plot.ts";
import { drawPlots } from "./plot_script.ts";

const plot: Plot = {
  title: "Pods",
  x: { label: "time", unit: "s" },
  y: { label: "pods", unit: "" },
  series: [{ name: "a", points: [[0, 5], [2, 0]] }, { name: "b", points: [[1, 7], [1, 8], [3, 9]] }],
};

Deno.test("a series of steps holds its value between its points, and has none before the first or after the last", () => {
  const valuesOf = (each: Plot) => alignPlot(each).series.map(({ values }) => values);
  assert.deepEqual(alignPlot(plot).xValues, [0, 1, 2, 3]);
  assert.deepEqual(valuesOf(plot), [[5, 5, 0, null], [null, 8, 8, 9]]);
  assert.deepEqual(valuesOf({ ...plot, shape: "lines" }), [[5, null, 0, null], [null, 8, null, 9]]);
  assert.deepEqual(valuesOf({ ...plot, y: { ...plot.y, scale: "log" } })[0], [5, 5, 0.001, null]);
});

Deno.test("a page with a plot has one script, which is valid, loads no file, and is not ended by a user's text", () => {
  const name = '"></script><script>alert(1)<!--';
  const marks = [{ x: 1, label: name, isStep: true }];
  const page = htmlPage(name, htmlPlot({ ...plot, title: name, marks, series: [{ name, points: [[0, 1]] }] }));
  assert.deepEqual(page.match(/<\/?script|<!--|<link| src=|@import/g), ["<script", "</script"]);
  const script = page.slice(page.indexOf("<script>") + "<script>".length, page.indexOf("</script>"));
  assert.match(script, /^\/\*! .*uPlot/);
  assert.doesNotThrow(() => new Function(script));
});

Deno.test("a plot without points says so, and its page has no script", () => {
  const page = htmlPage("", htmlPlot({ ...plot, series: [{ name: "a", points: [] }] }));
  assert.match(page, /Nothing was recorded/);
  assert.doesNotMatch(page, /<script/);
});

Deno.test("the legend shows a dash for a series without a dot, for which uPlot passes undefined", () => {
  const series = [{ name: "ok", points: [[0, 1]] }, { name: "failed", points: [] }] satisfies Plot["series"];
  const figure = { dataset: { plot: JSON.stringify(alignPlot({ ...plot, shape: "dots", series })) }, after() {} };
  const legend: string[] = [];
  class FakePlot {
    static join = () => [];
    readonly ctx = { canvas: {} };
    constructor(options: { series: { value(chart: null, value?: number | null): string }[] }) {
      for (const { value } of options.series) legend.push([2, null, undefined].map((each) => value(null, each)).join());
    }
  }
  const page = {
    document: { querySelectorAll: () => [figure], createElement: () => ({}) },
    matchMedia: () => new EventTarget(),
    ResizeObserver: class {
      observe(): void {}
    },
  };
  new Function(...Object.keys(page), `return ${drawPlots}`)(...Object.values(page))(FakePlot);
  assert.deepEqual(legend, ["2 s,-,-", "2,-,-", "2,-,-"]);
});
