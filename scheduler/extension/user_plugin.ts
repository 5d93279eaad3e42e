import type { Node, Pod } from "../../api/gen/types.ts";
import type { JobFacts, SchedulerResources } from "./job_facts.ts";
import type { QueuePolicy } from "./queue_policy.ts";

export type { JobFacts, SchedulerResources };

/** A node as the scheduler sees it, including pods that are still being bound to it. */
export interface SchedulerNode {
  readonly name: string;
  readonly node: Readonly<Node>;
  readonly pods: readonly Readonly<Pod>[];
  readonly allocatable: SchedulerResources;
  /** The sum of the pods' requests. */
  readonly requested: SchedulerResources;
}

/** The last argument of each extension point that decides about a pod. */
export interface SchedulingContext extends JobFacts {
  /** Unix milliseconds in a live cluster. In virtual time, the clock starts at 0. */
  readonly nowMs: number;
  /** The pod's requests, summed over its containers as the scheduler does. */
  readonly requests: SchedulerResources;
}

/** A non-empty string rejects the pod and gives the reason. Null, undefined or "" accepts it. */
type Refusal = string | null | undefined | void;
type Later<T> = T | Promise<T>;

/**
 * A user's scheduler plugin. A module exports it as `default`, or a function that makes it from its arguments. The
 * extension points are those of Kubernetes's scheduling framework, in their order. It must not change its arguments.
 */
export interface SchedulerPlugin<FilterState = unknown, ScoreState = unknown> extends QueuePolicy {
  preEnqueue?(pod: Readonly<Pod>, context: SchedulingContext): Refusal;
  /** Pods with a higher number are tried first. */
  queueSort?(pod: Readonly<Pod>, context: SchedulingContext): number;
  preFilter?(pod: Readonly<Pod>, nodes: readonly SchedulerNode[], context: SchedulingContext): FilterState;
  filter?(pod: Readonly<Pod>, node: SchedulerNode, state: FilterState, context: SchedulingContext): Refusal;
  /** Chooses a node and victims for an unschedulable pod that DefaultPreemption cannot help. */
  postFilter?(
    pod: Readonly<Pod>,
    nodes: readonly SchedulerNode[],
    context: SchedulingContext,
  ): { readonly node: string; readonly victims: readonly Readonly<Pod>[] } | undefined;
  preScore?(pod: Readonly<Pod>, nodes: readonly SchedulerNode[], context: SchedulingContext): ScoreState;
  /** Returns a score from 0 to 100, or any number if `normalizeScore` maps it to that range. */
  score?(pod: Readonly<Pod>, node: SchedulerNode, state: ScoreState, context: SchedulingContext): number;
  normalizeScore?(scores: readonly number[]): readonly number[];
  reserve?(pod: Readonly<Pod>, node: string, context: SchedulingContext): Refusal;
  /** Called when a reserved pod ends up not being bound. */
  unreserve?(pod: Readonly<Pod>, node: string): void;
  /** This and `preBind` may be asynchronous. The pod keeps its reservation while other pods are scheduled. */
  permit?(pod: Readonly<Pod>, node: string): Later<Refusal>;
  preBind?(pod: Readonly<Pod>, node: string): Later<Refusal>;
  /** Returns true if the plugin bound the pod itself. */
  bind?(pod: Readonly<Pod>, node: string): Later<boolean>;
  postBind?(pod: Readonly<Pod>, node: string): Later<void>;
}

export const userExtensionPoints = [
  "preEnqueue",
  "queueSort",
  "preFilter",
  "filter",
  "postFilter",
  "preScore",
  "score",
  "normalizeScore",
  "reserve",
  "unreserve",
  "permit",
  "preBind",
  "bind",
  "postBind",
  "jobOrder",
  "admit",
] as const satisfies (keyof SchedulerPlugin)[];
export type UserExtensionPoint = typeof userExtensionPoints[number];
