/** Defines ReplicaSets and ReplicationControllers. */
import { type FieldError, required } from "../field_errors.ts";
import type { ReplicaSet, ReplicationController } from "../gen/types.ts";
import { dig, numberOrZero, record } from "../json_value.ts";
import { matchesSelector, selectorFromLabels } from "../labels.ts";
import type { KubeObject } from "../meta.ts";
import { replicaSets, replicationControllers } from "../resources.ts";
import { nonNegative } from "../rules/common.ts";
import { bumpGeneration, initGeneration, keepField, metadataRules, specOf } from "../rules/generic.ts";
import { immutable, nameRules, validateMeta, validateMetaUpdate, withoutGenerateName } from "../rules/meta.ts";
import { defaultPodTemplate } from "../rules/pod_defaults.ts";
import { mismatch, validateCounts, validateSelected, validateTemplate } from "../rules/workloads.ts";
import { age, nameOf, templateCells, templateColumns } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";
import { selector, template } from "./examples.ts";
import { workloadWarnings } from "../warnings/pod.ts";
import { defineKind } from "./kind.ts";

const metaRule = { namespaced: true, name: nameRules.subdomain } as const;

const printer: Printer = {
  columns: columns("Name", "Desired#", "Current#", "Ready#", "Age", ...templateColumns),
  cells: (it, now) => {
    const status = record(it["status"]);
    return [
      nameOf(it),
      numberOrZero(dig(it, "spec", "replicas")),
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
      const spec = specOf(object);
      spec.replicas ??= 1;
      defaultPodTemplate(spec.template);
    },
    prepareForCreate(object) {
      object.status = { replicas: 0 };
      initGeneration(object);
    },
    prepareForUpdate(next, old) {
      keepField(next, old, "status");
      bumpGeneration(next, old, "spec");
    },
    validate: (object) => [
      ...validateMeta(object.metadata, metaRule),
      ...validateReplicaSetSpec(object, "spec"),
    ],
    validateUpdate: (next, old) => [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...validateMeta(withoutGenerateName(next.metadata), metaRule),
      ...validateReplicaSetSpec(next, "spec"),
      ...immutable(next.spec?.selector, old.spec?.selector, "spec.selector"),
    ],
    validateStatusUpdate: (next, old) => [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...validateCounts(next.status ?? {}, ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"]),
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
      const spec = specOf(controller);
      const labels = spec.template?.metadata?.labels;
      if (labels !== undefined) {
        if (Object.keys(spec.selector ?? {}).length === 0) spec.selector = { ...labels };
        if (Object.keys(controller.metadata?.labels ?? {}).length === 0) {
          controller.metadata = { ...controller.metadata, labels: { ...labels } };
        }
      }
      spec.replicas ??= 1;
      defaultPodTemplate(spec.template);
    },
    check(object) {
      const { selector, template, replicas, minReadySeconds } = specOf(object);
      const errors = [
        ...nonNegative(minReadySeconds, "spec.minReadySeconds"),
        ...nonNegative(replicas, "spec.replicas"),
      ];
      if (Object.keys(selector ?? {}).length === 0) errors.push(required("spec.selector"));
      if (template === undefined) return [...errors, required("spec.template")];
      const labels = template.metadata?.labels;
      if (!matchesSelector(selectorFromLabels(selector), labels)) {
        errors.push(mismatch(labels, "spec.template"));
      }
      return [...errors, ...validateTemplate(template, "spec.template", "ReplicationController")];
    },
    checkStatus: ({ status = { replicas: 0 } }) =>
      validateCounts(status, ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"]),
  },
  printer,
  fields: replicasField,
  storedUnder: "controllers",
  // Pods are orphaned by default without a warning, as upstream.
  orphans: { warning: "" },
});

function replicasField(object: KubeObject): Record<string, string> {
  return { "status.replicas": String(dig(object, "status", "replicas") ?? 0) };
}

function validateReplicaSetSpec(set: ReplicaSet, path: string): FieldError[] {
  return [
    ...nonNegative(set.spec?.replicas, `${path}.replicas`),
    ...nonNegative(set.spec?.minReadySeconds, `${path}.minReadySeconds`),
    ...validateSelected(set.spec ?? {}, path),
  ];
}
