/** Policies that the apiserver evaluates itself, in CEL. @see kubernetes pkg/apis/admissionregistration */
import { type FieldError, invalid, notSupported, required } from "../field_errors.ts";
import type {
  MatchResources,
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from "../gen/types.ts";
import { items, record, text } from "../json_value.ts";
import {
  mutatingAdmissionPolicies,
  mutatingAdmissionPolicyBindings,
  validatingAdmissionPolicies,
  validatingAdmissionPolicyBindings,
} from "../resources.ts";
import { specOf } from "../rules/generic.ts";
import type { SchemaRuleOptions } from "../rules/schema_rules.ts";
import { age, nameOf, selectorText } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

const rule = { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] } as const;

const policyRules: SchemaRuleOptions<ValidatingAdmissionPolicy> = {
  generationOf: ["spec"],
  needs: ["spec.matchConstraints"],
  setDefaults(object) {
    const spec = specOf(object);
    spec.failurePolicy ??= "Fail";
    defaultMatch(spec.matchConstraints);
  },
};

const bindingRules: SchemaRuleOptions<ValidatingAdmissionPolicyBinding> = {
  generationOf: ["spec"],
  needs: ["spec.policyName"],
  setDefaults: (object) => defaultMatch(object.spec?.matchResources),
};

export const validatingAdmissionPolicy = defineKind<ValidatingAdmissionPolicy>(validatingAdmissionPolicies, {
  updatesUnconditionally: false,
  example: {
    spec: { matchConstraints: { resourceRules: [rule] }, validations: [{ expression: "true" }] },
  },
  rules: policyRules,
  printer: policyPrinter("Validations#", "validations"),
});

export const validatingAdmissionPolicyBinding = defineKind<ValidatingAdmissionPolicyBinding>(
  validatingAdmissionPolicyBindings,
  {
    updatesUnconditionally: false,
    example: { spec: { policyName: "p", validationActions: ["Deny"] } },
    rules: { ...bindingRules, needs: ["spec.policyName", "spec.validationActions"] },
    printer: bindingPrinter(),
  },
);

export const mutatingAdmissionPolicy = defineKind<MutatingAdmissionPolicy>(mutatingAdmissionPolicies, {
  updatesUnconditionally: false,
  example: {
    spec: {
      matchConstraints: { resourceRules: [rule] },
      mutations: [{ patchType: "JSONPatch", jsonPatch: { expression: "[]" } }],
      reinvocationPolicy: "Never",
    },
  },
  rules: {
    ...policyRules,
    needs: ["spec.matchConstraints", "spec.mutations"],
    check(object) {
      const { spec } = object;
      const errors: FieldError[] = [];
      const policy = spec?.reinvocationPolicy ?? "";
      if (policy === "") errors.push(required("spec.reinvocationPolicy"));
      else if (policy !== "Never" && policy !== "IfNeeded") {
        errors.push(notSupported("spec.reinvocationPolicy", policy, ["IfNeeded", "Never"]));
      }
      for (const [index, { patchType, applyConfiguration, jsonPatch }] of (spec?.mutations ?? []).entries()) {
        const path = `spec.mutations[${index}]`;
        if (patchType === "") errors.push(required(`${path}.patchType`));
        else if (patchType !== "ApplyConfiguration" && patchType !== "JSONPatch") {
          errors.push(notSupported(`${path}.patchType`, patchType, ["ApplyConfiguration", "JSONPatch"]));
        } else if (patchType === "JSONPatch" ? applyConfiguration !== undefined : jsonPatch !== undefined) {
          const other = patchType === "JSONPatch" ? "applyConfiguration" : "jsonPatch";
          errors.push(invalid(`${path}.${other}`, "{}", `must not be specified when patchType is ${patchType}`));
        }
      }
      return errors;
    },
  },
  printer: policyPrinter("Mutations#", "mutations"),
});

export const mutatingAdmissionPolicyBinding = defineKind<MutatingAdmissionPolicyBinding>(
  mutatingAdmissionPolicyBindings,
  {
    updatesUnconditionally: false,
    example: { spec: { policyName: "p" } },
    rules: bindingRules,
    printer: bindingPrinter(),
  },
);

function defaultMatch(match: MatchResources | undefined): void {
  if (match === undefined) return;
  match.matchPolicy ??= "Equivalent";
  match.namespaceSelector ??= {};
  match.objectSelector ??= {};
  for (const rule of [...match.resourceRules ?? [], ...match.excludeResourceRules ?? []]) rule.scope ??= "*";
}

/** @param list `validations` or `mutations` */
function policyPrinter(column: string, list: string): Printer {
  return {
    columns: columns("Name", column, "ParamKind", "Age"),
    cells: (it, now) => {
      const spec = record(it["spec"]);
      const { apiVersion, kind } = record(spec["paramKind"]);
      const paramKind = spec["paramKind"] === undefined ? "<unset>" : `${text(apiVersion)}/${text(kind)}`;
      return [nameOf(it), items(spec[list]).length, paramKind, age(it, now)];
    },
  };
}

function bindingPrinter(): Printer {
  return {
    columns: columns("Name", "PolicyName", "ParamRef", "Age"),
    cells: (it, now) => {
      const spec = record(it["spec"]);
      const { name, namespace, selector } = record(spec["paramRef"]);
      const what = text(name) || (selector === undefined ? "" : selectorText(selector));
      const paramRef = spec["paramRef"] === undefined
        ? "<unset>"
        : `${text(namespace) === "" ? "*" : text(namespace)}/${what}`;
      return [nameOf(it), text(spec["policyName"]), paramRef, age(it, now)];
    },
  };
}
