import { type FieldError, invalid } from "../field_errors.ts";
import type { PodDisruptionBudget } from "../gen/types.ts";
import { asRecord, getPath, numberOrZero } from "../json_value.ts";
import { validateLabelSelector } from "../labels.ts";
import { podDisruptionBudgets } from "../resources.ts";
import { validateCountOrPercentage, validateNonNegative, validateOptionalOneOf } from "../rules/common.ts";
import { validateConditions } from "../rules/conditions.ts";
import { pathSegmentNameProblems } from "../rules/schema_rules.ts";
import { age, nameOf, textOrPlaceholder } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { selector } from "./examples.ts";
import { defineKind } from "./kind.ts";

export const podDisruptionBudget = defineKind<PodDisruptionBudget>(podDisruptionBudgets, {
  updatesUnconditionally: false,
  example: { spec: { minAvailable: 1, selector } },
  rules: {
    name: pathSegmentNameProblems,
    anyFinalizer: true,
    generationOf: ["spec"],
    checkStatus: ({ status }) => [
      ...validateConditions(status?.conditions, "status.conditions"),
      ...(["disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods"] as const)
        .flatMap((name) => validateNonNegative(status?.[name], `status.${name}`)),
    ],
    check(object) {
      const spec = object.spec ?? {};
      const { minAvailable, maxUnavailable } = spec;
      const errors: FieldError[] = [];
      if (minAvailable !== undefined && maxUnavailable !== undefined) {
        errors.push(invalid("spec", spec, "minAvailable and maxUnavailable cannot be both set"));
      }
      errors.push(...validateCountOrPercentage(minAvailable, "spec.minAvailable"));
      errors.push(...validateCountOrPercentage(maxUnavailable, "spec.maxUnavailable"));
      if (spec.selector !== undefined) errors.push(...validateLabelSelector(spec.selector, "spec.selector"));
      const policies = ["AlwaysAllow", "IfHealthyBudget"];
      errors.push(
        ...validateOptionalOneOf(spec.unhealthyPodEvictionPolicy, "spec.unhealthyPodEvictionPolicy", policies),
      );
      return errors;
    },
  },
  printer: {
    columns: columns("Name", "Min Available", "Max Unavailable", "Allowed Disruptions#", "Age"),
    cells: (it, now) => {
      const spec = asRecord(it["spec"]);
      return [
        nameOf(it),
        textOrPlaceholder(spec["minAvailable"], "N/A"),
        textOrPlaceholder(spec["maxUnavailable"], "N/A"),
        numberOrZero(getPath(it, "status", "disruptionsAllowed")),
        age(it, now),
      ];
    },
  },
});
