import { invalid } from "../field_errors.ts";
import type { CustomResourceDefinition } from "../gen/types.ts";
import { asRecord, asStrings, getPath, items, text } from "../json_value.ts";
import { customResourceDefinitions } from "../resources.ts";
import { unset } from "../rules/common.ts";
import { ensureSpec } from "../rules/generic.ts";
import { nameOf } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

const detailedPrinter: Printer = {
  columns: columns("Name", "Scope", "Versions", "Created At@", "Group*", "Kind*", "ShortNames*", "Established?*"),
  cells(it) {
    const { scope, versions, group, names } = asRecord(it["spec"]);
    const served = items(versions).map(asRecord).filter((version) => version["served"])
      .map(({ name, storage }) => `${text(name)}${storage ? "(storage)" : ""}`);
    return [
      nameOf(it),
      text(scope),
      served.sort().join(","),
      text(getPath(it, "metadata", "creationTimestamp")),
      text(group),
      text(getPath(names, "kind")),
      asStrings(getPath(names, "shortNames")).join(","),
      items(getPath(it, "status", "conditions")).map(asRecord)
        .some(({ type, status }) => type === "Established" && status === "True"),
    ];
  },
};

/** The apiserver adds the rest of the validation: `apiserver/crd/definition_strategy.ts`. */
export const customResourceDefinition = defineKind<CustomResourceDefinition>(customResourceDefinitions, {
  updatesUnconditionally: false,
  printerOf: (features) => features.has("crdTableHasDetails") ? detailedPrinter : undefined,
  example: {
    metadata: { name: "widgets.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: "widgets", kind: "Widget" },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
    },
  },
  rules: {
    anyFinalizer: true,
    generationOf: ["spec"],
    anyGenerateName: true,
    setDefaults(object) {
      const spec = ensureSpec(object);
      spec.conversion ??= { strategy: "None" };
      const { clientConfig, conversionReviewVersions = [] } = spec.conversion.webhook ?? {};
      if (clientConfig === undefined && conversionReviewVersions.length === 0) delete spec.conversion.webhook;
      const service = clientConfig?.service;
      if (service !== undefined) service.port ??= 443;
      const { names } = spec;
      if (names === undefined) return;
      if (unset(names.singular)) names.singular = (names.kind ?? "").toLowerCase();
      if (unset(names.listKind) && !unset(names.kind)) names.listKind = `${names.kind}List`;
      if ((object.status?.storedVersions ?? []).length === 0) {
        object.status = { ...object.status, storedVersions: storageVersion(object) };
      }
    },
    check({ metadata = {}, spec }, old) {
      const expectedName = `${spec.names.plural}.${spec.group}`;
      return (["generateName", "name"] as const)
        .filter((field) => old === undefined && !unset(metadata[field]) && metadata[field] !== expectedName)
        .map((field) => invalid(`metadata.${field}`, metadata[field], 'must be spec.names.plural+"."+spec.group'));
    },
    prepareForCreate(object) {
      object.status = { storedVersions: storageVersion(object) };
    },
  },
  storedUnder: "apiextensions.k8s.io/customresourcedefinitions",
});

/** Returns a list with the storage version's name, or an empty list if there is none. */
function storageVersion({ spec }: CustomResourceDefinition): string[] {
  return spec.versions.filter(({ storage }) => storage).slice(0, 1).map(({ name }) => name);
}
