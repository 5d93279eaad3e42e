import type { PodInfo } from "../core/node_info.ts";

/** A pod that is being bound to the node on which it is assumed. */
export interface Binding {
  readonly pod: PodInfo;
  readonly node: string;
  /** Waits for `isDone` without holding a bind slot. Rejects on timeout, pod deletion or loss of leadership. */
  until(isDone: () => boolean, timeoutMs: number): Promise<void>;
}

/**
 * The extension points of the binding cycle (KEP-624). Each returns undefined for a pod that it does not handle, and
 * rejects to send the pod back to the queue.
 */
export interface BindPlugin {
  readonly name: string;
  permit?(binding: Binding): Promise<unknown> | undefined;
  preBind?(binding: Binding): Promise<unknown> | undefined;
  /** Resolves with true if this plugin bound the pod. */
  bind?(binding: Binding): Promise<boolean> | undefined;
  postBind?(binding: Binding): void;
}
