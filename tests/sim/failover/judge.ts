import type { World } from "../../../platform/sim/mod.ts";

export interface JudgeReport {
  /** How many responses, events or actions were judged, for each kind that this judge checks. */
  readonly judged: Readonly<Record<string, number>>;
  /** How often each kind of fault has struck. */
  readonly faults: Readonly<Record<string, number>>;
}

/** Builds the components that it needs in an empty world, and runs them under faults. @throws Violation */
export type FailoverJudge = (world: World, log: (line: string) => void) => Promise<JudgeReport>;
