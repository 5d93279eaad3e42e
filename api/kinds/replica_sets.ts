/** Defines ReplicaSets and ReplicationControllers. */
import { type FieldError, required } from "../field_errors.ts";
import type { ReplicaSet, ReplicationController } from "../gen/types.ts";
import { asRecord, getPath, numberOrZero } from "../json_value.ts";
import { matchesSelector, selectorFromLabels } from "../labels.ts";
import type { KubeObject } from "../meta.ts";
import { replicaSets, replicationControllers } from "../resources.ts";
import { validateNonNegative } from "../rules/common.ts";
import { bumpGeneration, ensureSpec, initGeneration, metadataRules, restoreOldField } from "../rules/generic.ts";
import { metadataToRevalidate, nameRules, validateImmutable, validateMeta, validateMetaUpdate } from "../rules/meta.ts";
import { setPodTemplateDefaults } from "../rules/pod_defaults.ts";
import {
  selectorMismatchError,
  validateReplicaCounts,
  validateSelectorAndTemplate,
  validateTemplate,
} from "../rules/workloads.ts";
import { age, nameOf, templateCells, templateColumns } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";
import { selector, template } from "./examples.ts";
import { workloadWarnings } from "../warnings/pod.ts";
import { defineKind } from "./kind.ts";
import type { Features } from "../versions/mod.ts";

const metaRule = { namespaced: true, name: nameRules.subdomain } as const;

const printer: Printer = {
  columns: columns("Name", "Desired#", "Current#", "Ready#", "Age", ...templateColumns),
  cells: (it, now) => {
    const status = asRecord(it["status"]);
    return [
      nameOf(it),
      numberOrZero(getPath(it, "spec", "replicas")),
      numberOrZero(status["replicas"]),
      numberOrZero(status["readyReplicas"]),
      age(it, now),
      ...templateCells(it),
    ];
  },
};

export const replicaSet = defineKind<ReplicaSet>(replicaSets, {
  example: { spec: { selector, template } },
  warnings: workloadWarnings,
  rules: {
    ...metadataRules(metaRule),
    hasGeneration: true,
    setDefaults(object) {
      const spec = ensureSpec(object);
      spec.replicas ??= 1;
      setPodTemplateDefaults(spec.template);
    },
    prepareForCreate(object) {
      object.status = { replicas: 0 };
      initGeneration(object);
    },
    prepareForUpdate(next, old) {
      restoreOldField(next, old, "status");
      bumpGeneration(next, old, "spec");
    },
    validate: (object, { features }) => [
      ...validateMeta(object.metadata, metaRule),
      ...validateReplicaSetSpec(object, "spec", features),
    ],
    validateUpdate: (next, old, { features }) => [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...validateMeta(metadataToRevalidate(next.metadata, features), metaRule),
      ...validateReplicaSetSpec(next, "spec", features),
      ...validateImmutable(next.spec?.selector, old.spec?.selector, "spec.selector"),
    ],
    validateStatusUpdate: (next, old) => [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...validateReplicaCounts(next.status ?? {}, ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"]),
    ],
  },
  printer,
  fields: replicasField,
});

export const replicationController = defineKind<ReplicationController>(replicationControllers, {
  example: { spec: { selector: selector.matchLabels, template } },
  warnings: workloadWarnings,
  rules: {
    generationOf: ["spec"],
    setDefaults(controller) {
      const spec = ensureSpec(controller);
      const labels = spec.template?.metadata?.labels;
      if (labels !== undefined) {
        if (Object.keys(spec.selector ?? {}).length === 0) spec.selector = { ...labels };
        if (Object.keys(controller.metadata?.labels ?? {}).length === 0) {
          controller.metadata = { ...controller.metadata, labels: { ...labels } };
        }
      }
      spec.replicas ??= 1;
      setPodTemplateDefaults(spec.template);
    },
    check(object, _old, { features }) {
      const { selector, template, replicas, minReadySeconds } = ensureSpec(object);
      const errors = [
        ...validateNonNegative(minReadySeconds, "spec.minReadySeconds"),
        ...validateNonNegative(replicas, "spec.replicas"),
      ];
      if (Object.keys(selector ?? {}).length === 0) errors.push(required("spec.selector"));
      if (template === undefined) return [...errors, required("spec.template")];
      const labels = template.metadata?.labels;
      if (!matchesSelector(selectorFromLabels(selector), labels)) {
        errors.push(selectorMismatchError(labels, "spec.template"));
      }
      return [...errors, ...validateTemplate(template, "spec.template", "ReplicationController", features)];
    },
    checkStatus: ({ status = { replicas: 0 } }) =>
      validateReplicaCounts(status, ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"]),
  },
  printer,
  fields: replicasField,
  storedUnder: "controllers",
  // Pods are orphaned by default without a warning, as upstream.
  orphans: { warning: "" },
});

function replicasField(object: KubeObject): Record<string, string> {
  return { "status.replicas": String(getPath(object, "status", "replicas") ?? 0) };
}

function validateReplicaSetSpec(set: ReplicaSet, path: string, features: Features): FieldError[] {
  return [
    ...validateNonNegative(set.spec?.replicas, `${path}.replicas`),
    ...validateNonNegative(set.spec?.minReadySeconds, `${path}.minReadySeconds`),
    ...validateSelectorAndTemplate(set.spec ?? {}, path, features),
  ];
}
