import { table } from "../../cli/output.ts";
import { escapeHtml } from "../../experiments/engine/common/plot.ts";
import { htmlPage, htmlTable, logScalePlot } from "../report.ts";
import type { SweepPoint, SweepResult } from "./sweep.ts";

type Figure = (point: SweepPoint) => number;

const p50: Figure = ({ createToBoundMs }) => createToBoundMs.p50;
const p99: Figure = ({ createToBoundMs }) => createToBoundMs.p99;
const cpu: Figure = ({ cpuMsPerPod }) => cpuMsPerPod;
const stages = ["create", "queue", "decision", "bind"];
const head = ["OFFERED/S", "CLUSTER", "BOUND/S", "P50 MS", "P99 MS", "CPU MS A POD", "OF KUBERNETES'S", "NOTE"];

function mean(runs: readonly SweepPoint[], of: Figure): number {
  return runs.reduce((sum, run) => sum + of(run), 0) / runs.length;
}

/** Returns one row per rate and cluster, with the mean and, in parentheses, each run's value. */
function rowsOf({ points, overloaded }: SweepResult): string[][] {
  const rates = [...new Set([...points, ...overloaded].map(({ rate }) => rate))].sort((a, b) => a - b);
  return rates.flatMap((rate) => {
    const of = <T extends Pick<SweepPoint, "subject" | "rate">>(all: readonly T[], subject: string) =>
      all.filter((each) => each.rate === rate && each.subject === subject);
    return ["Sauropod", "Kubernetes"].flatMap((subject) => {
      const [runs, peer, failed] = [of(points, subject), of(points, "Kubernetes"), of(overloaded, subject).length];
      const note = failed > 0 ? `overloaded in ${failed}` : runs.some((run) => run.isSaturated) ? "saturated" : "";
      if (runs.length === 0) return failed === 0 ? [] : [[`${rate}`, subject, "-", "-", "-", "-", "-", note]];
      const figures = [p50, p99, cpu].map((figure) =>
        mean(runs, figure).toFixed(1) +
        (runs.length > 1 ? ` (${runs.map((run) => figure(run).toFixed(1)).join(", ")})` : "")
      );
      const ratios = subject === "Kubernetes" || peer.length === 0
        ? "-"
        : [p50, p99, cpu].map((figure) => (mean(runs, figure) / mean(peer, figure)).toFixed(2)).join("; ");
      return [[`${rate}`, subject, mean(runs, (run) => run.podsPerSecond).toFixed(0), ...figures, ratios, note]];
    });
  });
}

export function formatLoadSweepText(result: SweepResult): string {
  const { loadAverage, commit } = result.machine;
  return `${table(head, rowsOf(result))}\nload average before: ${loadAverage.join(" ")}, commit ${commit}`;
}

export function renderLoadSweepHtml(result: SweepResult): string {
  const { points } = result;
  const subjects = [...Map.groupBy(points, ({ subject }) => subject)];
  const ticks = [...new Set(points.map(({ rate }) => rate))].map((rate) => ({
    at: Math.log(rate),
    label: `${rate}/s`,
  }));
  const line = (name: string, runs: readonly SweepPoint[], figure: Figure) => ({
    name,
    points: [...Map.groupBy(runs, ({ rate }) => rate)]
      .map(([rate, alike]) => ({ at: Math.log(rate), ms: mean(alike, figure) })),
  });
  const section = (title: string, lines: ReturnType<typeof line>[]) =>
    `<h2>${title}</h2>${logScalePlot({ title, lines, ticks, marked: true })}`;
  const sauropodPoints = points.filter(({ subject }) => subject === "Sauropod");
  const parts = [
    section(
      "Created to bound, by offered load",
      subjects.flatMap(([name, runs]) => [line(`${name} p50`, runs, p50), line(`${name} p99`, runs, p99)]),
    ),
    htmlTable(head, rowsOf(result)),
    section(
      "Sauropod's stages, p50",
      stages.map((stage) => line(stage, sauropodPoints, ({ stagesMs }) => stagesMs[stage]?.p50 ?? 0)),
    ),
    section("CPU a pod", subjects.map(([name, runs]) => line(name, runs, cpu))),
    `<h2>Result</h2><pre>${escapeHtml(JSON.stringify(result, null, 2))}</pre>`,
  ];
  return htmlPage("scheduling", parts.join("\n"));
}
