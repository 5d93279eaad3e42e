import type { Pod } from "../api/gen/types.ts";
import { matchesSelector, type Selector } from "../api/labels.ts";
import type { KubeObject } from "../api/meta.ts";
import { controllerOf } from "../api/pods.ts";
import { type Informer, keyOf } from "../client/mod.ts";
import { index } from "./informers.ts";
import * as limits from "./limits.ts";
import type { Enqueue } from "./runner.ts";

/**
 * Returns the children that a core decides about: those that `owner` controls, and those in its namespace without a
 * controller.
 */
export function claimable<T extends KubeObject>(children: Informer<T>, owner: Readonly<KubeObject>): Readonly<T>[] {
  const { uid = "", namespace = "" } = owner.metadata ?? {};
  return [...children.byIndex(index.controller, uid), ...children.byIndex(index.orphan, namespace)];
}

/** Calls `changed` with each child that comes, changes or goes; with what it was, too, when it changes hands. */
export function followOwned<T extends KubeObject>(children: Informer<T>, changed: (child: Readonly<T>) => void): void {
  children.subscribe({
    added: changed,
    updated(old, child) {
      // The compiler does not see that a Readonly<T> is a KubeObject when T extends it.
      const [before, after] = [old as KubeObject, child as KubeObject];
      if (controllerOf(before.metadata)?.uid !== controllerOf(after.metadata)?.uid) changed(old);
      changed(child);
    },
    deleted: changed,
  });
}

/**
 * Wakes the owner of a child; an orphan may be anybody's: few exist, so all of its namespace look at it.
 * @param kind of the owners
 */
export function ownerEnqueuer<O extends KubeObject>(
  kind: string,
  owners: Informer<O>,
  enqueue: Enqueue,
): (child: Readonly<KubeObject>) => void {
  return ({ metadata }) => {
    const owner = controllerOf(metadata);
    const namespace = metadata?.namespace ?? "";
    if (owner !== undefined) {
      if (owner.kind === kind) enqueue(`${namespace}/${owner.name}`, limits.gatherMs);
      return;
    }
    // Nobody's selector matches what has no labels.
    if ((metadata?.labels ?? null) === null) return;
    for (const each of owners.byIndex(index.namespace, namespace)) enqueue(keyOf(each as KubeObject), limits.gatherMs);
  };
}

/** The pods of a namespace that `selector` picks. */
export function selected(pods: Informer<Pod>, namespace: string, selector: Selector): Readonly<Pod>[] {
  return pods.byIndex(index.namespace, namespace).filter(({ metadata }) => matchesSelector(selector, metadata?.labels));
}

/** Calls `changed` with every object that comes or goes, and with both states of one that changes. */
export function onAnyChange<T extends KubeObject>(informer: Informer<T>, changed: (object: Readonly<T>) => void): void {
  informer.subscribe({ added: changed, updated: (old, next) => [old, next].forEach(changed), deleted: changed });
}

/** Calls `changed` with the new state of each added or updated object, and `deleted` with each deleted one. */
export function onLatest<T extends KubeObject>(
  informer: Pick<Informer<T>, "subscribe">,
  changed: (object: Readonly<T>) => void,
  deleted: (object: Readonly<T>) => void = () => {},
): void {
  informer.subscribe({ added: changed, updated: (_, object) => changed(object), deleted });
}
