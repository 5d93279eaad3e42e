/** Kinds of storage to choose from. @see kubernetes pkg/apis/storage/v1/defaults.go and validation */
import { type FieldError, forbidden } from "../field_errors.ts";
import type { StorageClass } from "../gen/types.ts";
import { dig, equalJson, type Json, record, text } from "../json_value.ts";
import { storageClasses, volumeAttributesClasses } from "../resources.ts";
import { oneOf, unset } from "../rules/common.ts";
import { immutable } from "../rules/meta.ts";
import { age, nameOf, orElse } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { oldNodeLabels } from "../warnings/node_labels.ts";
import { defineKind } from "./kind.ts";

export const storageClass = defineKind<StorageClass>(storageClasses, {
  returnsDeleted: true,
  example: { provisioner: "example.com/disk" },
  warnings: ({ allowedTopologies }, old) =>
    (allowedTopologies ?? []).flatMap(({ matchLabelExpressions = [] }, i) =>
      matchLabelExpressions.flatMap(({ key }, j) =>
        old === null
          ? oldNodeLabels([key], (_, said) => `allowedTopologies[${i}].matchLabelExpressions[${j}].key: ${said}`)
          : []
      )
    ),
  rules: {
    setDefaults(it) {
      if (unset(it.reclaimPolicy)) it.reclaimPolicy = "Delete";
      if (unset(it.volumeBindingMode)) it.volumeBindingMode = "Immediate";
    },
    check: (object) => [
      ...oneOf(object.reclaimPolicy, "reclaimPolicy", ["Delete", "Retain"]),
      ...oneOf(object.volumeBindingMode, "volumeBindingMode", ["Immediate", "WaitForFirstConsumer"]),
    ],
    checkUpdate(next, old) {
      const errors: FieldError[] = [];
      for (const name of ["parameters", "provisioner", "reclaimPolicy"] as const) {
        const same = equalJson(next[name], old[name]);
        if (!same) errors.push(forbidden(name, `updates to ${name} are forbidden.`));
      }
      errors.push(...immutable(next.volumeBindingMode, old.volumeBindingMode, "volumeBindingMode"));
      return errors;
    },
  },
  printer: {
    columns: columns("Name", "Provisioner", "ReclaimPolicy", "VolumeBindingMode", "AllowVolumeExpansion", "Age"),
    cells: (it, now) => [
      `${nameOf(it)}${isDefaultClass(it) ? " (default)" : ""}`,
      text(it["provisioner"]),
      orElse(it["reclaimPolicy"], "Delete"),
      orElse(it["volumeBindingMode"], "Immediate"),
      it["allowVolumeExpansion"] === true,
      age(it, now),
    ],
  },
});

export const volumeAttributesClass = defineKind(volumeAttributesClasses, {
  returnsDeleted: true,
  example: { driverName: "d.example.com", parameters: { iops: "100" } },
  rules: { fixed: ["driverName", "parameters"] },
  printer: {
    columns: columns("Name", "DriverName", "Age"),
    cells: (it, now) => [nameOf(it), text(it["driverName"]), age(it, now)],
  },
});

function isDefaultClass(object: Json): boolean {
  const annotations = record(dig(object, "metadata", "annotations"));
  return annotations["storageclass.kubernetes.io/is-default-class"] === "true" ||
    annotations["storageclass.beta.kubernetes.io/is-default-class"] === "true";
}
