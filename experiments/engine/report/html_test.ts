import { deepStrictEqual as equal, doesNotMatch, match } from "node:assert/strict";
import type { AlignedPlot } from "../../report/plot_types.ts";
import type { RunResult, TrafficResult } from "../analysis/run_result.ts";
import { experimentHtml } from "./html.ts";
import { eventAt, reportWith, runOf, trafficOf, variantOf } from "./testing.ts";

/** Traffic to a Service has no dots, and so gets a plot of its own. */
function serviceTraffic(fields: Partial<TrafficResult> = {}): TrafficResult {
  const { dots: _, ...traffic } = trafficOf(fields);
  return traffic;
}

function plotsOf(fields: Partial<RunResult>): AlignedPlot[] {
  const html = experimentHtml(reportWith({ runs: [runOf({ traffic: [serviceTraffic()], ...fields })] }));
  return [...html.matchAll(/<figure data-plot="([^"]*)"/g)].map(([, data = ""]) =>
    JSON.parse(data.replace(/&quot;|&#34;/g, '"'))
  );
}

Deno.test("each traffic with requests has a plot, the one with the longest outages first", () => {
  const traffic = [{ name: "good", outageSumMs: 1 }, { name: "bad", outageSumMs: 9 }, { name: "idle", requests: 0 }]
    .map(serviceTraffic);
  equal(plotsOf({ traffic }).map(({ title }) => title.split(":")[0]), ["bad", "good"]);
  equal(plotsOf({ traffic: [...traffic, trafficOf()] }).length, 3);
});

Deno.test("a plot stacks lost writes on failed requests as rates, in seconds since the first fault", () => {
  const plotWith = (lost: number[]) =>
    plotsOf({
      timeline: [eventAt(500, "fault")],
      traffic: [serviceTraffic({ buckets: { bucketMs: 500, ok: [5, 4], failed: [0, 1], lost } })],
    })[0];
  equal(plotWith([0, 2])?.xValues, [-0.5, 0, 0.5]);
  equal(plotWith([0, 2])?.series.map(({ values }) => values), [[10, 10, 10], [0, 6, 6], [0, 2, 2]]);
  equal(plotWith([0, 0])?.series.map(({ name }) => name), ["all requests", "failed"]);
});

Deno.test("a plot marks each step, and the first reaction of each kind up to the next step", () => {
  const steps = [1_000, 4_000].map((atMs) => ({ atMs, kind: "fault", line: 1, text: "kill" } as const));
  const timeline = [
    eventAt(2_000, "NotReady"),
    eventAt(3_000, "NotReady"),
    eventAt(4_000, "healed"),
    eventAt(5_000, "evicted"),
  ];
  equal(plotsOf({ steps, timeline })[0]?.marks?.map(({ x, label }) => `${x} ${label}`), [
    "1 kill",
    "4 kill",
    "2 NotReady",
    "4 healed",
    "5 evicted",
  ]);
});

Deno.test("a page has no empty table of figures, and says which run it shows only if there were several", () => {
  const single = experimentHtml(reportWith());
  doesNotMatch(single, /<table class="numbers"|The plot is of|, the worst<|>Differences</);
  const repeated = experimentHtml(
    reportWith({ repeat: 2, variants: [variantOf("", {})], runs: [runOf(), runOf({ run: 2 })] }),
  );
  for (const part of [/<table class="numbers"/, /The plot is of/, /, the worst</]) match(repeated, part);
});
