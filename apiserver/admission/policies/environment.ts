/** The CEL types of the variables in admission expressions. @see apiserver pkg/admission/plugin/cel */
import type { Environment } from "../../../api/cel/check.ts";
import { compile } from "../../../api/cel/compile.ts";
import type { ExpressionEngine } from "../../../api/cel/expressions.ts";
import { libraryType } from "../../../api/cel/signatures.ts";
import { bool, dyn, int, listOf, mapOf, string, structType, timestamp, type Type } from "../../../api/cel/types.ts";
import type { Variable } from "../../../api/gen/types.ts";

/** @param texts the names of the fields that are strings */
function kubernetesType(name: string, texts: string, others: Readonly<Record<string, Type>> = {}): Type {
  const fields = (texts.match(/\w+/g) ?? []).map((field) => [field, string] as const);
  return structType(`kubernetes.${name}`, { ...Object.fromEntries(fields), ...others });
}

const kind = kubernetesType("GroupVersionKind", "group version kind");
const resource = kubernetesType("GroupVersionResource", "group version resource");

const request = kubernetesType("AdmissionRequest", "subResource requestSubResource name namespace operation", {
  kind,
  requestKind: kind,
  resource,
  requestResource: resource,
  userInfo: kubernetesType("UserInfo", "username uid", {
    groups: listOf(string),
    extra: mapOf(string, listOf(string)),
  }),
  dryRun: bool,
  options: dyn,
});

const namespaceObject = kubernetesType("Namespace", "", {
  metadata: kubernetesType("NamespaceMetadata", "name generateName namespace UID resourceVersion", {
    labels: mapOf(string, string),
    annotations: mapOf(string, string),
    creationTimestamp: timestamp,
    deletionTimestamp: timestamp,
    deletionGracePeriodSeconds: int,
    generation: int,
    finalizers: listOf(string),
  }),
  spec: kubernetesType("NamespaceSpec", "", { finalizers: listOf(string) }),
  status: kubernetesType("NamespaceStatus", "phase", {
    conditions: listOf(
      kubernetesType("NamespaceCondition", "status type message reason", { lastTransitionTime: timestamp }),
    ),
  }),
});

export const requestVariables: Environment["variables"] = { object: dyn, oldObject: dyn, request, namespaceObject };

export const authorizerVariables: Environment["variables"] = {
  "authorizer": libraryType("Authorizer"),
  "authorizer.requestResource": libraryType("ResourceCheck"),
};

export const jsonPatchType = structType("JSONPatch", { op: string, from: string, path: string, value: dyn });
export const applyConfigurationType: Type = { name: "Object", params: [], field: () => dyn };

/** These types and extensions exist only in a mutation's expression. */
export const mutationTypes: Omit<Environment, "variables"> = {
  extensions: ["jsonpatch.escapeKey"],
  messageType: (name) =>
    name === "JSONPatch" ? jsonPatchType : /^Object(\.|$)/.test(name) ? { ...applyConfigurationType, name } : undefined,
};

/**
 * Returns the CEL type of `variables`. Each variable can reference the earlier ones.
 * @param visit called with each expression and the environment in which it compiles
 */
export function variablesType(
  list: readonly Variable[],
  given: Environment["variables"],
  engine: ExpressionEngine,
  visit?: (expression: string, environment: Environment, index: number) => void,
): Type {
  const types = new Map<string, Type>();
  const variables: Type = { name: "kubernetes.variables", params: [], field: (name) => types.get(name) };
  const environment = { variables: { ...given, ...authorizerVariables, variables } };
  for (const [index, { name, expression }] of list.entries()) {
    visit?.(expression, environment, index);
    if (expression.trim() !== "") types.set(name, declarable(compile(expression, environment, engine).type));
  }
  return variables;
}

/** A variable keeps the type of a scalar, list or map; anything else is dyn. */
function declarable({ name, params }: Type): Type {
  const isDeclarable = /^(bool|bytes|double|duration|u?int|null|string|timestamp|list|map)$/.test(name);
  return isDeclarable ? { name, params: params.map(declarable) } : dyn;
}
