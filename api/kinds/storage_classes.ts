/** Defines the storage and volume attribute classes. @see kubernetes pkg/apis/storage/v1/defaults.go and validation */
import type { StorageClass, VolumeAttributesClass } from "../gen/types.ts";
import { asRecord, getPath, type Json, text } from "../json_value.ts";
import { storageClasses, volumeAttributesClasses } from "../resources.ts";
import { validateAttributesClass, validateFieldsUnchanged, validateStorageClass } from "../rules/storage.ts";
import { age, nameOf, textOrPlaceholder } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { deprecatedNodeLabelWarnings } from "../warnings/node_labels.ts";
import { defineKind } from "./kind.ts";

export const storageClass = defineKind<StorageClass>(storageClasses, {
  returnsDeleted: true,
  example: { provisioner: "example.com/disk" },
  warnings: ({ allowedTopologies }, old) =>
    (allowedTopologies ?? []).flatMap(({ matchLabelExpressions = [] }, i) =>
      matchLabelExpressions.flatMap(({ key }, j) =>
        old === null
          ? deprecatedNodeLabelWarnings(
            [key],
            (_, said) => `allowedTopologies[${i}].matchLabelExpressions[${j}].key: ${said}`,
          )
          : []
      )
    ),
  rules: {
    setDefaults(it) {
      it.reclaimPolicy ??= "Delete";
      it.volumeBindingMode ??= "Immediate";
    },
    fixed: ["volumeBindingMode"],
    check: validateStorageClass,
    checkUpdate: (next, old) => validateFieldsUnchanged(next, old, "parameters", "provisioner", "reclaimPolicy"),
  },
  printer: {
    columns: columns("Name", "Provisioner", "ReclaimPolicy", "VolumeBindingMode", "AllowVolumeExpansion", "Age"),
    cells: (it, now) => [
      `${nameOf(it)}${isDefaultClass(it) ? " (default)" : ""}`,
      text(it["provisioner"]),
      textOrPlaceholder(it["reclaimPolicy"], "Delete"),
      textOrPlaceholder(it["volumeBindingMode"], "Immediate"),
      it["allowVolumeExpansion"] === true,
      age(it, now),
    ],
  },
});

export const volumeAttributesClass = defineKind<VolumeAttributesClass>(volumeAttributesClasses, {
  returnsDeleted: true,
  example: { driverName: "d.example.com", parameters: { iops: "100" } },
  rules: {
    check: validateAttributesClass,
    checkUpdate: (next, old) => validateFieldsUnchanged(next, old, "driverName", "parameters"),
  },
  printer: {
    columns: columns("Name", "DriverName", "Age"),
    cells: (it, now) => [nameOf(it), text(it["driverName"]), age(it, now)],
  },
});

function isDefaultClass(object: Json): boolean {
  const annotations = asRecord(getPath(object, "metadata", "annotations"));
  return annotations["storageclass.kubernetes.io/is-default-class"] === "true" ||
    annotations["storageclass.beta.kubernetes.io/is-default-class"] === "true";
}
