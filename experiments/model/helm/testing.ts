import type { KubeObject } from "../../../api/meta.ts";
import type { Release } from "./releases.ts";

/** Returns the first installation of a chart as `shop` in the namespace `prod`. */
export function releaseWith(objects: readonly KubeObject[], fields: Partial<Release> = {}): Release {
  return {
    name: "shop",
    namespace: "prod",
    isRendered: true,
    isUpgrade: false,
    isInstalled: false,
    objects: new Set(objects),
    claimsOutsideChart: new Map(),
    skippedIfPresent: new Set(),
    deleted: new Set(),
    ...fields,
  };
}

export function withMetadata(object: KubeObject, metadata: KubeObject["metadata"]): KubeObject {
  return { ...object, metadata: { ...object.metadata, ...metadata } };
}

/** Makes an object a hook that runs before an installation. */
export function asHook(object: KubeObject, deletePolicy?: string): KubeObject {
  const policy = deletePolicy === undefined ? {} : { "helm.sh/hook-delete-policy": deletePolicy };
  return withMetadata(object, { annotations: { "helm.sh/hook": "pre-install", ...policy } });
}
