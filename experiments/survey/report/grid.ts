/** The grid of workloads against losses. */
import type { SurveyReport } from "../survey.ts";
import type { ReportedImpact, TriedLoss } from "./rows.ts";

/** With more losses than this, or more characters in their names, a column stands for a kind of loss. */
const columnsMax = 12;
const headLengthMax = 100;

export interface SurveyGridCell {
  /** The impact with the fewest ready pods, if any loss of the column took one. */
  worst?: ReportedImpact;
  isBlocked?: true;
  hasFinding?: true;
}

export interface Grid {
  readonly columns: readonly string[];
  /** Every judged workload has a row, with the worst first. */
  readonly rows: readonly { readonly workload: string; readonly cells: readonly Readonly<SurveyGridCell>[] }[];
}

export function gridOf({ triedLosses, impacts, findings, coverage }: SurveyReport): Grid {
  const names = [...new Set(triedLosses.map(({ name }) => name))];
  const isByKind = names.length > columnsMax || names.join("").length > headLengthMax;
  const columnOf = new Map(triedLosses.map((loss) => [loss.name, isByKind ? kindText(loss) : loss.name]));
  const columns = [...new Set(columnOf.values())];
  const byWorkload = new Map(coverage.judged.map((name) => [name, new Map<string | undefined, SurveyGridCell>()]));
  const cellOf = (workload: string, loss: string): SurveyGridCell =>
    byWorkload.getOrInsertComputed(workload, () => new Map()).getOrInsert(columnOf.get(loss), {});
  for (const impact of impacts) {
    const cell = cellOf(impact.workload, impact.loss);
    if (impact.lowest < (cell.worst?.lowest ?? Infinity) || isDown(impact) && !isDown(cell.worst)) cell.worst = impact;
  }
  for (const { name, notEvicted } of triedLosses) {
    for (const workload of notEvicted) cellOf(workload, name).isBlocked = true;
  }
  for (const { workload, losses } of findings.filter((each) => byWorkload.has(each.workload))) {
    for (const loss of losses) cellOf(workload, loss).hasFinding = true;
  }
  const rows = [...byWorkload].map(([workload, own]) => ({
    workload,
    cells: columns.map((each) => own.get(each) ?? {}),
  }));
  const failing = new Set(
    findings.filter(({ severity, accepted }) => severity === "error" && accepted === null).map(({ workload }) =>
      workload
    ),
  );
  rows.sort((a, b) =>
    Number(failing.has(b.workload)) - Number(failing.has(a.workload)) || weightOf(b.cells) - weightOf(a.cells)
  );
  return { columns, rows };
}

export function isDown(impact: ReportedImpact | undefined): boolean {
  return impact?.lowest === 0 && !impact.isExcused;
}

function kindText({ kind, isInRollout, isWorstPlacement }: TriedLoss): string {
  if (isInRollout) return "loss in a rollout";
  if (isWorstPlacement) return "worst placement";
  return ["node", "zone", "control-plane"].includes(kind) ? `${kind} loss` : kind;
}

function weightOf(cells: readonly SurveyGridCell[]): number {
  return cells.reduce(
    (sum, { worst, isBlocked, hasFinding }) => sum + (isDown(worst) ? 400 : isBlocked ? 20 : hasFinding ? 1 : 0),
    0,
  );
}
