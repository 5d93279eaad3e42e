/** Defines the kinds for gang scheduling (KEP-4671). */
import { duplicate, type FieldError, invalid, required, tooMany } from "../field_errors.ts";
import type {
  V1alpha2PodGroup,
  V1alpha2PodGroupSpec,
  V1alpha2Workload,
  V1beta1PodGroup,
  V1beta1PodGroupSpec,
  V1beta1Workload,
} from "../gen/types.ts";
import { asRecord, equalJson, getPath, items, text } from "../json_value.ts";
import {
  apiVersionOf,
  podGroups,
  podGroupsV1beta1,
  type ResourceInfo,
  workloads,
  workloadsV1beta1,
} from "../resources.ts";
import { validateImmutable } from "../rules/meta.ts";
import { missingFieldErrors } from "../rules/schema_rules.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

const templatesMax = 8;
const schedulingPolicy = { gang: { minCount: 2 } };

type WithPolicy = Pick<V1alpha2PodGroupSpec, "schedulingPolicy">;

function checkPolicy(spec: WithPolicy | undefined, path: string): FieldError[] {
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

/** Drops the fields of v1beta1 whose feature gates are always off here. */
function dropGatedV1beta1(spec: Partial<V1beta1PodGroupSpec> = {}): void {
  delete spec.parentCompositePodGroupName;
  delete spec.preemptionPolicy;
  delete spec.resourceClaims;
  delete spec.schedulingConstraints;
}

/** Returns the errors of an update of v1beta1, which may change nothing in a spec but the gangs' `minCount`. */
function checkOnlyCountsChange(next: { spec?: object }, old: { spec?: object }): FieldError[] {
  const withoutCounts = (spec = {}) => JSON.parse(JSON.stringify(spec, (key, value) => key === "minCount" ? 0 : value));
  return equalJson(withoutCounts(next.spec), withoutCounts(old.spec))
    ? []
    : validateImmutable(next.spec, old.spec, "spec");
}

/** @param scheduledType the condition that says that the group was scheduled @param workloadPath below `spec` */
function groupPrinter(scheduledType: string, ...workloadPath: string[]): Printer {
  return {
    columns: columns("Name", "Policy", "Workload", "Status", "Age"),
    cells(it, now) {
      const scheduled = items(getPath(it, "status", "conditions")).find((each) =>
        getPath(each, "type") === scheduledType
      );
      return [
        nameOf(it),
        getPath(it, "spec", "schedulingPolicy", "gang") === undefined ? "Basic" : "Gang",
        text(getPath(it, "spec", ...workloadPath, "workloadName")) || "<none>",
        scheduled === undefined ? "Pending" : getPath(scheduled, "status") === "True" ? "Scheduled" : "Unschedulable",
        age(it, now),
      ];
    },
  };
}

export const podGroup = defineKind<V1alpha2PodGroup>(podGroups, {
  example: { spec: { schedulingPolicy } },
  rules: {
    fixed: ["spec"],
    setDefaults: ({ spec }) => dropGated(spec),
    check: (object) => [...missingFieldErrors(podGroups, object), ...checkPolicy(object.spec, "spec")],
  },
  printer: groupPrinter("PodGroupScheduled", "podGroupTemplateRef", "workload"),
});

export const podGroupV1beta1 = defineKind<V1beta1PodGroup>(podGroupsV1beta1, {
  example: podGroup.example,
  rules: {
    setDefaults({ spec }) {
      dropGatedV1beta1(spec);
      spec.disruptionMode ??= { single: {} };
    },
    check: (object) => [...missingFieldErrors(podGroupsV1beta1, object), ...checkPolicy(object.spec, "spec")],
    checkUpdate: checkOnlyCountsChange,
  },
  printer: groupPrinter("PodGroupInitiallyScheduled", "workloadRef"),
  convertEarlier(object) {
    if (object.apiVersion !== apiVersionOf(podGroups)) return;
    const spec = asRecord(getPath(object, "spec"));
    const { workloadName, podGroupTemplateName } = asRecord(getPath(spec, "podGroupTemplateRef", "workload"));
    delete spec["podGroupTemplateRef"];
    if (workloadName !== undefined) spec["workloadRef"] = { workloadName, templateName: podGroupTemplateName };
    spec["disruptionMode"] = { single: {} };
    for (const condition of items(getPath(object, "status", "conditions")).map(asRecord)) {
      if (condition["type"] === "PodGroupScheduled") condition["type"] = "PodGroupInitiallyScheduled";
    }
  },
});

function checkTemplates(all: readonly (WithPolicy & { name: string })[] = []): FieldError[] {
  const path = "spec.podGroupTemplates";
  if (all.length === 0) return [required(path)];
  if (all.length > templatesMax) return [tooMany(path, all.length, templatesMax)];
  return all.flatMap((each, i) =>
    all.findIndex(({ name }) => name === each.name) < i
      ? duplicate(`${path}[${i}]`, each.name)
      : checkPolicy(each, `${path}[${i}]`)
  );
}

function checkWorkload(info: ResourceInfo, object: V1alpha2Workload | V1beta1Workload): FieldError[] {
  const missing = missingFieldErrors(info, object);
  return missing.length > 0 ? missing : checkTemplates(object.spec?.podGroupTemplates);
}

export const workload = defineKind<V1alpha2Workload>(workloads, {
  example: { spec: { podGroupTemplates: [{ name: "workers", schedulingPolicy }] } },
  rules: {
    fixed: ["spec"],
    setDefaults: ({ spec }) => spec?.podGroupTemplates?.forEach((each) => dropGated(each)),
    check: (object) => checkWorkload(workloads, object),
  },
  printer: { columns: columns("Name", "Age"), cells: (it, now) => [nameOf(it), age(it, now)] },
});

export const workloadV1beta1 = defineKind<V1beta1Workload>(workloadsV1beta1, {
  example: workload.example,
  rules: {
    setDefaults({ spec }) {
      delete spec.compositePodGroupTemplates;
      spec.podGroupTemplates?.forEach((each) => dropGatedV1beta1(each));
    },
    check: (object) => checkWorkload(workloadsV1beta1, object),
    checkUpdate: checkOnlyCountsChange,
  },
  printer: workload.printer,
});
