import { someOf } from "../../engine/input/objects.ts";
import type { CapacityAnswer } from "../report/capacity_types.ts";

/** Sentences for an answer's summary, with the best verdict that the answer can have in their light. */
export interface Remark {
  readonly verdict: CapacityAnswer["verdict"];
  readonly text: string;
  /** Whether the answer may be for other objects than the real ones, so that it is never `does not fit` either. */
  readonly doubtsRefusal?: boolean;
  /** The names of workloads that may have fewer pods than the answer counts, which may end a lack of room. */
  readonly mayShrink?: ReadonlySet<string>;
}

/** Returns one remark that names some things, or none if there are none. @param lead the text before the names */
export function remarkOn(verdict: Remark["verdict"], lead: string, names: Iterable<string>): Remark[] {
  const distinct = [...new Set(names)].sort();
  return distinct.length === 0 ? [] : [{ verdict, text: `${lead}: ${someOf(distinct, 3)}.` }];
}
