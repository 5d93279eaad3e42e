/** Evidence says what one loss has done to one workload. Placement and runs in virtual time both give their results in this form. */
import type { Service } from "../../api/gen/types.ts";
import type { TrafficResult } from "../engine/analysis/run_result.ts";
import type { Refusal } from "../model/placement/drain.ts";
import type { Budget, Named, SurveyedService, Workload } from "./input/application.ts";
import type { Loss } from "./losses.ts";
import type { Obstacle } from "./obstacles.ts";

/** The state in which a workload comes to rest. */
export interface LossEnding {
  readonly after: number;
  /** The reason why a pod is not ready, if that is known. */
  readonly obstacle: Obstacle | null;
}

export interface RefusedEviction {
  readonly pod: string;
  readonly node: string;
  readonly isReady: boolean;
  readonly reason: Refusal["reason"] | "unknown";
  readonly budgets: readonly Budget[];
  /** Why the budget cannot be counted, or why the replacement that it waits for does not start. */
  readonly detail: string;
}

/** A request to a lost pod is `late` if the node has been NotReady for long enough to remove its endpoints. */
export type LossFailure =
  | "starting"
  | "stopped"
  | "lost pod"
  | "late"
  | "no endpoints"
  | "no local endpoints"
  | "other";

export type TrafficFigures = Pick<TrafficResult, "requests" | "failed" | "outageMs" | "gapMs" | "hasRecovered">;

export interface Requests {
  readonly service: SurveyedService;
  readonly figures: TrafficFigures;
  /** The ways in which requests failed that went to the workload's pods, or to no pod. */
  readonly failures: readonly LossFailure[];
}

/** The facts that only a run in virtual time can show. */
export interface Times {
  /** The time without a ready pod, and the same for a machine that is terminated and whose Node is deleted. */
  readonly downMs: number;
  readonly downMsIfDeleted?: number | undefined;
  readonly requests: readonly Requests[];
  /** Whether a pod was told to stop, and so ran its hooks. */
  readonly hasStoppedPod: boolean;
  /** Whether the times come from a small copy of the workload, or from another loss or workload that behaves alike. */
  readonly isEstimate: boolean;
}

export interface Evidence extends LossEnding {
  readonly loss: Loss;
  readonly workload: Workload;
  /** The ready pods before the loss, those of them outside its place, and those at the worst moment. */
  readonly before: number;
  readonly spared: number;
  readonly lowest: number;
  /** Whether at every moment it or one of its standbys had a ready pod. */
  readonly isServed: boolean;
  /** The ending once the lost Nodes are deleted. The evidence's own is that of machines that hang. */
  readonly ifDeleted?: LossEnding;
  /** The workload whose pod has preempted one of its pods. */
  readonly preemptedBy?: Workload | undefined;
  readonly refusals: readonly RefusedEviction[];
  /** Whether its rollout or scaling has stopped short of its end. */
  readonly isStuck?: boolean;
  /** Whether its scaling shows nothing, because it is in a rollout or lacks ready pods for no known reason. */
  readonly isInconclusive?: boolean;
  /** Whether the replacement of an evicted pod is on the drained node again. */
  readonly isBackOnNode?: boolean;
  /** The Services that select only some of its pods, and have lost all their endpoints. */
  readonly emptied?: readonly Named<Service>[];
  /** The Services and budgets that select only some of its pods, and may miss the replacement of one. */
  readonly deselectedBy?: readonly Named[];
  /** Whether its worst placement has a pod on every node of a zone, and more elsewhere. */
  readonly fillsZone?: boolean;
  /** The kinds of its damage that some orders of arrival did not show. */
  readonly uncertain?: readonly string[];
  readonly times?: Times;
}
