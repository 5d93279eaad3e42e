import { deepStrictEqual as equal, match } from "node:assert/strict";
import { svgBars } from "./svg_bars.ts";
import { width } from "./svg_plot.ts";

Deno.test("the longest bar fills the width, each part follows the one before, and only a wide part has a label", () => {
  const inner = width - 20;
  const bars = [{ name: "a", values: [100, inner - 100] }, { name: "<b>", values: [1, 0] }];
  const svg = svgBars({ id: "", title: "", parts: ["first", "second"], bars, valueText: (value) => `${value} ms` });
  const numbersIn = (pattern: RegExp) => [...svg.matchAll(pattern)].map(([, ...numbers]) => numbers.map(Number));
  const boxes = numbersIn(/<rect x="([\d.]+)" y="(\d+)" width="([\d.]+)"/g);
  equal(boxes, [[10, 20, 100], [110, 20, inner - 100], [10, 68, 1], [11, 68, 0]]);
  const labels = numbersIn(/font-size="11"><text x="([\d.]+)" y="(\d+)"/g);
  equal(labels, [[60, 35], [110 + (inner - 100) / 2, 35]]);
  equal(numbersIn(/d="M([\d.]+) (\d+)h12/g), [[10, 112], [width / 2, 112]]);
  match(svg, /y="63"[^>]*>&(lt|#60);b&(gt|#62);: 1 ms</);
});
