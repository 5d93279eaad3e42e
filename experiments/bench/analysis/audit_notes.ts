/** Says what the audits of a benchmark's runs mean for its figures. */
import { counted } from "../../report/text.ts";
import type { Contender } from "../contenders.ts";
import { haveSameWork } from "../report/same_work.ts";
import type { BenchRun } from "../report/types.ts";

const shownGangs = 5;

export function auditNotes(runs: readonly BenchRun[], contenders: readonly Contender[]): string[] {
  const notes: string[] = [];
  for (const { name, label = name } of contenders) {
    const own = runs.filter(({ scheduler }) => scheduler === name);
    const split = [...new Set(own.flatMap(({ audit }) => audit.splitGangs))];
    if (split.length > 0) {
      const names = `${split.slice(0, shownGangs).join(", ")}${split.length > shownGangs ? " and others" : ""}`;
      notes.push(
        `${label} split ${
          counted(split.length, "gang")
        } (${names}). The room that a part of a gang holds is wasted, and counts as no work.`,
      );
    }
    const differs = (run: BenchRun) =>
      runs.some((first) =>
        first !== run && first.scheduler === contenders[0]?.name && first.workload === run.workload &&
        first.seed === run.seed && !haveSameWork([first, run])
      );
    if (own.some(differs)) {
      const baseline = contenders[0]?.label ?? contenders[0]?.name;
      notes.push(
        `${label} and ${baseline} did not both finish all the work, so their times and their use of the cluster are not compared.`,
      );
    }
  }
  if (runs.some(({ jobs, preempted }) => jobs !== null && preempted > 0)) {
    notes.push("A preempted job loses its progress and is submitted again. Its wait lasts until its last start.");
  }
  return notes;
}
