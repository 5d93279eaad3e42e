import type { PodInfo } from "../core/node_info.ts";

/** A pod on its way to the node where it is assumed. */
export interface Binding {
  readonly pod: PodInfo;
  readonly node: string;
  /** Waits without keeping other pods from being bound. Rejects when the time is up, the pod gone, or another scheduler leads. */
  until(isDone: () => boolean, timeoutMs: number): Promise<void>;
}

/**
 * The points of the framework that come after the decision and have effects (KEP-624's binding cycle). Each answers
 * undefined for a pod that does not concern it, and rejects to send the pod back to the queue.
 */
export interface BindPlugin {
  readonly name: string;
  permit?(binding: Binding): Promise<unknown> | undefined;
  preBind?(binding: Binding): Promise<unknown> | undefined;
  /** True: it has bound the pod. */
  bind?(binding: Binding): Promise<boolean> | undefined;
  postBind?(binding: Binding): void;
}
