/** The record that describes a probe of a control plane. `probes.ts` lists them. */
import type { PodSpec } from "../../../api/gen/types.ts";
import type { ComponentKind } from "../../../cluster/model/mod.ts";
import type { Clock, Timers } from "../../../platform/mod.ts";
import type { ProbeObjects } from "./probe_objects.ts";
import type { Connections } from "./connections.ts";
import type { Load } from "./load.ts";
import type { PaceSetting, ProbePace } from "./probe_paces.ts";
import type { Probe } from "./probe_series.ts";
import type { Watcher } from "./watchers.ts";

export interface ProbeDefinition {
  /** The name of its column in the grid, and of its field in a run's `availability`. */
  readonly name: string;
  /** The elected component that it needs beside the API. A change of that leader can end its outage. */
  readonly component?: ComponentKind;
  /** Without this, every run with the item `controlPlane` has the probe. */
  readonly isAskedFor?: (traffic: ProbeRequest) => boolean;
  pace(context: ProbeContext): ProbePace;
  start(context: ProbeContext, pace: ProbePace): Probe | Promise<Probe>;
}

/** The fields of an item of traffic that ask for further probes. */
export interface ProbeRequest {
  readonly controller?: object;
}

/** All probes of a run get the same object. */
export interface ProbeContext extends PaceSetting {
  readonly time: { readonly clock: Clock; readonly timers: Timers };
  /** The namespace that the traffic has created for itself. */
  readonly namespace: string;
  readonly connections: Connections;
  /** The load, whose history an operation may join. */
  readonly load: Pick<Load, "perform">;
  /** The watcher of each kept connection. */
  readonly watchers: readonly Watcher[];
  /** In somebody's cluster, the pod that may be created there. */
  readonly idlePod: PodSpec | undefined;
  /** The objects for the user's controller, if the run has one. */
  readonly controllerObjects: ProbeObjects | undefined;
}
