/** Defines StorageVersionMigration, which requests a rewrite of every object of a resource (KEP-4192). */
import { type FieldError, invalid, required } from "../field_errors.ts";
import type { V1beta1StorageVersionMigration as Migration } from "../gen/types.ts";
import { getPath, items, text } from "../json_value.ts";
import { dns1035LabelProblems, dns1123SubdomainProblems } from "../names.ts";
import { storageVersionMigrations, storageVersionMigrationsV1 } from "../resources.ts";
import { nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind, type KindDefinition } from "./kind.ts";

function statesOf(migration: unknown): string[] {
  return items(getPath(migration, "status", "conditions")).flatMap((it) =>
    getPath(it, "status") === "True" ? text(getPath(it, "type")) : []
  );
}

function check({ spec }: Migration): FieldError[] {
  const { group = "", resource = "" } = spec?.resource ?? {};
  const named = (field: string, value: string, faults: string[]) =>
    value === "" || faults.length === 0 ? [] : [invalid(`spec.resource.${field}`, value, faults.join())];
  return [
    ...(resource === "" ? [required("spec.resource.resource", "resource is required to be set")] : []),
    ...named("resource", resource, dns1035LabelProblems(resource)),
    ...named("group", group, dns1123SubdomainProblems(group)),
  ];
}

function checkStatus(next: Migration, old: Migration): FieldError[] {
  const before = statesOf(old);
  const after = statesOf(next);
  const faults = Object.entries({ Succeeded: "Success", Failed: "Failed" })
    .filter(([type]) => before.includes(type) && !after.includes(type))
    .map(([, word]) => `${word} condition cannot be set to false once it is true`);
  if (after.includes("Succeeded") && after.includes("Failed")) {
    faults.push("Both success and failed conditions cannot be true at the same time");
  }
  const { resourceVersion = "", conditions = [] } = next.status ?? {};
  const isVersionChanged = (old.status?.resourceVersion || resourceVersion) !== resourceVersion;
  return [
    ...(isVersionChanged ? [invalid("status.resourceVersion", resourceVersion, "field is immutable")] : []),
    ...faults.map((fault) => invalid("status.conditions", conditions, fault)),
  ];
}

const definition: KindDefinition<Migration> = {
  updatesUnconditionally: false,
  example: { spec: { resource: { group: "apps", resource: "deployments" } } },
  rules: { fixed: ["spec"], check, checkStatus },
  printer: {
    columns: columns("Name", "Resource", "Status").map((column) => ({ ...column, format: "" })),
    cells: (it) => [
      nameOf(it),
      ["resource", "group"].flatMap((field) => text(getPath(it, "spec", "resource", field)) || []).join("."),
      statesOf(it).at(-1) ?? "Unknown",
    ],
  },
};

export const storageVersionMigration = defineKind(storageVersionMigrations, definition);
export const storageVersionMigrationV1 = defineKind(storageVersionMigrationsV1, definition);
