import type { PodSpec } from "../../../api/gen/types.ts";
import type { ObjectMeta } from "../../../api/meta.ts";

/** The rules for a run in somebody's cluster, where it creates nothing but namespaces of its own and their contents. */
export interface GuestRules {
  /** Each such namespace gets it, and is then removed with the subject. */
  readonly metadata: Pick<ObjectMeta, "labels" | "annotations">;
  /** A pod that does nothing, and that the cluster's own nodes can run. */
  readonly idlePod: PodSpec;
}
