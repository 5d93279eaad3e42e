/** Defines the CEL admission policy kinds. @see kubernetes pkg/apis/admissionregistration */
import type {
  MatchResources,
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from "../gen/types.ts";
import { asRecord, items, text } from "../json_value.ts";
import {
  mutatingAdmissionPolicies,
  mutatingAdmissionPolicyBindings,
  validatingAdmissionPolicies,
  validatingAdmissionPolicyBindings,
} from "../resources.ts";
import {
  validateBinding,
  validateMutatingPolicy,
  validatePolicyStatus,
  validateValidatingPolicy,
  validateValidationActions,
} from "../rules/admission.ts";
import { ensureSpec } from "../rules/generic.ts";
import type { SchemaRuleOptions } from "../rules/schema_rules.ts";
import { age, nameOf, selectorText } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

const rule = { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] } as const;

const policyRules: SchemaRuleOptions<ValidatingAdmissionPolicy> = {
  generationOf: ["spec"],
  anyFinalizer: true,
  setDefaults(object) {
    const spec = ensureSpec(object);
    spec.failurePolicy ??= "Fail";
    defaultMatch(spec.matchConstraints);
  },
};

const bindingRules: SchemaRuleOptions<ValidatingAdmissionPolicyBinding> = {
  generationOf: ["spec"],
  anyFinalizer: true,
  check: validateBinding,
  setDefaults: (object) => defaultMatch(object.spec?.matchResources),
};

export const validatingAdmissionPolicy = defineKind<ValidatingAdmissionPolicy>(validatingAdmissionPolicies, {
  updatesUnconditionally: false,
  example: {
    spec: { matchConstraints: { resourceRules: [rule] }, validations: [{ expression: "true" }] },
  },
  rules: { ...policyRules, check: validateValidatingPolicy, checkStatus: validatePolicyStatus },
  printer: policyPrinter("Validations#", "validations"),
});

export const validatingAdmissionPolicyBinding = defineKind<ValidatingAdmissionPolicyBinding>(
  validatingAdmissionPolicyBindings,
  {
    updatesUnconditionally: false,
    example: { spec: { policyName: "p", validationActions: ["Deny"] } },
    rules: {
      ...bindingRules,
      check: (binding) => [...validateBinding(binding), ...validateValidationActions(binding.spec?.validationActions)],
    },
    printer: bindingPrinter(),
  },
);

export const mutatingAdmissionPolicy = defineKind<MutatingAdmissionPolicy>(mutatingAdmissionPolicies, {
  updatesUnconditionally: false,
  example: {
    spec: {
      matchConstraints: { resourceRules: [rule] },
      mutations: [{
        patchType: "JSONPatch",
        jsonPatch: { expression: "[JSONPatch{op: 'test', path: '/kind', value: 'Pod'}]" },
      }],
      reinvocationPolicy: "Never",
    },
  },
  rules: { ...policyRules, check: ({ spec = {} }) => validateMutatingPolicy(spec) },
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
      const spec = asRecord(it["spec"]);
      const { apiVersion, kind } = asRecord(spec["paramKind"]);
      const paramKind = spec["paramKind"] === undefined ? "<unset>" : `${text(apiVersion)}/${text(kind)}`;
      return [nameOf(it), items(spec[list]).length, paramKind, age(it, now)];
    },
  };
}

function bindingPrinter(): Printer {
  return {
    columns: columns("Name", "PolicyName", "ParamRef", "Age"),
    cells: (it, now) => {
      const spec = asRecord(it["spec"]);
      const { name, namespace, selector } = asRecord(spec["paramRef"]);
      const what = text(name) || (selector === undefined ? "" : selectorText(selector));
      const paramRef = spec["paramRef"] === undefined
        ? "<unset>"
        : `${text(namespace) === "" ? "*" : text(namespace)}/${what}`;
      return [nameOf(it), text(spec["policyName"]), paramRef, age(it, now)];
    },
  };
}
