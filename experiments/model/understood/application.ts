import type { KubeObject } from "../../../api/meta.ts";
import type { ApiRules } from "../../input/api_rules.ts";
import type { Input } from "../../input/types.ts";
import type { ClusterContents } from "../contents.ts";
import type { Release } from "../helm/releases.ts";
import type { ObjectUpdate } from "../writes/updated_objects.ts";

/** The manifests of `--add` and the cluster into which they go, as the lists look at them. */
export interface Addition {
  /** The manifests that are sent to the API. */
  readonly given: readonly KubeObject[];
  readonly updates: readonly ObjectUpdate[];
  readonly release: Release;
  /** The dump's built-in objects by name. Unlike those of `before`, they are no stand-ins. */
  readonly present: ReadonlyMap<string, KubeObject>;
  readonly valueHashes: Input["valueHashes"];
  readonly before: ClusterContents;
  readonly after: ClusterContents;
  /** The names of the workloads whose pod templates stay as they are. */
  readonly unchanged: ReadonlySet<string>;
  /** The names of the scheduler's profiles that are asked. */
  readonly schedulerNames: readonly string[];
  readonly rules: ApiRules;
}
