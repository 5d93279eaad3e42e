import { table } from "../../cli/output.ts";
import { defineVerb } from "../../cli/verb.ts";
import { percentile } from "../../experiments/report/statistics.ts";
import { count, emitResult, log, outputFlags } from "./emit.ts";

export const dashboard = defineVerb({
  name: "dashboard",
  summary: "first paint, and frames of the map of a large cluster whose pods change, in Chromium",
  flags: {
    nodes: { value: "<n>", help: "on the map", parse: count(1, 50_000), default: 5_000 },
    pods: { value: "<n>", help: "on those", parse: count(1, 500_000), default: 100_000 },
    rate: { value: "<n>", help: "pods made or deleted a second", parse: count(1, 20_000), default: 1_000 },
    rounds: { value: "<n>", help: "of each figure", parse: count(1, 15), default: 5 },
    seconds: { value: "<n>", help: "for which frames are counted in a round", parse: count(1, 10), default: 2 },
    picture: { value: "<file>", help: "save the map as a PNG" },
    ...outputFlags,
  },
  async run({ output, out, ...options }) {
    const result = await (await import("../dashboard.ts")).benchDashboard(options, log);
    const rows = Object.entries(result.figures).map((
      [name, values],
    ) => [name, ...[50, 0, 100].map((percent) => `${percentile(values, percent)}`)]);
    const { loadAverage, commit } = result.machine;
    const text = table(["FIGURE", "MEDIAN", "LEAST", "MOST"], rows);
    await emitResult(
      { output, out },
      result,
      () => `${text}\nload average before: ${loadAverage.join(" ")}, commit ${commit}`,
    );
  },
});
