import type { KubeObject, ObjectMeta } from "../api/meta.ts";
import type { Informer, RestClient } from "../client/types.ts";
import type { Platform } from "../platform/mod.ts";

export type ViewDeps = Pick<Platform, "clock" | "timers" | "random" | "log" | "metrics"> & {
  readonly client: RestClient;
};

/** Calls `changed` for added and deleted objects, and for both versions of an update that changes `matters(object)`. */
export function onChange<T extends KubeObject>(
  informer: Informer<T>,
  changed: (object: Readonly<T>) => void,
  matters?: (object: Readonly<T>) => unknown,
): void {
  informer.subscribe({
    added: changed,
    deleted: changed,
    updated(old, object) {
      if (matters !== undefined && JSON.stringify(matters(old)) === JSON.stringify(matters(object))) return;
      changed(old);
      changed(object);
    },
  });
}

/** Drops the large metadata fields to save memory. */
export function slimMetadata(metadata: ObjectMeta = {}): ObjectMeta {
  const { managedFields: _fields, annotations: _annotations, ownerReferences: _owners, ...rest } = metadata;
  return rest;
}
