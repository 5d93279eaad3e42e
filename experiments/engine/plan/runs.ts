import { usageError } from "../../../cluster/system/portable.ts";
import type { ClusterDescription, Experiment, Variant } from "../experiment_file/types.ts";
import type { System } from "../recording/rows.ts";
import type { SubjectChoice } from "../subjects/choice.ts";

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

interface SystemFlags {
  readonly subject?: SubjectChoice | undefined;
  readonly virtual?: boolean | undefined;
  readonly against?: "kubernetes" | undefined;
  readonly name?: string | undefined;
}

/** Returns the systems on which each variant runs. @throws CliError if the flags contradict each other */
export function systemsOf({ subject = "sauropod", virtual, against, name }: SystemFlags): System[] {
  if (subject === "sauropod") return [virtual ? "virtual" : "live", ...against ? [against] : []];
  const stray = virtual ? "--virtual" : against ? "--against" : name !== undefined ? "--name" : null;
  if (stray !== null) throw usageError(`${stray} is for the subject sauropod: leave it out, or --subject ${subject}`);
  return [subject === "kubernetes" ? subject : "context"];
}

/** Kubernetes by itself keeps its own timers, unless the file chooses a profile. Those also pace the probes of a context. */
export function withTimersOf(subject: SubjectChoice | undefined, cluster: ClusterDescription): ClusterDescription {
  if ((subject ?? "sauropod") === "sauropod" || subject === "kubernetes" && cluster.given.includes("timers")) {
    return cluster;
  }
  return { ...cluster, request: { ...cluster.request, timers: "upstream" } };
}

export function groupsOf({ variants }: Experiment, systems: readonly System[]): RunGroup[] {
  return variants.flatMap((variant) =>
    systems.map((system) => {
      const label = systems.length === 1 ? "" : system === "kubernetes" ? "Kubernetes" : "Sauropod";
      return { name: [label, variant.name].filter((part) => part !== "").join(", "), variant, system };
    })
  );
}

/** Interleaves the groups, so that a change in the machine's load meets them all. One repetition's runs share a seed. */
export function planRuns(
  groups: readonly RunGroup[],
  { seed, repeat }: Pick<Experiment, "seed" | "repeat">,
): PlannedRun[] {
  return Array.from({ length: repeat }, (_, i) => groups.map((group) => ({ group, seed: seed + i }))).flat()
    .map((each, i) => ({ run: i + 1, ...each }));
}
