import { getPath } from "../../api/json_value.ts";
import { compareQuantities } from "../../api/quantity.ts";
import { persistentVolumeClaims, storageClasses } from "../../api/resources.ts";
import { requestedStorage } from "../../api/rules/claims.ts";
import { forbidden } from "../../api/status.ts";
import { storageClassNameOf } from "../../api/volume_binding.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";

/** Rejects the expansion of a PVC unless its StorageClass sets `allowVolumeExpansion`. */
export const claimResize: AdmissionPluginDefinition = {
  name: "PersistentVolumeClaimResize",
  takesPart: "by default",
  make: (objects) => ({
    validate({ info, subresource, name, object, old }) {
      if (info !== persistentVolumeClaims || subresource !== "" || object === null || old === null) return;
      if (compareQuantities(requestedStorage(object), requestedStorage(old)) <= 0) return;
      const storageClass = objects.strategy(storageClasses).cache.get("", storageClassNameOf(old) ?? "")?.parsed;
      if (getPath(storageClass, "allowVolumeExpansion") === true) return;
      throw forbidden(
        info,
        name,
        "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize",
      );
    },
  }),
};
