/** The parts of Kubernetes objects that every package uses; all other types are in `api/gen/types.ts`. */
import type { ObjectMeta } from "./gen/types.ts";

/** Treat `resourceVersion` as opaque, except in the store, the watch cache and one comparison in `client`. */
export type { ObjectMeta, OwnerReference } from "./gen/types.ts";

export interface KubeObject {
  apiVersion?: string;
  kind?: string;
  metadata?: ObjectMeta;
}

export function hasFinalizer(object: Readonly<KubeObject>, finalizer: string): boolean {
  return object.metadata?.finalizers?.includes(finalizer) === true;
}

/** Whether deletion has been requested. The object remains until its grace period ends and its finalizers are gone. */
export function isBeingDeleted(object: Readonly<KubeObject>): boolean {
  return object.metadata?.deletionTimestamp !== undefined;
}
