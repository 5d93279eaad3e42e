import type { Ingress, PersistentVolumeClaim } from "../../api/gen/types.ts";
import { compareStrings } from "../../api/go_text.ts";
import type { KubeObject } from "../../api/meta.ts";
import {
  ingressClasses,
  ingresses,
  persistentVolumeClaims,
  type ResourceInfo,
  storageClasses,
} from "../../api/resources.ts";
import { defaultIngressClassAnnotation, ingressClassAnnotation } from "../../api/rules/ingress.ts";
import { defaultClassAnnotations } from "../../api/volume_binding.ts";
import type { ObjectDeps } from "../registry/context.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";
import { parseCached } from "../watchcache/cached.ts";

/** Assigns the newest default StorageClass to a PVC that has none. An explicit `""` is kept. */
export const defaultStorageClass: AdmissionPluginDefinition = {
  name: "DefaultStorageClass",
  takesPart: "by default",
  make: (objects) => ({
    mutate({ operation, info, object }) {
      if (operation === "CREATE" && info === persistentVolumeClaims && object !== null) setClass(objects, object);
    },
  }),
};

/** Assigns the default IngressClass to an Ingress with neither the class field nor the legacy annotation. */
export const defaultIngressClass: AdmissionPluginDefinition = {
  name: "DefaultIngressClass",
  takesPart: "by default",
  make: (objects) => ({
    mutate({ operation, info, object }) {
      if (operation !== "CREATE" || info !== ingresses || object === null) return;
      const { metadata, spec } = object as Ingress;
      if (spec === undefined || metadata?.annotations?.[ingressClassAnnotation] !== undefined) return;
      const name = spec.ingressClassName ??
        newestDefaultClass(objects, ingressClasses, [defaultIngressClassAnnotation]);
      if (name !== undefined) spec.ingressClassName = name;
    },
  }),
};

function setClass(objects: ObjectDeps, object: KubeObject): void {
  const { metadata, spec } = object as PersistentVolumeClaim;
  if (spec === undefined || spec.storageClassName !== undefined) return;
  if (metadata?.annotations?.["volume.beta.kubernetes.io/storage-class"] !== undefined) return;
  const name = newestDefaultClass(objects, storageClasses, defaultClassAnnotations);
  if (name !== undefined) spec.storageClassName = name;
}

function newestDefaultClass(objects: ObjectDeps, classes: ResourceInfo, marks: readonly string[]): string | undefined {
  const defaults = objects.strategy(classes).cache.list("").map((cached) => parseCached(cached))
    .filter((it) => marks.some((mark) => it.metadata?.annotations?.[mark] === "true"))
    .sort((a, b) =>
      compareStrings(b.metadata?.creationTimestamp ?? "", a.metadata?.creationTimestamp ?? "") ||
      compareStrings(a.metadata?.name ?? "", b.metadata?.name ?? "")
    );
  return defaults[0]?.metadata?.name;
}
