import type { Category } from "./categories.ts";
import type { UpstreamVersion } from "../long/upstream.ts";

/**
 * Names a kind of difference. One that matches all of its conditions is excused only if `normalize` makes both sides the
 * same, or if its text is recorded under this entry (`recorded.ts`).
 */
export interface KnownDifference {
  /** Tested against `group: name`. */
  readonly cases?: RegExp;
  /** If given, the difference is known only in this version. */
  readonly kubernetesVersion?: UpstreamVersion;
  readonly categories?: readonly Category[];
  readonly detail: RegExp;
  /** Removes the known part from a side's text. A difference that remains cannot be recorded either. */
  readonly normalize?: (text: string) => string;
  /** Compares the content of the parts that `normalize` removes. If it is false, the difference has to be recorded. */
  readonly hasSameContent?: (theirs: string, ours: string) => boolean;
  readonly reason: string;
}
