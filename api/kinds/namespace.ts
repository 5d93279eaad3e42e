import { type FieldError, invalid } from "../field_errors.ts";
import type { Namespace } from "../gen/types.ts";
import { getPath, text } from "../json_value.ts";
import { namespaces } from "../resources.ts";
import { validateEach, validateQualifiedName } from "../rules/common.ts";
import { metadataRules, restoreOldField } from "../rules/generic.ts";
import { nameRules, validateFinalizerDomain, validateMeta, validateMetaUpdate } from "../rules/meta.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

const metaRule = { namespaced: false, name: nameRules.label } as const;
const nameLabel = "kubernetes.io/metadata.name";
const base = metadataRules(metaRule);
const namespaceFinalizer = "kubernetes";

export const namespace = defineKind<Namespace>(namespaces, {
  rules: {
    ...base,
    setDefaults(object) {
      labelWithName(object);
      if (object.status !== undefined) object.status.phase ??= "Active";
    },
    prepareForCreate(namespace) {
      // Set the label again: a generated name is not yet known when defaults are applied.
      labelWithName(namespace);
      namespace.status = { phase: "Active" };
      const finalizers = namespace.spec?.finalizers ?? [];
      if (!finalizers.includes(namespaceFinalizer)) {
        namespace.spec = { ...namespace.spec, finalizers: [...finalizers, namespaceFinalizer] };
      }
    },
    prepareForUpdate(next, old) {
      // `spec.finalizers` can be changed only through the /finalize subresource.
      restoreOldField(next, old, "spec");
      restoreOldField(next, old, "status");
    },
    validate: (object) => [
      ...validateMeta(object.metadata, metaRule),
      ...(object.spec?.finalizers ?? []).flatMap((name) => validateFinalizer(name, "spec.finalizers")),
    ],
    validateUpdate: (next, old, context) => [
      ...base.validateUpdate(next, old, context),
      ...validateEach(next.spec?.finalizers, "spec.finalizers", validateFinalizer),
    ],
    validateStatusUpdate: (next, old) => [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...validatePhase(next),
    ],
  },
  printer: {
    columns: columns("Name", "Status", "Age"),
    cells: (it, now) => [nameOf(it), text(getPath(it, "status", "phase")), age(it, now)],
  },
  fields: (it) => ({ "status.phase": text(getPath(it, "status", "phase")) }),
});

function labelWithName(object: Namespace): void {
  const name = object.metadata?.name ?? "";
  if (name !== "") object.metadata = { ...object.metadata, labels: { ...object.metadata?.labels, [nameLabel]: name } };
}

function validateFinalizer(name: string, path: string): FieldError[] {
  return [...validateQualifiedName(name, path), ...validateFinalizerDomain(name, path)];
}

function validatePhase(namespace: Namespace): FieldError[] {
  const phase = namespace.status?.phase ?? "";
  const path = "status.Phase";
  if (namespace.metadata?.deletionTimestamp === undefined) {
    if (phase === "Active") return [];
    return [invalid(path, phase, "may only be 'Active' if `deletionTimestamp` is empty")];
  }
  if (phase === "Terminating") return [];
  return [invalid(path, phase, "may only be 'Terminating' if `deletionTimestamp` is not empty")];
}
