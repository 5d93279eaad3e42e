/** The restarts of the user's controller, and the times in which two of its replicas wrote, beside the grid. */
import { type Table, timeText } from "../../report/text.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import type { RunResult } from "../analysis/run_result.ts";
import { zeroOf } from "./tables.ts";

/** Returns a row for each run in which a replica exited or two wrote, or undefined without a controller. */
export function controllerTable({ runs, repeat }: ExperimentReport): Table | undefined {
  if (!runs.some(({ controller }) => controller !== undefined)) return undefined;
  const rows = runs.flatMap(({ controller, variant, seed, timeline }) => {
    const { restarts = 0, exits = [], twoWriters = [] } = controller ?? {};
    if (exits.length === 0 && twoWriters.length === 0) return [];
    const zeroMs = zeroOf(timeline);
    const periods = twoWriters.map(({ startMs, endMs }) =>
      `${timeText(startMs - zeroMs)} to ${timeText(endMs - zeroMs)}`
    );
    return [[
      [variant || "this run", ...repeat > 1 ? [`seed ${seed}`] : []].join(", "),
      `${restarts}`,
      `${exits.filter(({ isByFault }) => !isByFault).length}`,
      periods.length === 0 ? "never" : periods.slice(0, 3).join(", ") + (periods.length > 3 ? ", ..." : ""),
    ]];
  });
  return [["the controller in", "restarts", "own exits", "two replicas wrote"], ...rows];
}

export const calmControllerText = "No replica of the controller exited, and no two wrote at once.";

/** Returns the answer's clause on the longest time in which two replicas wrote, or "". */
export function twoWritersClause(runs: readonly RunResult[]): string {
  const [longest] = runs.flatMap(({ variant, controller }) =>
    controller?.twoWriters.map(({ durationMs }) => ({ variant, durationMs })) ?? []
  ).sort((a, b) => b.durationMs - a.durationMs);
  if (longest === undefined) return "";
  const where = runs.some(({ variant }) => variant !== longest.variant) ? ` in ${longest.variant}` : "";
  return `two replicas of the controller wrote at once for ${timeText(longest.durationMs)}${where}; `;
}
