import type { Node, Pod } from "../../api/gen/types.ts";

/**
 * Amounts by resource name: `cpu` in millicores, `memory` in bytes, and each extended resource or size of huge pages,
 * such as `nvidia.com/gpu`, that the node has or its pods request.
 */
export interface SchedulerResources {
  readonly cpu: number;
  readonly memory: number;
  readonly [extended: string]: number | undefined;
}

/** A node as the scheduler sees it, including pods that are still being bound to it. */
export interface SchedulerNode {
  readonly name: string;
  readonly node: Readonly<Node>;
  readonly pods: readonly Readonly<Pod>[];
  readonly allocatable: SchedulerResources;
  /** The sum of the pods' requests. */
  readonly requested: SchedulerResources;
}

/** A non-empty string rejects the pod and gives the reason. Null, undefined or "" accepts it. */
type Refusal = string | null | undefined | void;
type Later<T> = T | Promise<T>;

/**
 * A user's scheduler plugin. A module exports it as `default`, or a function that makes it from its arguments. The
 * extension points are those of Kubernetes's scheduling framework, in their order. It must not change its arguments.
 */
export interface SchedulerPlugin<FilterState = unknown, ScoreState = unknown> {
  preEnqueue?(pod: Readonly<Pod>): Refusal;
  /** Pods with a higher number are tried first. */
  queueSort?(pod: Readonly<Pod>): number;
  preFilter?(pod: Readonly<Pod>, nodes: readonly SchedulerNode[]): FilterState;
  filter?(pod: Readonly<Pod>, node: SchedulerNode, state: FilterState): Refusal;
  /** Chooses a node and victims for an unschedulable pod that DefaultPreemption cannot help. */
  postFilter?(
    pod: Readonly<Pod>,
    nodes: readonly SchedulerNode[],
  ): { readonly node: string; readonly victims: readonly Readonly<Pod>[] } | undefined;
  preScore?(pod: Readonly<Pod>, nodes: readonly SchedulerNode[]): ScoreState;
  /** Returns a score from 0 to 100, or any number if `normalizeScore` maps it to that range. */
  score?(pod: Readonly<Pod>, node: SchedulerNode, state: ScoreState): number;
  normalizeScore?(scores: readonly number[]): readonly number[];
  reserve?(pod: Readonly<Pod>, node: string): Refusal;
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
] as const satisfies (keyof SchedulerPlugin)[];
export type UserExtensionPoint = typeof userExtensionPoints[number];
