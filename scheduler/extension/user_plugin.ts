import type { Node, Pod } from "../../api/gen/types.ts";

/** A node as the scheduler sees it, with the pods that are on their way there. */
export interface SchedulerNode {
  readonly name: string;
  readonly node: Readonly<Node>;
  readonly pods: readonly Readonly<Pod>[];
  /** Millicores and bytes. */
  readonly allocatable: { readonly cpu: number; readonly memory: number };
  readonly requested: { readonly cpu: number; readonly memory: number };
}

/** A text says why not. */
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
  /** For a pod that fits nowhere and that DefaultPreemption cannot help: which pods of which node to end. */
  postFilter?(
    pod: Readonly<Pod>,
    nodes: readonly SchedulerNode[],
  ): { readonly node: string; readonly victims: readonly Readonly<Pod>[] } | undefined;
  preScore?(pod: Readonly<Pod>, nodes: readonly SchedulerNode[]): ScoreState;
  /** From 0 to 100, unless `normalizeScore` brings it there. */
  score?(pod: Readonly<Pod>, node: SchedulerNode, state: ScoreState): number;
  normalizeScore?(scores: readonly number[]): readonly number[];
  reserve?(pod: Readonly<Pod>, node: string): Refusal;
  /** The pod is not bound after all. */
  unreserve?(pod: Readonly<Pod>, node: string): void;
  /** The pod keeps its reservation, and others are scheduled, while this and the next take their time. */
  permit?(pod: Readonly<Pod>, node: string): Later<Refusal>;
  preBind?(pod: Readonly<Pod>, node: string): Later<Refusal>;
  /** True: it has bound the pod itself. */
  bind?(pod: Readonly<Pod>, node: string): Later<boolean>;
  postBind?(pod: Readonly<Pod>, node: string): Later<void>;
}

export const points = [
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
export type Point = typeof points[number];
