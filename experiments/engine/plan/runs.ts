import type { Experiment, Variant } from "../experiment_file/types.ts";
import type { System } from "../recording/rows.ts";

/** A variant on one system. A report has a column for each. */
export interface RunGroup {
  readonly name: string;
  readonly variant: Variant;
  readonly system: System;
}

export interface PlannedRun {
  /** The number of the run, from 1. */
  readonly run: number;
  readonly group: RunGroup;
  readonly seed: number;
}

export function groupsOf({ variants }: Experiment, systems: readonly System[]): RunGroup[] {
  return variants.flatMap((variant) =>
    systems.map((system) => {
      const label = systems.length === 1 ? "" : system === "kubernetes" ? "Kubernetes" : "Sauropod";
      return { name: [label, variant.name].filter((part) => part !== "").join(", "), variant, system };
    })
  );
}

/** Kubernetes's programs share one loopback, on which nothing can come between them. */
export function canRun({ variant, system }: RunGroup): boolean {
  return system !== "kubernetes" || variant.case?.fault !== "partition";
}

/** Interleaves the groups, so that a change in the machine's load meets them all. One repetition's runs share a seed. */
export function planRuns(
  groups: readonly RunGroup[],
  { seed, repeat }: Pick<Experiment, "seed" | "repeat">,
): PlannedRun[] {
  return Array.from({ length: repeat }, (_, i) => groups.map((group) => ({ group, seed: seed + i }))).flat()
    .map((each, i) => ({ run: i + 1, ...each }));
}
