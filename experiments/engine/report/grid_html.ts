/** The grid of a control plane's probes on a page, in which each cell links to the timeline of its row. */
import { escapeHtml, htmlTable } from "../../report/page.ts";
import { shareText, type Table, timeText } from "../../report/text.ts";
import { harmText } from "../analysis/harm.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import type { RunResult } from "../analysis/run_result.ts";
import { type ProbeName, probeNamesIn } from "../clients/probes.ts";
import { cellText, columnsOf, type GridCell, gridLegend, type GridRow, isPartial, reasonText } from "./grid.ts";
import { calmControllerText, controllerTable } from "./grid_controller.ts";
import { zeroOf } from "./tables.ts";

export function anchorOf({ run }: RunResult): string {
  return `run-${run}`;
}

export function gridHtml(rows: readonly GridRow[], report: ExperimentReport): string {
  const longestMs = Math.max(1, ...rows.flatMap(({ cells }) => Object.values(cells ?? {}).map(({ downMs }) => downMs)));
  const columns = columnsOf(report.runs);
  const head = ["", ...columns, "checks"].map((name) => `<th>${name}</th>`).join("");
  const body = rows.map((row) => {
    const { label, run, cells, checks, isWorst } = row;
    const figures = cells === null
      ? `<td colspan="${columns.length}"><small>not measured</small></td>`
      : columns.map((probe) => {
        const cell = cells[probe];
        if (cell === undefined) return "<td>-</td>";
        // The longest times of several probes may be from different runs.
        const isOfRun = !isWorst || run?.availability?.[probe]?.downMs === cell.downMs;
        return cellHtml(cell, probe, isOfRun ? run : undefined, longestMs);
      }).join("");
    const harm = run?.bystanders === undefined ? "" : harmText(run.bystanders);
    const kind = { ok: "good", FAILED: "bad", harmed: "unsure", unsure: "unsure" }[checks];
    const checked = isWorst ? "" : checks === "harmed" ? harm : checks;
    return `<tr><td>${linked(label, run)}</td>${figures}<td class="${kind}">${escapeHtml(checked)}</td></tr>`;
  });
  return `<div class="wide"><table class="grid"><tr>${head}</tr>${body.join("")}</table></div>` +
    `<p><small>${escapeHtml(gridLegend(report))} A cell opens its timeline.</small></p>` + controllerHtml(report);
}

function controllerHtml(report: ExperimentReport): string {
  const table = controllerTable(report);
  if (table === undefined) return "";
  return table.length > 1 ? htmlTable(table, "words") : `<p>${calmControllerText}</p>`;
}

function linked(text: string, run: RunResult | undefined, title = ""): string {
  if (run === undefined) return escapeHtml(text);
  return `<a href="#${anchorOf(run)}"${title && ` title="${escapeHtml(title)}"`}>${escapeHtml(text)}</a>`;
}

/** The colour deepens with the length of the outage, and is amber for a partial one. */
function cellHtml(cell: GridCell, probe: ProbeName, run: RunResult | undefined, longestMs: number): string {
  const [leastMs, mostMs] = cell.rangeMs;
  const reasons = new Set(run?.availability?.[probe]?.outages.flatMap(({ reason }) => reason ?? []));
  const range = leastMs === mostMs ? [] : [`from ${timeText(leastMs)} to ${timeText(mostMs)}`];
  const percent = cell.downMs === 0 ? 0 : Math.round(12 + 43 * Math.sqrt(cell.downMs / longestMs));
  const colour = `color-mix(in srgb,var(${isPartial(cell.share) ? "--amber" : "--bad"}) ${percent}%,transparent)`;
  return `<td style="background:${colour}">${linked(cellText(cell), run, [...range, ...reasons].join("; "))}</td>`;
}

/** Returns the outages of a run's probes, with times that count as those of its timeline do. */
export function probeOutageTable({ availability, timeline }: RunResult): Table {
  const zeroMs = zeroOf(timeline);
  const rows = probeNamesIn([availability]).flatMap((probe) => {
    const { outages = [], hasRecovered = true } = availability?.[probe] ?? {};
    return outages.map((outage, i) => [
      probe,
      timeText(outage.fromMs - zeroMs),
      timeText(outage.toMs - outage.fromMs),
      shareText(outage.share),
      reasonText(outage, hasRecovered || i < outages.length - 1),
    ]);
  });
  return [["outage of", "from", "length", "share", "what ended it"], ...rows];
}
