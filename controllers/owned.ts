import type { Pod } from "../api/gen/types.ts";
import { matchesSelector, type Selector } from "../api/labels.ts";
import type { KubeObject } from "../api/meta.ts";
import { controllerOf } from "../api/pods.ts";
import { type Informer, keyOf } from "../client/mod.ts";
import { index } from "./informers.ts";
import * as limits from "./limits.ts";
import type { Enqueue } from "./runner.ts";

/** Returns the children that `owner` controls, and those in its namespace that have no controller. */
export function claimableChildren<T extends KubeObject>(
  children: Informer<T>,
  owner: Readonly<KubeObject>,
): Readonly<T>[] {
  const { uid = "", namespace = "" } = owner.metadata ?? {};
  return [...children.byIndex(index.controller, uid), ...children.byIndex(index.orphan, namespace)];
}

/** Calls `changed` for each added, updated or deleted child, and also for its old state if its controller changed. */
export function watchOwned<T extends KubeObject>(children: Informer<T>, changed: (child: Readonly<T>) => void): void {
  children.subscribe({
    added: changed,
    updated(old, child) {
      // The compiler does not see that a Readonly<T> is a KubeObject when T extends it.
      const before = old as KubeObject;
      const after = child as KubeObject;
      if (controllerOf(before.metadata)?.uid !== controllerOf(after.metadata)?.uid) changed(old);
      changed(child);
    },
    deleted: changed,
  });
}

/** Returns a function that enqueues a child's owner or, for a rare orphan, all owners of `kind` in its namespace. */
export function ownerEnqueuer<O extends KubeObject>(
  kind: string,
  owners: Informer<O>,
  enqueue: Enqueue,
): (child: Readonly<KubeObject>) => void {
  return ({ metadata }) => {
    const owner = controllerOf(metadata);
    const namespace = metadata?.namespace ?? "";
    if (owner !== undefined) {
      if (owner.kind === kind) enqueue(`${namespace}/${owner.name}`, limits.batchDelayMs);
      return;
    }
    // No selector can match an object without labels.
    if ((metadata?.labels ?? null) === null) return;
    for (const each of owners.byIndex(index.namespace, namespace)) {
      enqueue(keyOf(each as KubeObject), limits.batchDelayMs);
    }
  };
}

export function selectPods(pods: Informer<Pod>, namespace: string, selector: Selector): Readonly<Pod>[] {
  return pods.byIndex(index.namespace, namespace).filter(({ metadata }) => matchesSelector(selector, metadata?.labels));
}

/** Calls `changed` for each added or deleted object, and for both the old and the new state of an updated one. */
export function onAnyChange<T extends KubeObject>(informer: Informer<T>, changed: (object: Readonly<T>) => void): void {
  informer.subscribe({ added: changed, updated: (old, next) => [old, next].forEach(changed), deleted: changed });
}

export function onLatestState<T extends KubeObject>(
  informer: Pick<Informer<T>, "subscribe">,
  changed: (object: Readonly<T>) => void,
  deleted: (object: Readonly<T>) => void = () => {},
): void {
  informer.subscribe({ added: changed, updated: (_, object) => changed(object), deleted });
}
