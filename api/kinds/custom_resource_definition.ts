import { type FieldError, invalid } from "../field_errors.ts";
import type { CustomResourceDefinition } from "../gen/types.ts";
import { customResourceDefinitions } from "../resources.ts";
import { unset } from "../rules/common.ts";
import { specOf } from "../rules/generic.ts";
import { defineKind } from "./kind.ts";

/** The apiserver adds what needs CEL: `apiserver/crd/definition_strategy.ts`. */
export const customResourceDefinition = defineKind<CustomResourceDefinition>(customResourceDefinitions, {
  updatesUnconditionally: false,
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
    setDefaults(object) {
      const spec = specOf(object);
      spec.conversion ??= { strategy: "None" };
      const service = spec.conversion.webhook?.clientConfig?.service;
      if (service !== undefined) service.port ??= 443;
      const { names } = spec;
      if (names === undefined) return;
      if (unset(names.singular)) names.singular = (names.kind ?? "").toLowerCase();
      if (unset(names.listKind)) names.listKind = `${names.kind ?? ""}List`;
    },
    check(object) {
      const { metadata, spec } = object;
      const errors: FieldError[] = [];
      const wanted = `${spec?.names?.plural ?? ""}.${spec?.group ?? ""}`;
      if (metadata?.name !== wanted) {
        errors.push(invalid("metadata.name", metadata?.name ?? "", 'must be spec.names.plural+"."+spec.group'));
      }
      if ((spec?.versions ?? []).filter((version) => version.storage).length !== 1) {
        const text = "must have exactly one version marked as storage version";
        errors.push(invalid("spec.versions", spec?.versions ?? [], text));
      }
      return errors;
    },
    prepareForCreate(object) {
      const storage = (object.spec?.versions ?? []).filter((version) => version.storage);
      object.status = { storedVersions: storage.map((version) => version.name) };
    },
  },
  storedUnder: "apiextensions.k8s.io/customresourcedefinitions",
});
