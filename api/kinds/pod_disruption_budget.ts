import { type FieldError, invalid } from "../field_errors.ts";
import type { PodDisruptionBudget } from "../gen/types.ts";
import { dig, numberOrZero, record } from "../json_value.ts";
import { validateLabelSelector } from "../labels.ts";
import { podDisruptionBudgets } from "../resources.ts";
import { countOrPercentage, nonNegative, optionalOneOf } from "../rules/common.ts";
import { validateConditions } from "../rules/conditions.ts";
import { pathSegmentName } from "../rules/schema_rules.ts";
import { age, nameOf, orElse } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { selector } from "./examples.ts";
import { defineKind } from "./kind.ts";

export const podDisruptionBudget = defineKind<PodDisruptionBudget>(podDisruptionBudgets, {
  updatesUnconditionally: false,
  example: { spec: { minAvailable: 1, selector } },
  rules: {
    name: pathSegmentName,
    anyFinalizer: true,
    generationOf: ["spec"],
    checkStatus: ({ status }) => [
      ...validateConditions(status?.conditions, "status.conditions"),
      ...(["disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods"] as const)
        .flatMap((name) => nonNegative(status?.[name], `status.${name}`)),
    ],
    check(object) {
      const spec = object.spec ?? {};
      const { minAvailable, maxUnavailable } = spec;
      const errors: FieldError[] = [];
      if (minAvailable !== undefined && maxUnavailable !== undefined) {
        errors.push(invalid("spec", spec, "minAvailable and maxUnavailable cannot be both set"));
      }
      errors.push(...countOrPercentage(minAvailable, "spec.minAvailable"));
      errors.push(...countOrPercentage(maxUnavailable, "spec.maxUnavailable"));
      if (spec.selector !== undefined) errors.push(...validateLabelSelector(spec.selector, "spec.selector"));
      const policies = ["AlwaysAllow", "IfHealthyBudget"];
      errors.push(...optionalOneOf(spec.unhealthyPodEvictionPolicy, "spec.unhealthyPodEvictionPolicy", policies));
      return errors;
    },
  },
  printer: {
    columns: columns("Name", "Min Available", "Max Unavailable", "Allowed Disruptions#", "Age"),
    cells: (it, now) => {
      const spec = record(it["spec"]);
      return [
        nameOf(it),
        orElse(spec["minAvailable"], "N/A"),
        orElse(spec["maxUnavailable"], "N/A"),
        numberOrZero(dig(it, "status", "disruptionsAllowed")),
        age(it, now),
      ];
    },
  },
});
