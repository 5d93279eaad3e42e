/** The flags of a question about a cluster. */
import type { ManifestOptions } from "../input/mod.ts";
import type { Amounts } from "../objects/shapes.ts";

/** The options for manifests are those of `add`, or without it those of the input. */
export interface QuestionOptions extends ManifestOptions {
  /** Files, directories, kustomizations or charts, or `-`. */
  readonly add?: readonly string[] | undefined;
  /** Whether an upgrade without values has the chart's defaults, and not the values of the release. */
  readonly resetValues?: boolean | undefined;
  /** Label selectors, or lists of names. */
  readonly withoutNodes?: readonly string[] | undefined;
  /** The codes of the doubts that do not make the answer unknown. */
  readonly accept?: readonly string[] | undefined;
  readonly fewestNodes?: boolean | undefined;
  /** The resources of a generated node, or of each worker in the search for the fewest nodes. */
  readonly nodeShape?: Partial<Amounts> | undefined;
}
