import { table } from "../../cli/output.ts";
import { htmlTable } from "../../experiments/report/page.ts";
import { htmlPlot, type Series } from "../../experiments/report/plot.ts";
import { mean } from "../../experiments/report/statistics.ts";
import type { SweepPoint, SweepResult } from "./sweep.ts";

type Figure = (point: SweepPoint) => number;

const p50: Figure = ({ createToBoundMs }) => createToBoundMs.p50;
const p99: Figure = ({ createToBoundMs }) => createToBoundMs.p99;
const cpu: Figure = ({ cpuMsPerPod }) => cpuMsPerPod;
const stages = ["create", "queue", "decision", "bind"];
const head = ["OFFERED/S", "CLUSTER", "BOUND/S", "P50 MS", "P99 MS", "CPU MS A POD", "OF KUBERNETES'S", "NOTE"];

/** Returns one row per rate and cluster, with the mean and, in parentheses, each run's value. */
function rowsOf({ points, overloaded }: SweepResult): string[][] {
  const rates = [...new Set([...points, ...overloaded].map(({ rate }) => rate))].sort((a, b) => a - b);
  return rates.flatMap((rate) => {
    const of = <T extends Pick<SweepPoint, "subject" | "rate">>(all: readonly T[], subject: string) =>
      all.filter((each) => each.rate === rate && each.subject === subject);
    return ["Sauropod", "Kubernetes"].flatMap((subject) => {
      const runs = of(points, subject);
      const peer = of(points, "Kubernetes");
      const failed = of(overloaded, subject).length;
      const note = failed > 0 ? `overloaded in ${failed}` : runs.some((run) => run.isSaturated) ? "saturated" : "";
      if (runs.length === 0) return failed === 0 ? [] : [[`${rate}`, subject, "-", "-", "-", "-", "-", note]];
      const figures = [p50, p99, cpu].map((figure) =>
        mean(runs.map(figure)).toFixed(1) +
        (runs.length > 1 ? ` (${runs.map((run) => figure(run).toFixed(1)).join(", ")})` : "")
      );
      const ratios = subject === "Kubernetes" || peer.length === 0
        ? "-"
        : [p50, p99, cpu].map((figure) => (mean(runs.map(figure)) / mean(peer.map(figure))).toFixed(2)).join("; ");
      return [[`${rate}`, subject, mean(runs.map((run) => run.podsPerSecond)).toFixed(0), ...figures, ratios, note]];
    });
  });
}

export function formatLoadSweepText(result: SweepResult): string {
  const { loadAverage, commit } = result.machine;
  return `${table(head, rowsOf(result))}\nload average before: ${loadAverage.join(" ")}, commit ${commit}`;
}

export function loadSweepSections(result: SweepResult): string[] {
  const { points } = result;
  const subjects = [...Map.groupBy(points, ({ subject }) => subject)];
  const line = (name: string, runs: readonly SweepPoint[], figure: Figure): Series => ({
    name,
    points: [...Map.groupBy(runs, ({ rate }) => rate)]
      .sort(([a], [b]) => a - b)
      .map(([rate, alike]) => [rate, mean(alike.map(figure))]),
  });
  const section = (title: string, series: readonly Series[]) =>
    htmlPlot({
      title,
      series,
      shape: "lines",
      x: { label: "offered load", unit: "/s", scale: "log" },
      y: { label: "time", unit: "ms", scale: "log" },
    });
  const sauropodPoints = points.filter(({ subject }) => subject === "Sauropod");
  return [
    section(
      "Created to bound, by offered load",
      subjects.flatMap(([name, runs]) => [line(`${name} p50`, runs, p50), line(`${name} p99`, runs, p99)]),
    ),
    htmlTable([head, ...rowsOf(result)]),
    section(
      "Sauropod's stages, p50",
      stages.map((stage) => line(stage, sauropodPoints, ({ stagesMs }) => stagesMs[stage]?.p50 ?? 0)),
    ),
    section("CPU a pod", subjects.map(([name, runs]) => line(name, runs, cpu))),
  ];
}
