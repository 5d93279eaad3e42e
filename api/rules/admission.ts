/** Validates webhooks, admission policies and their bindings. The apiserver compiles their CEL. */
import { duplicate, type FieldError, forbidden, invalid, required } from "../field_errors.ts";
import type {
  MatchCondition,
  MatchResources,
  MutatingAdmissionPolicySpec,
  MutatingWebhook,
  NamedRuleWithOperations,
  ParamKind,
  ParamRef,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  Validation,
} from "../gen/types.ts";
import { byteLength } from "../go_text.ts";
import { validateLabelSelector } from "../labels.ts";
import { dns1035LabelProblems, qualifiedNameProblems } from "../names.ts";
import {
  duplicateDetector,
  each,
  maxItems,
  oneOf,
  unset,
  validateDnsSubdomain,
  validateEach,
  validateFullyQualifiedName,
  validateIfSet,
  validateOptionalOneOf,
  validateQualifiedName,
  validateRequired,
  validateRequiredFields,
} from "./common.ts";
import { validateConditions } from "./conditions.ts";
import { validatePathSegment } from "./schema_rules.ts";
import { validateClientConfig, validateReviewVersions } from "./webhook_client.ts";

const failurePolicies = ["Fail", "Ignore"];
const matchPolicies = ["Equivalent", "Exact"];
const reinvocationPolicies = ["IfNeeded", "Never"];

/** Checks that the list is not empty and that `*`, if present, is its only item. */
function wildcardList(list: readonly string[] = [], path: string, what: string): FieldError[] {
  if (list.length === 0) return [required(path)];
  return list.length > 1 && list.includes("*")
    ? [invalid(path, list, `if '*' is present, must not specify other ${what}`)]
    : [];
}

/** Validates a rule's resources. An entry is invalid if an earlier wildcard already covers it. */
function validateResources(resources: readonly string[] = [], path: string): FieldError[] {
  if (resources.length === 0) return [required(path)];
  const seenResources = new Set<string>();
  const errors = validateEach(resources, path, (entry, at) => {
    if (entry === "") return [required(at)];
    const slash = entry.indexOf("/");
    const covering = slash < 0
      ? []
      : [`${entry.slice(0, slash)}/*`, `*${entry.slice(slash)}`].filter((it) => seenResources.has(it));
    seenResources.add(entry);
    return covering.map((wildcard) => invalid(at, entry, `if '${wildcard}' is present, must not specify ${entry}`));
  });
  if (resources.length > 1 && seenResources.has("*/*")) {
    errors.push(invalid(path, resources, "if '*/*' is present, must not specify other resources"));
  }
  // Upstream checks only the last entry without a subresource.
  if (seenResources.has("*") && resources.findLast((entry) => entry !== "" && !entry.includes("/")) !== "*") {
    errors.push(invalid(path, resources, "if '*' is present, must not specify other resources without subresources"));
  }
  return errors;
}

function validateRule(rule: NamedRuleWithOperations, path: string): FieldError[] {
  const isRepeat = duplicateDetector();
  return [
    ...validateEach(rule.resourceNames, `${path}.resourceNames`, (name, at) => [
      ...validatePathSegment(name, at),
      ...isRepeat(name) ? [duplicate(at, name)] : [],
    ]),
    ...wildcardList(rule.operations, `${path}.operations`, "operations"),
    ...validateEach(
      rule.operations,
      `${path}.operations`,
      (operation, at) => validateOptionalOneOf(operation, at, ["*", "CONNECT", "CREATE", "DELETE", "UPDATE"]),
    ),
    ...wildcardList(rule.apiGroups, `${path}.apiGroups`, "API groups"),
    ...wildcardList(rule.apiVersions, `${path}.apiVersions`, "API versions"),
    ...validateEach(rule.apiVersions, `${path}.apiVersions`, (version, at) => version === "" ? [required(at)] : []),
    ...validateResources(rule.resources, `${path}.resources`),
    ...validateOptionalOneOf(rule.scope, `${path}.scope`, ["*", "Cluster", "Namespaced"]),
  ];
}

function validateMatchConditions(conditions: readonly MatchCondition[] | undefined, path: string): FieldError[] {
  const isRepeat = duplicateDetector();
  return [
    ...maxItems(conditions, 64, path),
    ...validateEach(conditions, path, ({ name }, at) => [
      ...validateRequired(name, `${at}.name`, validateQualifiedName),
      ...name !== "" && isRepeat(name) ? [duplicate(`${at}.name`, name)] : [],
    ]),
  ];
}

function validateSelectors(
  match: Pick<MatchResources, "namespaceSelector" | "objectSelector">,
  path: string,
): FieldError[] {
  return [
    ...validateLabelSelector(match.namespaceSelector, `${path}.namespaceSelector`),
    ...validateLabelSelector(match.objectSelector, `${path}.objectSelector`),
  ];
}

export function validateWebhooks(webhooks: readonly MutatingWebhook[] | undefined): FieldError[] {
  const isRepeat = duplicateDetector();
  return validateEach(webhooks, "webhooks", (hook, at) => {
    const { name, timeoutSeconds: seconds = 10 } = hook;
    const timeoutProblems = seconds < 1 || seconds > 30 ? ["the timeout value must be between 1 and 30 seconds"] : [];
    return [
      ...validateFullyQualifiedName(name, `${at}.name`, 3),
      ...name !== "" && isRepeat(name) ? [duplicate(`${at}.name`, name)] : [],
      ...validateEach(hook.rules, `${at}.rules`, validateRule),
      ...validateOptionalOneOf(hook.failurePolicy, `${at}.failurePolicy`, failurePolicies),
      ...validateOptionalOneOf(hook.matchPolicy, `${at}.matchPolicy`, matchPolicies),
      ...hook.sideEffects === undefined
        ? [required(`${at}.sideEffects`, "must specify one of None, NoneOnDryRun")]
        : [],
      ...validateOptionalOneOf(hook.sideEffects, `${at}.sideEffects`, ["None", "NoneOnDryRun"]),
      ...each(timeoutProblems, `${at}.timeoutSeconds`, seconds),
      ...validateSelectors(hook, at),
      ...validateOptionalOneOf(hook.reinvocationPolicy, `${at}.reinvocationPolicy`, reinvocationPolicies),
      ...validateClientConfig(hook.clientConfig, `${at}.clientConfig`),
      ...validateMatchConditions(hook.matchConditions, `${at}.matchConditions`),
      ...validateReviewVersions(hook.admissionReviewVersions, `${at}.admissionReviewVersions`),
    ];
  });
}

function validateMatch(match: MatchResources | undefined, path: string): FieldError[] {
  if (match === undefined) return [];
  return [
    ...validateOptionalOneOf(match.matchPolicy, `${path}.matchPolicy`, matchPolicies),
    ...validateSelectors(match, path),
    ...validateEach(match.resourceRules, `${path}.resourceRules`, validateRule),
    ...validateEach(match.excludeResourceRules, `${path}.excludeResourceRules`, validateRule),
  ];
}

function validateParamKind({ apiVersion, kind }: ParamKind, path: string): FieldError[] {
  const joined = (problems: string[], at: string, value: string, lead = "") =>
    problems.length === 0 ? [] : [invalid(at, value, lead + problems.join(","))];
  return [
    ...validateRequired(apiVersion, `${path}.apiVersion`, (text, at) => {
      const [version = "", group, ...more] = text.split("/").reverse();
      if (more.length > 0) return [invalid(at, text, `unexpected GroupVersion string: ${text}`)];
      return [
        ...validateIfSet(group, at, validateDnsSubdomain),
        ...version === ""
          ? [invalid(at, text, "version must be specified")]
          : joined(dns1035LabelProblems(version), at, version),
      ];
    }),
    ...validateRequired(
      kind,
      `${path}.kind`,
      (text, at) =>
        joined(dns1035LabelProblems(text.toLowerCase()), at, text, "may have mixed case, but should otherwise match: "),
    ),
  ];
}

const celKeywords = new Set(
  ("true false null in as break const continue else for function if import let loop package namespace return var " +
    "void while").split(" "),
);

function validatePolicySpec(spec: Omit<MutatingAdmissionPolicySpec, "mutations">): FieldError[] {
  const { matchConstraints: match, paramKind } = spec;
  return [
    ...validateOptionalOneOf(spec.failurePolicy, "spec.failurePolicy", failurePolicies),
    ...paramKind === undefined ? [] : validateParamKind(paramKind, "spec.paramKind"),
    ...match === undefined
      ? [required("spec.matchConstraints")]
      : validateRequiredFields(match, "spec.matchConstraints", "resourceRules"),
    ...validateMatch(match, "spec.matchConstraints"),
    ...validateMatchConditions(spec.matchConditions, "spec.matchConditions"),
    ...validateEach(spec.variables, "spec.variables", ({ name }, at) => {
      if (name.trim() === "") return [required(`${at}.name`, "name is not specified")];
      const isIdentifier = /^[_a-zA-Z]\w*$/.test(name) && !celKeywords.has(name);
      return isIdentifier ? [] : [invalid(`${at}.name`, name, "must be a valid CEL identifier")];
    }),
  ];
}

function validateValidation({ message = "", reason }: Validation, path: string): FieldError[] {
  const problems = message !== "" && message.trim() === ""
    ? ["must be non-empty if specified"]
    : /[\n\r]/.test(message.trim())
    ? ["must not contain line breaks"]
    : [];
  return [
    ...each(problems, `${path}.message`, message),
    ...validateOptionalOneOf(reason, `${path}.reason`, ["Forbidden", "Invalid", "RequestEntityTooLarge"]),
  ];
}

const auditAnnotationsMax = 20;
const auditExpressionBytesMax = 5 * 1024;

export function validateValidatingPolicy({ metadata, spec = {} }: ValidatingAdmissionPolicy): FieldError[] {
  const { validations = [], auditAnnotations = [] } = spec;
  const name = metadata?.name ?? "";
  const errors = [...validatePolicySpec(spec), ...validateEach(validations, "spec.validations", validateValidation)];
  if (validations.length + auditAnnotations.length === 0) {
    const text = "validations or auditAnnotations must contain at least one item";
    errors.push(required("spec.validations", text), required("spec.auditAnnotations", text));
  }
  if (auditAnnotations.length > auditAnnotationsMax) {
    const text = `must not have more than ${auditAnnotationsMax} auditAnnotations`;
    errors.push(invalid("spec.auditAnnotations", auditAnnotations, text));
  }
  const isRepeat = duplicateDetector();
  return errors.concat(validateEach(auditAnnotations, "spec.auditAnnotations", ({ key, valueExpression }, at) => [
    ...name === ""
      ? [invalid(`${at}.key`, key, "requires metadata.name be non-empty")]
      : each(qualifiedNameProblems(`${name}/${key}`), `${at}.key`, `${name}/${key}`),
    ...isRepeat(key) ? [duplicate(`${at}.key`, key)] : [],
    ...byteLength(valueExpression.trim()) > auditExpressionBytesMax
      ? [required(`${at}.valueExpression`, `must not exceed ${auditExpressionBytesMax} bytes in length`)]
      : [],
  ]));
}

export function validatePolicyStatus({ status }: ValidatingAdmissionPolicy): FieldError[] {
  return [
    ...validateEach(
      status?.typeChecking?.expressionWarnings,
      "status.typeChecking.expressionWarnings",
      (warning, at) => [
        ...validateRequiredFields(warning, at, "warning", "fieldRef"),
        ...each(
          /^[^\w.[]/.test(warning.fieldRef) || warning.fieldRef.includes("../") ? ["invalid JSONPath"] : [],
          `${at}.fieldRef`,
          warning.fieldRef,
        ),
      ],
    ),
    ...validateConditions(status?.conditions, "status.conditions"),
  ];
}

export function validateMutatingPolicy(spec: MutatingAdmissionPolicySpec): FieldError[] {
  const rules = spec.matchConstraints?.resourceRules;
  return [
    ...validatePolicySpec(spec),
    ...validateEach(
      rules,
      "spec.matchConstraints.resourceRules",
      ({ operations }, at) =>
        validateEach(
          operations,
          `${at}.operations`,
          (operation, at) =>
            operation === "DELETE" ? validateOptionalOneOf(operation, at, ["*", "CONNECT", "CREATE", "UPDATE"]) : [],
        ),
    ),
    ...spec.mutations === undefined ? [required("spec.mutations", "mutations must contain at least one item")] : [],
    ...validateEach(spec.mutations, "spec.mutations", (mutation, at) => {
      const { patchType } = mutation;
      const errors = oneOf(patchType, `${at}.patchType`, ["ApplyConfiguration", "JSONPatch"]);
      const other = patchType === "JSONPatch" ? "applyConfiguration" : "jsonPatch";
      if (errors.length > 0 || mutation[other] === undefined) return errors;
      return [invalid(`${at}.${other}`, `{${other}}`, `must not be specified when patchType is ${patchType}`)];
    }),
    ...oneOf(spec.reinvocationPolicy, "spec.reinvocationPolicy", reinvocationPolicies),
  ];
}

function validateParamRef({ name, selector, parameterNotFoundAction: action }: ParamRef, path: string): FieldError[] {
  const errors = [
    ...validateIfSet(name, `${path}.name`, validatePathSegment),
    ...validateLabelSelector(selector, `${path}.selector`),
    ...oneOf(action, `${path}.parameterNotFoundAction`, ["Deny", "Allow"]),
  ];
  if (unset(name) && selector === undefined) errors.push(required(path, "one of name or selector must be specified"));
  if (unset(name) || selector === undefined) return errors;
  return [
    ...errors,
    ...["name", "selector"].map((field) => forbidden(`${path}.${field}`, "name and selector are mutually exclusive")),
  ];
}

export function validateBinding({ spec }: ValidatingAdmissionPolicyBinding): FieldError[] {
  return [
    ...validateRequired(spec?.policyName, "spec.policyName", validateDnsSubdomain),
    ...spec?.paramRef === undefined ? [] : validateParamRef(spec.paramRef, "spec.paramRef"),
    ...validateMatch(spec?.matchResources, "spec.matchResources"),
  ];
}

export function validateValidationActions(actions: readonly string[] = []): FieldError[] {
  const path = "spec.validationActions";
  if (actions.length === 0) return [required(path, "at least one validation action is required")];
  const isRepeat = duplicateDetector();
  const errors = validateEach(actions, path, (action, at) => [
    ...validateOptionalOneOf(action, at, ["Audit", "Deny", "Warn"]),
    ...isRepeat(action) ? [duplicate(at, action)] : [],
  ]);
  if (!actions.includes("Deny") || !actions.includes("Warn")) return errors;
  const text = "must not contain both Deny and Warn (repeating the same validation failure information in the API " +
    "response and headers serves no purpose)";
  return [...errors, invalid(path, actions, text)];
}
