import type { ExpressionWarning, ValidatingAdmissionPolicy } from "../../../api/gen/types.ts";
import { apiVersionOf, type ResourceInfo } from "../../../api/resources.ts";
import type { ResourceCatalog } from "../../catalog.ts";
import type { ExpressionEngine } from "../../../api/cel/expressions.ts";
import type { Environment } from "../../../api/cel/check.ts";
import { compile } from "../../../api/cel/compile.ts";
import { dyn, fullNameOf, type Type } from "../../../api/cel/types.ts";
import { authorizerVariables, requestVariables, variablesType } from "./environment.ts";
import { objectType } from "./object_types.ts";

/** The maximum number of kinds that one policy is checked against, as in upstream. */
const maxTypes = 10;

/**
 * Type-checks a policy's expressions against each kind that its rules name. Wildcards are not expanded.
 * @see apiserver pkg/admission/plugin/policy/validating/typechecking.go
 */
export function typeWarnings(
  policy: ValidatingAdmissionPolicy,
  catalog: ResourceCatalog,
  engine: ExpressionEngine,
): ExpressionWarning[] {
  const infos = kindsOf(policy, catalog).slice(0, maxTypes);
  const params = catalog.resources.find((info) =>
    info.kind === policy.spec?.paramKind?.kind && apiVersionOf(info) === policy.spec.paramKind.apiVersion
  );
  const paramsType = params === undefined ? dyn : objectType(params, catalog);
  const kinds = infos.map((info) => (
    { info, environment: environmentOf(policy, objectType(info, catalog), paramsType, engine) }
  ));
  const warnings: ExpressionWarning[] = [];
  for (const [index, { expression, messageExpression }] of (policy.spec?.validations ?? []).entries()) {
    const expressionFields = [["expression", expression], ["messageExpression", messageExpression]] as const;
    for (const [field, text] of expressionFields) {
      if (text === undefined) continue;
      const found = kinds.flatMap(({ info, environment }) => {
        const problem = problemOf(text, field === "expression" ? "bool" : "string", environment, engine);
        return problem === null ? [] : [`${apiVersionOf(info)}, Kind=${info.kind}: ${problem}\n`];
      });
      if (found.length > 0) warnings.push({ fieldRef: `spec.validations[${index}].${field}`, warning: found.join("") });
    }
  }
  return warnings;
}

function kindsOf({ spec }: ValidatingAdmissionPolicy, catalog: ResourceCatalog): ResourceInfo[] {
  const found = new Set<ResourceInfo>();
  for (const { apiGroups = [], apiVersions = [], resources = [] } of spec?.matchConstraints?.resourceRules ?? []) {
    if ([...apiGroups, ...apiVersions, ...resources].some((it) => it.includes("*"))) continue;
    for (const group of apiGroups) {
      for (const version of apiVersions) {
        for (const resource of resources) {
          const info = catalog.find(group, version, resource);
          if (info !== undefined) found.add(info);
        }
      }
    }
  }
  return [...found];
}

function environmentOf(
  { spec }: ValidatingAdmissionPolicy,
  object: Type,
  params: Type,
  engine: ExpressionEngine,
): Environment {
  const baseVariables = { ...requestVariables, object, oldObject: object, params };
  const variables = variablesType(spec?.variables ?? [], baseVariables, engine);
  return { variables: { ...baseVariables, ...authorizerVariables, variables } };
}

/** Returns the expression's compile error or result type mismatch, or null if it is valid. */
function problemOf(
  expression: string,
  wanted: string,
  environment: Environment,
  engine: ExpressionEngine,
): string | null {
  const { issues, type } = compile(expression, environment, engine);
  if (issues !== undefined) return issues;
  return type.name === "dyn" || type.name === wanted ? null : `must evaluate to ${wanted} but got ${fullNameOf(type)}`;
}
