/** Says which caveats touch a figure or a check, and so count towards the verdict. */
import { openDoubts } from "../../report/doubts.ts";
import type { Expectations } from "../experiment_file/types.ts";
import type { Caveat } from "./caveats.ts";
import type { RunResult } from "./run_result.ts";

export interface HeldLimit {
  /** The name of the traffic. */
  readonly name: string;
  readonly figure: keyof Expectations;
  readonly limit: number;
  readonly worst: number;
  readonly windowMs: number;
}

export function touchesLimit(caveat: Caveat, { name, figure, limit, worst, windowMs }: HeldLimit): boolean {
  const { code, inconclusive, untestedData, unmeasured } = caveat;
  if (inconclusive.includes(name)) return true;
  if (figure === "linearizable") return untestedData === name || code === "history-undecided";
  if (figure === "lost") return untestedData === name;
  if (figure === "p99" || unmeasured?.traffic !== name) return false;
  if (figure === "failed") return unmeasured.durationMs / windowMs > limit;
  return unmeasured.durationMs + (unmeasured.prolongs ? worst : 0) > limit;
}

/** The user's commands are checks, and so are those of a history and of a control plane. */
export function caveatsOnChecks({ checks, availability, traffic, caveats }: RunResult): Caveat[] {
  const hasChecks = checks.length > 0 || availability !== undefined ||
    traffic.some(({ history, windows }) => history ?? windows);
  return hasChecks ? caveats.filter(({ coversChecks }) => coversChecks) : [];
}

/** Returns the caveats because of which a run's checks prove nothing, even if they have passed. */
export function openOnChecks(run: RunResult, { accepted = [] }: { readonly accepted?: readonly string[] }): Caveat[] {
  return openDoubts(caveatsOnChecks(run), accepted);
}
