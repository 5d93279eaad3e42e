/** Defines the kinds for gang scheduling (KEP-4671). */
import { duplicate, type FieldError, invalid, required, tooMany } from "../field_errors.ts";
import type { V1alpha2PodGroup, V1alpha2PodGroupSpec, V1alpha2Workload } from "../gen/types.ts";
import { getPath, items, text } from "../json_value.ts";
import { podGroups, workloads } from "../resources.ts";
import { missingFieldErrors } from "../rules/schema_rules.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

const templatesMax = 8;
const schedulingPolicy = { gang: { minCount: 2 } };

function checkPolicy(spec: V1alpha2PodGroupSpec | undefined, path: string): FieldError[] {
  const { basic, gang } = spec?.schedulingPolicy ?? {};
  const field = `${path}.schedulingPolicy`;
  if (gang === undefined) {
    return basic === undefined ? [invalid(field, "", "must specify one of: `basic`, `gang`")] : [];
  }
  if (basic !== undefined) return [invalid(field, "{basic, gang}", "must specify exactly one of: `basic`, `gang`")];
  if (!gang.minCount) return [required(`${field}.gang.minCount`)];
  return gang.minCount > 0
    ? []
    : [invalid(`${field}.gang.minCount`, gang.minCount, "must be greater than or equal to 1")];
}

/** Drops the fields whose feature gates are always off here, as upstream does. */
function dropGated(spec: Partial<V1alpha2PodGroupSpec> = {}): void {
  for (
    const field of [
      "disruptionMode",
      "priority",
      "priorityClassName",
      "resourceClaims",
      "schedulingConstraints",
    ] as const
  ) {
    delete spec[field];
  }
}

export const podGroup = defineKind<V1alpha2PodGroup>(podGroups, {
  example: { spec: { schedulingPolicy } },
  rules: {
    fixed: ["spec"],
    setDefaults: ({ spec }) => dropGated(spec),
    check: (object) => [...missingFieldErrors(podGroups, object), ...checkPolicy(object.spec, "spec")],
  },
  printer: {
    columns: columns("Name", "Policy", "Workload", "Status", "Age"),
    cells(it, now) {
      const scheduled = items(getPath(it, "status", "conditions")).find((each) =>
        getPath(each, "type") === "PodGroupScheduled"
      );
      return [
        nameOf(it),
        getPath(it, "spec", "schedulingPolicy", "gang") === undefined ? "Basic" : "Gang",
        text(getPath(it, "spec", "podGroupTemplateRef", "workload", "workloadName")) || "<none>",
        scheduled === undefined ? "Pending" : getPath(scheduled, "status") === "True" ? "Scheduled" : "Unschedulable",
        age(it, now),
      ];
    },
  },
});

export const workload = defineKind<V1alpha2Workload>(workloads, {
  example: { spec: { podGroupTemplates: [{ name: "workers", schedulingPolicy }] } },
  rules: {
    fixed: ["spec"],
    setDefaults: ({ spec }) => spec?.podGroupTemplates?.forEach((each) => dropGated(each)),
    check(object) {
      const missing = missingFieldErrors(workloads, object);
      if (missing.length > 0) return missing;
      const [path, all] = ["spec.podGroupTemplates", object.spec?.podGroupTemplates ?? []];
      if (all.length > templatesMax) return [tooMany(path, all.length, templatesMax)];
      return all.flatMap((each, i) =>
        all.findIndex(({ name }) => name === each.name) < i
          ? duplicate(`${path}[${i}]`, each.name)
          : checkPolicy(each, `${path}[${i}]`)
      );
    },
  },
  printer: { columns: columns("Name", "Age"), cells: (it, now) => [nameOf(it), age(it, now)] },
});
