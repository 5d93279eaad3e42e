import type { Category } from "./categories.ts";
import type { UpstreamVersion } from "../long/upstream.ts";

/** Excuses the differences that match all of its conditions. */
export interface KnownDifference {
  /** Tested against `group: name`. */
  readonly cases?: RegExp;
  /** If given, the difference is known only in this version. */
  readonly kubernetesVersion?: UpstreamVersion;
  readonly categories?: readonly Category[];
  readonly detail: RegExp;
  /** If given, this removes the known part from both sides' texts, and only what is then the same is excused. */
  readonly normalize?: (text: string) => string;
  readonly reason: string;
}
