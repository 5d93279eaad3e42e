/** The picture of a failover: a lane for each process with its role and term, above each operation as a dot. */
import { htmlPlot, type Lane, type Mark, type Series } from "../../report/plot.ts";
import { shareText, timeText } from "../../report/text.ts";
import type { Dots } from "../analysis/dots.ts";
import { absentRoles } from "../analysis/lanes.ts";
import type { RunResult } from "../analysis/run_result.ts";
import { probeNamesIn } from "../clients/probes.ts";
import type { ProcessLane, Span } from "../recording/rows.ts";
import { isPartial, reasonText } from "./grid.ts";

/** Red is kept for the operations that failed. */
const dotColours = ["blue", "good", "violet", "amber", "ink"] as const;
/** The simulator answers some requests at once, and a logarithmic axis has no zero. */
const shortestLatencyMs = 0.1;

export function failoverPlot(run: RunResult, marks: readonly Mark[], secondsAt: (atMs: number) => number): string {
  const pointsOf = ({ dueMs, latencyMs }: Dots) =>
    dueMs.map((atMs, i) => [secondsAt(atMs), Math.max(shortestLatencyMs, latencyMs[i] ?? 0)] as const);
  const all = run.traffic.flatMap(({ name, probeOf, dots }) => dots === undefined ? [] : [{ name, probeOf, dots }]);
  // The load beside the probes would only cover their dots.
  const shown = run.availability === undefined ? all : all.filter(({ probeOf }) => probeOf !== undefined);
  const series: Series[] = [
    ...shown.map(({ name, probeOf, dots }, i) => ({
      name: run.availability === undefined ? name : name.slice(`${probeOf}/`.length),
      colour: dotColours[i % dotColours.length] ?? "ink",
      points: pointsOf(dots.done),
    })),
    { name: "failed", colour: "bad", points: shown.flatMap(({ dots }) => pointsOf(dots.failed)) },
  ];
  const edges = ({ fromMs, toMs }: Span) => ({ from: secondsAt(fromMs), to: secondsAt(toMs) });
  return htmlPlot({
    title: "The role of each process, and the latency of each operation at the time when it was due",
    x: { label: "time", unit: "s" },
    y: { label: "latency", unit: "ms", scale: "log" },
    shape: "dots",
    series,
    marks,
    lanes: [...(run.processes ?? []).map((each) => processLane(each, edges)), ...outageLanes(run, edges)],
  });
}

type Edges = (span: Span) => { readonly from: number; readonly to: number };

/** A fault covers the role, because a paused or partitioned leader still claims its role. */
function processLane({ name, roles, faults }: ProcessLane, edges: Edges): Lane {
  const toneOf = (role: string) =>
    ["leader", "writing"].includes(role)
      ? "strong"
      : [...absentRoles, "no leader", "excluded"].includes(role)
      ? "partial"
      : "quiet";
  return {
    name,
    spans: [
      ...roles.map(({ role, term, ...span }) => ({
        ...edges(span),
        label: term === undefined ? role : `${role}, term ${term}`,
        tone: toneOf(role),
      } as const)),
      ...faults.map(({ what, ...span }) => ({ ...edges(span), label: what, tone: "fault" } as const)),
    ],
  };
}

function outageLanes({ availability }: RunResult, edges: Edges): Lane[] {
  return availability === undefined ? [] : probeNamesIn([availability]).map((name) => {
    const { outages = [], hasRecovered = true } = availability[name] ?? {};
    const spans = outages.map((outage, i) => {
      const length = timeText(outage.toMs - outage.fromMs);
      const extent = isPartial(outage.share) ? `${shareText(outage.share)} down for ${length}` : `down for ${length}`;
      const label = `${extent}: ${reasonText(outage, hasRecovered || i < outages.length - 1)}`;
      return { ...edges(outage), label, tone: isPartial(outage.share) ? "partial" : "bad" } as const;
    });
    return { name, spans };
  });
}
