/** PriorityClasses. @see kubernetes pkg/apis/scheduling */
import { type FieldError, forbidden } from "../field_errors.ts";
import type { PriorityClass } from "../gen/types.ts";
import { numberOrZero, text } from "../json_value.ts";
import { priorityClasses } from "../resources.ts";
import { oneOf } from "../rules/common.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

export const priorityClass = defineKind<PriorityClass>(priorityClasses, {
  example: { value: 1000 },
  rules: {
    anyGenerateName: true,
    generationOf: ["value"],
    setDefaults(it) {
      it.preemptionPolicy ??= "PreemptLowerPriority";
    },
    check(object, old) {
      if (old !== undefined) return [];
      const { metadata, value = 0, preemptionPolicy } = object;
      const name = metadata?.name ?? "";
      const errors: FieldError[] = [];
      if (name.startsWith("system-")) {
        if (systemPriorities[name] !== value) {
          const text = "priority class names with 'system-' prefix are reserved for system use only";
          errors.push(forbidden("metadata.name", text));
        }
      } else if (value > highestUserPriority) {
        const text = `maximum allowed value of a user defined priority is ${highestUserPriority}`;
        errors.push(forbidden("value", text));
      }
      return [...errors, ...oneOf(preemptionPolicy, "preemptionPolicy", ["PreemptLowerPriority", "Never"])];
    },
    fixed: ["preemptionPolicy"],
    checkUpdate: (next, old) =>
      next.value === old.value ? [] : [forbidden("value", "may not be changed in an update.")],
  },
  printer: {
    columns: columns("Name", "Value#", "Global-Default?", "Age", "PreemptionPolicy"),
    cells: (it, now) => [
      nameOf(it),
      numberOrZero(it["value"]),
      it["globalDefault"] === true,
      age(it, now),
      text(it["preemptionPolicy"]),
    ],
  },
});

/** Higher priorities are reserved for the system. @see kubernetes pkg/apis/scheduling HighestUserDefinablePriority */
const highestUserPriority = 1_000_000_000;

export const systemPriorities: Readonly<Record<string, number>> = {
  "system-node-critical": 2_000_001_000,
  "system-cluster-critical": 2_000_000_000,
};
