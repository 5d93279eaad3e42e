import type { KubeObject } from "../api/meta.ts";
import { type Informer, keyOf } from "../client/mod.ts";
import { onLatestState } from "./owned.ts";
import type { Controller, Enqueue, ReconcileContext } from "./runner.ts";

export interface ObjectController<T> extends Pick<Controller, "name" | "queueName" | "workers"> {
  /** Selects the objects that are enqueued at the start and when they change. Default: all. */
  concerns?(object: Readonly<T>): boolean;
  forget?(key: string): void;
  /** Subscribes to the other resources that affect the objects. */
  subscribe?(enqueue: Enqueue): void;
  /** Reconciles one object. It is not called for deleted objects. */
  reconcile(object: Readonly<T>, context: ReconcileContext, key: string): Promise<void>;
}

/** Builds the usual controller: it reconciles each object of one resource when the object is added or updated. */
export function controllerFor<T extends KubeObject>(objects: Informer<T>, definition: ObjectController<T>): Controller {
  const { concerns = () => true, forget, subscribe, reconcile, ...options } = definition;
  // The compiler does not see that a Readonly<T> is a KubeObject when T extends it.
  const objectKey = (object: Readonly<T>) => keyOf(object as KubeObject);
  return {
    ...options,
    objects,
    keys: () => objects.list().filter(concerns).map(objectKey),
    subscribe(enqueue) {
      onLatestState(
        objects,
        (object) => concerns(object) && enqueue(objectKey(object)),
        (object) => forget?.(objectKey(object)),
      );
      subscribe?.(enqueue);
    },
    async sync(key, context) {
      const object = objects.get(key);
      if (object !== undefined) await reconcile(object, context, key);
    },
  };
}
