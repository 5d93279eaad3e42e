import type { Doubt } from "../../report/doubts.ts";

/** A doubt of a run touches every figure and check, and one of a traffic every figure of that, unless these fields narrow it. */
export interface RunDoubt extends Doubt {
  /** The names of the items of traffic that it touches, with their probes. */
  readonly traffic?: readonly string[];
  /** The data are the lost writes and stale reads of client pods. */
  readonly touches?: "data" | "checks";
  /** It touches only the limits that an outage of this length would break. */
  readonly unmeasuredMs?: number;
}
