/** DaemonSets. @see kubernetes pkg/apis/apps/v1/defaults.go, validation and pkg/registry/apps/daemonset/strategy.go */
import { type FieldError, invalid, notSupported, required } from "../field_errors.ts";
import type { DaemonSet } from "../gen/types.ts";
import { asRecord, equalJson, getPath, numberOrZero } from "../json_value.ts";
import { validateLabelSelector } from "../labels.ts";
import type { KubeObject } from "../meta.ts";
import { daemonSets } from "../resources.ts";
import { unset, validateCountOrPercentage, validateNonNegative } from "../rules/common.ts";
import { ensureSpec } from "../rules/generic.ts";
import { validateImmutable } from "../rules/meta.ts";
import { setPodTemplateDefaults } from "../rules/pod_defaults.ts";
import {
  isEmptySelector,
  isUsableSelector,
  isZero,
  type SelectorAndTemplate,
  validateCollisionCount,
  validateSelectorMatch,
  validateTemplate,
} from "../rules/workloads.ts";
import { age, nameOf, selectorText, templateCells, templateColumns } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { selector, template } from "./examples.ts";
import { templateWarnings } from "../warnings/pod.ts";
import { isNewGeneration } from "../warnings/common.ts";
import { defineKind } from "./kind.ts";

export const daemonSet = defineKind<DaemonSet>(daemonSets, {
  example: { spec: { selector, template } },
  warnings: (next, old) => [
    ...(isNewGeneration(next, old) ? templateWarnings(next.spec?.template, "spec.template") : []),
  ],
  rules: {
    anyGenerateName: "updatesIgnoreGenerateName",
    generationOf: ["spec"],
    setDefaults(object) {
      const spec = ensureSpec(object);
      const strategy = spec.updateStrategy ??= {};
      if (unset(strategy.type)) strategy.type = "RollingUpdate";
      if (strategy.type === "RollingUpdate") {
        strategy.rollingUpdate ??= {};
        strategy.rollingUpdate.maxUnavailable ??= 1;
      }
      if (strategy.rollingUpdate !== undefined) {
        strategy.rollingUpdate.maxUnavailable ??= 0;
        strategy.rollingUpdate.maxSurge ??= 0;
      }
      spec.revisionHistoryLimit ??= 10;
      setPodTemplateDefaults(spec.template);
      setTemplateGeneration(object, templateGeneration(object));
    },
    check(object, _old, { features }) {
      const spec = object.spec;
      const { selector, template }: SelectorAndTemplate = spec ?? {};
      const isEmpty = selector !== undefined && isEmptySelector(selector);
      return [
        // A missing selector is reported only as a mismatch with the template's labels.
        ...selector === undefined ? [] : validateLabelSelector(selector, "spec.selector"),
        ...isUsableSelector(selector) ? validateSelectorMatch({ selector, template }, "spec.template") : [],
        ...isEmpty ? [invalid("spec.selector", selector, "empty selector is invalid for daemonset")] : [],
        ...validateTemplate(template, "spec.template", "DaemonSet", features),
        ...validateNonNegative(spec?.minReadySeconds, "spec.minReadySeconds"),
        ...validateNonNegative(spec?.revisionHistoryLimit, "spec.revisionHistoryLimit"),
        ...validateDaemonStrategy(object),
      ];
    },
    prepareForCreate: (object) => setTemplateGeneration(object, Math.max(1, templateGeneration(object))),
    prepareForUpdate(next, old) {
      const same = equalJson(next.spec?.template, old.spec?.template);
      setTemplateGeneration(next, templateGeneration(old) + (same ? 0 : 1));
    },
    checkStatus: ({ status }, old) => [
      ...statusCounts.flatMap((name) => validateNonNegative(status?.[name], `status.${name}`)),
      ...validateCollisionCount(status?.collisionCount, old.status?.collisionCount),
    ],
    checkUpdate: (next, old) => validateImmutable(next.spec?.selector, old.spec?.selector, "spec.selector"),
  },
  printer: {
    columns: columns(
      "Name",
      "Desired#",
      "Current#",
      "Ready#",
      "Up-to-date#",
      "Available#",
      "Node Selector",
      "Age",
      ...templateColumns,
    ),
    cells: (it, now) => {
      const status = asRecord(it["status"]);
      return [
        nameOf(it),
        numberOrZero(status["desiredNumberScheduled"]),
        numberOrZero(status["currentNumberScheduled"]),
        numberOrZero(status["numberReady"]),
        numberOrZero(status["updatedNumberScheduled"]),
        numberOrZero(status["numberAvailable"]),
        selectorText(getPath(it, "spec", "template", "spec", "nodeSelector")),
        age(it, now),
        ...templateCells(it),
      ];
    },
  },
});

const statusCounts = [
  "currentNumberScheduled",
  "numberMisscheduled",
  "desiredNumberScheduled",
  "numberReady",
  "observedGeneration",
  "updatedNumberScheduled",
  "numberAvailable",
  "numberUnavailable",
] as const;

/** Holds a DaemonSet's template generation, which was a field in older API versions. */
const generationAnnotation = "deprecated.daemonset.template.generation";

function validateDaemonStrategy(set: DaemonSet): FieldError[] {
  const path = "spec.updateStrategy";
  const strategy = set.spec?.updateStrategy ?? {};
  if (strategy.type === "OnDelete") return [];
  if (strategy.type !== "RollingUpdate") {
    return [notSupported(path, strategy, ["RollingUpdate", "OnDelete"])];
  }
  const { maxUnavailable = 0, maxSurge = 0 } = strategy.rollingUpdate ?? {};
  const errors = [
    ...validateCountOrPercentage(maxUnavailable, `${path}.rollingUpdate.maxUnavailable`),
    ...validateCountOrPercentage(maxSurge, `${path}.rollingUpdate.maxSurge`),
  ];
  if (isZero(maxUnavailable) && isZero(maxSurge)) {
    errors.push(required(`${path}.rollingUpdate.maxUnavailable`, "cannot be 0 when maxSurge is 0"));
  }
  if (!isZero(maxUnavailable) && !isZero(maxSurge)) {
    errors.push(
      invalid(`${path}.rollingUpdate.maxSurge`, maxSurge, "may not be set when maxUnavailable is non-zero"),
    );
  }
  return errors;
}

function templateGeneration({ metadata }: KubeObject): number {
  const value = Number.parseInt(metadata?.annotations?.[generationAnnotation] ?? "", 10);
  return Number.isSafeInteger(value) ? value : 0;
}

function setTemplateGeneration(object: KubeObject, generation: number): void {
  const annotations = { ...object.metadata?.annotations, [generationAnnotation]: String(generation) };
  object.metadata = { ...object.metadata, annotations };
}
