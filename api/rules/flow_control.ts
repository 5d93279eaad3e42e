/** Validation of FlowSchemas and PriorityLevelConfigurations. @see KEP-1040 */
import { duplicate, type FieldError, forbidden, invalid, notSupported, required } from "../field_errors.ts";
import type { FlowcontrolV1Subject, FlowSchema, FlowSchemaSpec, PriorityLevelConfiguration } from "../gen/types.ts";
import { dns1123LabelProblems } from "../names.ts";
import { duplicateDetector, each, unset, validateDnsLabel, validateDnsSubdomain, validateEach } from "./common.ts";
import { emptyFieldDetail } from "./earlier_wording.ts";
import type { RuleContext } from "./types.ts";

type Rule = NonNullable<FlowSchemaSpec["rules"]>[number];
type LevelSpec = NonNullable<PriorityLevelConfiguration["spec"]>;
type Limited = NonNullable<LevelSpec["limited"]>;

const precedenceMax = 10_000;
const queuesMax = 10_000_000;
/** The number of flow hash bits available for shuffle sharding. */
const hashBits = 60;
const verbs = ["create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"];

export function validateFlowSchema({ metadata, spec }: FlowSchema): FieldError[] {
  const errors: FieldError[] = [];
  const precedence = spec?.matchingPrecedence ?? 0;
  const refuse = (detail: string) => errors.push(invalid("spec.matchingPrecedence", precedence, detail));
  if (precedence <= 0) refuse("must be a positive value");
  if (precedence > precedenceMax) refuse(`must not be greater than ${precedenceMax}`);
  if (precedence === 1 && metadata?.name !== "exempt") {
    refuse("only the schema named 'exempt' may have matchingPrecedence 1");
  }
  const method = spec?.distinguisherMethod;
  const methods = ["ByNamespace", "ByUser"];
  if (method !== undefined && !methods.includes(method.type)) {
    errors.push(notSupported("spec.distinguisherMethod.type", method, methods));
  }
  const level = spec?.priorityLevelConfiguration?.name;
  const levelPath = "spec.priorityLevelConfiguration.name";
  return [
    ...errors,
    ...unset(level) ? [required(levelPath, "must reference a priority level")] : validateDnsSubdomain(level, levelPath),
    ...(spec?.rules ?? []).flatMap((rule, i) => ruleErrors(rule, `spec.rules[${i}]`)),
  ];
}

function ruleErrors({ subjects = [], resourceRules = [], nonResourceRules = [] }: Rule, path: string): FieldError[] {
  const errors = subjects.flatMap((subject, i) => subjectErrors(subject, `${path}.subjects[${i}]`));
  if (subjects.length === 0) errors.push(required(`${path}.subjects`, "subjects must contain at least one value"));
  if (resourceRules.length + nonResourceRules.length === 0) {
    errors.push(required(path, "at least one of resourceRules and nonResourceRules has to be non-empty"));
  }
  for (const [i, rule] of resourceRules.entries()) {
    const at = `${path}.resourceRules[${i}]`;
    const noNamespace = "resource rules that are not cluster scoped must supply at least one namespace";
    errors.push(
      ...verbErrors(rule.verbs, `${at}.verbs`),
      ...listErrors(
        rule.apiGroups,
        `${at}.apiGroups`,
        "api groups",
        "resource rules must supply at least one api group",
      ),
      ...listErrors(rule.resources, `${at}.resources`, "resources", "resource rules must supply at least one resource"),
      ...listErrors(
        rule.namespaces,
        `${at}.namespaces`,
        "namespaces",
        rule.clusterScope ? null : noNamespace,
        (name) =>
          dns1123LabelProblems(name).map((problem) =>
            `each member of this list must be '*' or a DNS-1123 label; ${problem}`
          ),
      ),
    );
  }
  for (const [i, rule] of nonResourceRules.entries()) {
    const at = `${path}.nonResourceRules[${i}]`;
    const empty = "nonResourceURLs must contain at least one value";
    errors.push(
      ...verbErrors(rule.verbs, `${at}.verbs`),
      ...listErrors(rule.nonResourceURLs, `${at}.nonResourceURLs`, "non-resource URLs", empty, urlProblems),
    );
  }
  return errors;
}

/** Validates a list in which `*` must be the only item. @param whenEmpty the error if it is empty; null allows that */
function listErrors(
  list: readonly string[] | undefined = [],
  path: string,
  what: string,
  whenEmpty: string | null,
  problemsOf: (item: string) => string[] = () => [],
): FieldError[] {
  if (list.length === 0) return whenEmpty === null ? [] : [required(path, whenEmpty)];
  if (!list.includes("*")) return list.flatMap((item, i) => each(problemsOf(item), `${path}[${i}]`, item));
  return list.length === 1 ? [] : [invalid(path, list, `if '*' is present, must not specify other ${what}`)];
}

function verbErrors(list: readonly string[] | undefined = [], path: string): FieldError[] {
  if (!list.includes("*") && list.some((verb) => !verbs.includes(verb))) return [notSupported(path, list, verbs)];
  return listErrors(list, path, "verbs", "verbs must contain at least one value");
}

function urlProblems(url: string): string[] {
  if (url === "") return ["must not be empty"];
  if (!url.startsWith("/")) return ["must start with slash"];
  if (url.includes(" ")) return ["must not contain white-space"];
  if (url.includes("//")) return ["must not contain double slash"];
  return url.replace(/\/\*$/, "").includes("*") ? ["wildcard can only do suffix matching"] : [];
}

const subjectFields = [["ServiceAccount", "serviceAccount"], ["User", "user"], ["Group", "group"]] as const;

function subjectErrors(subject: FlowcontrolV1Subject, path: string): FieldError[] {
  if (!subjectFields.some(([kind]) => kind === subject.kind)) {
    return [notSupported(`${path}.kind`, subject.kind ?? "", ["Group", "ServiceAccount", "User"])];
  }
  return subjectFields.flatMap(([kind, field]) => {
    const at = `${path}.${field}`;
    const value = subject[field];
    if (kind !== subject.kind) {
      return value === undefined ? [] : [forbidden(at, `${field} is forbidden when subject kind is not '${kind}'`)];
    }
    if (value === undefined) return [required(at, `${field} is required when subject kind is '${kind}'`)];
    const errors = unset(value.name) ? [required(`${at}.name`)] : [];
    if (kind !== "ServiceAccount") return errors;
    if (!unset(value.name) && value.name !== "*") errors.push(...validateDnsSubdomain(value.name, `${at}.name`));
    const namespace = subject.serviceAccount?.namespace;
    return errors.concat(
      unset(namespace)
        ? required(`${at}.namespace`, "must specify namespace for service account")
        : validateDnsLabel(namespace, `${at}.namespace`),
    );
  });
}

export function validatePriorityLevel({ metadata, spec }: PriorityLevelConfiguration): FieldError[] {
  const { type = "", limited, exempt } = spec ?? {};
  const errors: FieldError[] = [];
  if ((metadata?.name === "exempt") !== (type === "Exempt")) {
    errors.push(invalid("spec.type", type, "must be 'Exempt' if and only if `name` is 'exempt'"));
  }
  if (type === "Exempt") {
    if (limited !== undefined) errors.push(forbidden("spec.limited", "must be nil if the type is not Limited"));
    return [...errors, ...shareErrors(exempt ?? {}, "spec.exempt")];
  }
  if (type !== "Limited") return [...errors, notSupported("spec.type", type, ["Exempt", "Limited"])];
  if (exempt !== undefined) errors.push(forbidden("spec.exempt", "must be nil if the type is Limited"));
  if (limited === undefined) return [...errors, required("spec.limited", "must not be empty when type is Limited")];
  return [
    ...errors,
    ...shareErrors(limited, "spec.limited"),
    ...responseErrors(limited.limitResponse, "spec.limited.limitResponse"),
  ];
}

function shareErrors(level: Omit<Limited, "limitResponse">, path: string): FieldError[] {
  const { nominalConcurrencyShares: shares = 0, lendablePercent: lent = 0, borrowingLimitPercent: borrowed = 0 } =
    level;
  return [
    ...each(shares < 0 ? ["must be a non-negative integer"] : [], `${path}.nominalConcurrencyShares`, shares),
    ...each(lent < 0 || lent > 100 ? ["must be between 0 and 100, inclusive"] : [], `${path}.lendablePercent`, lent),
    ...each(
      borrowed < 0 ? ["if specified, must be a non-negative integer"] : [],
      `${path}.borrowingLimitPercent`,
      borrowed,
    ),
  ];
}

function responseErrors(response: Limited["limitResponse"], path: string): FieldError[] {
  const { type = "", queuing } = response ?? {};
  if (type === "Reject") {
    const detail = "must be nil if limited.limitResponse.type is not Limited";
    return queuing === undefined ? [] : [forbidden(`${path}.queuing`, detail)];
  }
  if (type !== "Queue") return [notSupported(`${path}.type`, type, ["Queue", "Reject"])];
  if (queuing === undefined) {
    return [required(`${path}.queuing`, "must not be empty if limited.limitResponse.type is Limited")];
  }
  const { queueLengthLimit = 0, queues = 0, handSize = 0 } = queuing;
  const errors: FieldError[] = [];
  const refuse = (field: keyof typeof queuing, detail: string) =>
    errors.push(invalid(`${path}.queuing.${field}`, queuing[field] ?? 0, detail));
  if (queueLengthLimit <= 0) refuse("queueLengthLimit", "must be positive");
  if (queues <= 0) refuse("queues", "must be positive");
  else if (queues > queuesMax) refuse("queues", `must not be greater than ${queuesMax}`);
  const bits = Math.ceil(Math.log2(queues) * handSize);
  if (handSize <= 0) refuse("handSize", "must be positive");
  else if (handSize > queues) refuse("handSize", `should not be greater than queues (${queues})`);
  else if (bits > hashBits) {
    refuse(
      "handSize",
      `required entropy bits of deckSize ${queues} and handSize ${handSize} should not be greater than ${hashBits}`,
    );
  }
  return errors;
}

export function validateFlowStatus(
  { status }: FlowSchema | PriorityLevelConfiguration,
  _old: unknown,
  { features }: RuleContext,
): FieldError[] {
  const isRepeat = duplicateDetector();
  return validateEach(status?.conditions, "status.conditions", ({ type = "" }, at) => [
    ...isRepeat(type) ? [duplicate(`${at}.type`, type)] : [],
    ...type === "" ? [required(`${at}.type`, emptyFieldDetail(features))] : [],
  ]);
}
