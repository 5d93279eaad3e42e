import { type FieldError, forbidden, invalid, notSupported } from "../field_errors.ts";
import type { Deployment, DeploymentSpec, DeploymentStrategy } from "../gen/types.ts";
import { asRecord, equalJson, getPath, numberOrZero } from "../json_value.ts";
import { deployments } from "../resources.ts";
import {
  unset,
  validateCountOrPercentage,
  validateNonNegative,
  validateNonNegativeOrPercent,
} from "../rules/common.ts";
import {
  bumpGeneration,
  ensureSpec,
  fieldsOf,
  initGeneration,
  metadataRules,
  restoreOldField,
} from "../rules/generic.ts";
import { nameRules, validateImmutable, validateMeta, validateMetaUpdate, withoutGenerateName } from "../rules/meta.ts";
import { setPodTemplateDefaults } from "../rules/pod_defaults.ts";
import {
  isZero,
  validateCollisionCount,
  validateReplicaCounts,
  validateSelectorAndTemplate,
} from "../rules/workloads.ts";
import { age, nameOf, selectorText, templateContainers } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { selector, template } from "./examples.ts";
import { workloadWarnings } from "../warnings/pod.ts";
import { defineKind } from "./kind.ts";
import type { Features } from "../versions/mod.ts";

const metaRule = { namespaced: true, name: nameRules.subdomain } as const;
const base = metadataRules(metaRule);

export const deployment = defineKind<Deployment>(deployments, {
  example: { spec: { selector, template } },
  warnings: workloadWarnings,
  rules: {
    ...base,
    hasGeneration: true,
    setDefaults(object) {
      const spec = ensureSpec(object);
      spec.replicas ??= 1;
      defaultStrategy(spec);
      spec.revisionHistoryLimit ??= 10;
      spec.progressDeadlineSeconds ??= 600;
      setPodTemplateDefaults(spec.template);
    },
    prepareForCreate(object) {
      fieldsOf(object).status = {};
      initGeneration(object);
    },
    prepareForUpdate(next, old) {
      restoreOldField(next, old, "status");
      bumpGeneration(next, old, "spec");
      // Annotations are copied to ReplicaSets, so changing them also increments the generation.
      const changed = !equalJson(next.metadata?.annotations, old.metadata?.annotations);
      if (changed) next.metadata = { ...next.metadata, generation: (old.metadata?.generation ?? 0) + 1 };
    },
    prepareForStatusUpdate(next, old, context) {
      base.prepareForStatusUpdate(next, old, context);
      const labels = old.metadata?.labels;
      const { labels: _, ...meta } = next.metadata ?? {};
      next.metadata = labels === undefined ? meta : { ...meta, labels: { ...labels } };
    },
    validate: (object, { features }) => [
      ...validateMeta(object.metadata, metaRule),
      ...validateDeploymentSpec(object.spec, "spec", features),
    ],
    validateUpdate: (next, old, { features }) => [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...validateMeta(withoutGenerateName(next.metadata), metaRule),
      ...validateDeploymentSpec(next.spec, "spec", features),
      ...validateImmutable(next.spec?.selector, old.spec?.selector, "spec.selector"),
    ],
    validateStatusUpdate: (next, old) => [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...validateReplicaCounts(next.status ?? {}, ["updatedReplicas", "readyReplicas", "availableReplicas"]),
      ...validateCollisionCount(next.status?.collisionCount, old.status?.collisionCount),
    ],
  },
  printer: {
    columns: columns("Name", "Ready", "Up-to-date", "Available", "Age", "Containers*", "Images*", "Selector*"),
    cells: (it, now) => {
      const status = asRecord(it["status"]);
      const { names, images } = templateContainers(it);
      return [
        nameOf(it),
        `${numberOrZero(status["readyReplicas"])}/${numberOrZero(getPath(it, "spec", "replicas"))}`,
        numberOrZero(status["updatedReplicas"]),
        numberOrZero(status["availableReplicas"]),
        age(it, now),
        names,
        images,
        selectorText(getPath(it, "spec", "selector")),
      ];
    },
  },
});

function defaultStrategy(spec: Partial<DeploymentSpec>): void {
  const strategy: DeploymentStrategy = spec.strategy ??= {};
  if (unset(strategy.type)) strategy.type = "RollingUpdate";
  if (strategy.type !== "RollingUpdate") return;
  strategy.rollingUpdate ??= {};
  strategy.rollingUpdate.maxUnavailable ??= "25%";
  strategy.rollingUpdate.maxSurge ??= "25%";
}

function validateDeploymentSpec(given: DeploymentSpec | undefined, path: string, features: Features): FieldError[] {
  // A missing selector or template is reported as such below.
  const spec: Partial<DeploymentSpec> = given ?? {};
  const errors = validateNonNegative(spec.replicas, `${path}.replicas`);
  errors.push(...validateSelectorAndTemplate(spec, path, features));
  errors.push(...validateStrategy(spec.strategy ?? {}, `${path}.strategy`));
  errors.push(...validateNonNegative(spec.minReadySeconds, `${path}.minReadySeconds`));
  errors.push(...validateNonNegative(spec.revisionHistoryLimit, `${path}.revisionHistoryLimit`));
  const deadline = spec.progressDeadlineSeconds;
  if (deadline !== undefined) {
    errors.push(...validateNonNegative(deadline, `${path}.progressDeadlineSeconds`));
    if (deadline <= (spec.minReadySeconds ?? 0)) {
      errors.push(invalid(`${path}.progressDeadlineSeconds`, deadline, "must be greater than minReadySeconds"));
    }
  }
  return errors;
}

function validateStrategy(strategy: DeploymentStrategy, path: string): FieldError[] {
  switch (strategy.type) {
    case "Recreate":
      if (strategy.rollingUpdate === undefined) return [];
      return [forbidden(`${path}.rollingUpdate`, "may not be specified when strategy `type` is 'Recreate'")];
    case "RollingUpdate": {
      const { maxUnavailable = 0, maxSurge = 0 } = strategy.rollingUpdate ?? {};
      const at = `${path}.rollingUpdate`;
      const errors = [
        ...validateCountOrPercentage(maxUnavailable, `${at}.maxUnavailable`),
        ...validateNonNegativeOrPercent(maxSurge, `${at}.maxSurge`),
      ];
      if (isZero(maxUnavailable) && isZero(maxSurge)) {
        errors.push(invalid(`${at}.maxUnavailable`, maxUnavailable, "may not be 0 when `maxSurge` is 0"));
      }
      return errors;
    }
    default:
      return [notSupported(path, strategy, ["Recreate", "RollingUpdate"])];
  }
}
