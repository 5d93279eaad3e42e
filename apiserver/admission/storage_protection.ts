import type { KubeObject } from "../../api/meta.ts";
import { persistentVolumeClaims, persistentVolumes, volumeAttributesClasses } from "../../api/resources.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";

const finalizers = new Map([
  [persistentVolumeClaims, "kubernetes.io/pvc-protection"],
  [persistentVolumes, "kubernetes.io/pv-protection"],
  [volumeAttributesClasses, "kubernetes.io/vac-protection"],
]);

/** Adds a finalizer that delays deletion. A controller removes it once the object is not in use. */
export const storageProtection: AdmissionPluginDefinition = {
  name: "StorageObjectInUseProtection",
  takesPart: "by default",
  make: () => ({
    mutate({ operation, info, object }) {
      const finalizer = operation === "CREATE" ? finalizers.get(info) : undefined;
      if (finalizer !== undefined && object !== null) addFinalizer(object, finalizer);
    },
  }),
};

function addFinalizer(object: KubeObject, finalizer: string): void {
  const before = object.metadata?.finalizers ?? [];
  if (!before.includes(finalizer)) object.metadata = { ...object.metadata, finalizers: [...before, finalizer] };
}
