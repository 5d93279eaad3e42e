import type { MatchCondition, Variable } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { apparentUser, serviceAccountUser } from "../../authn/user.ts";
import { resourceAttributes } from "../../authz/attributes.ts";
import { evaluate, type Scope, scopeOf } from "../../../api/cel/evaluate.ts";
import type { ExpressionEngine } from "../../../api/cel/expressions.ts";
import { type Authorize, AuthorizerValue, CelError, fromJson, type Value } from "../../../api/cel/values.ts";
import { PatternError } from "../../../api/cel/patterns.ts";
import { withGoNulls, withGoNullsIfUnset } from "../../../api/nulls.ts";
import { limits } from "../../limits.ts";
import type { WriteContext } from "../../registry/context.ts";
import { admissionRequest, requestNamespace } from "../webhooks/call.ts";
import type { AdmissionAttributes, AdmissionDeps, DynamicWrite } from "../plugin.ts";
import { SharedBudget, SharedBudgetError } from "./budget.ts";

/** The variables that every policy's expressions may name. They are built once for each write. */
export interface CelInputs {
  readonly ofExpressions: Readonly<Record<string, Value>>;
  /** As upstream, match conditions see no namespace, and the version of the request even if the object is converted. */
  readonly ofConditions: Readonly<Record<string, Value>>;
}

export function celInputsOf(needs: AdmissionDeps, context: WriteContext, it: DynamicWrite): CelInputs {
  const requestFor = (info: AdmissionAttributes["info"]) =>
    fromJson(admissionRequest({ ...it, info, object: null, old: null }, context, ""));
  // A subresource's object of another kind does not have the resource's fields.
  const type = it.kind === undefined ? it.info.type : "";
  const ofExpressions = {
    object: fromJson(withGoNullsIfUnset(it.object, type, needs.features)),
    oldObject: fromJson(withGoNulls(it.old, type, needs.features)),
    request: requestFor(it.info),
    namespaceObject: fromJson(it.namespaceObject && visibleNamespace(it.namespaceObject)),
    authorizer: celAuthorizerOf(needs, context, it),
  };
  const request = it.requested === undefined ? ofExpressions.request : requestFor(it.requested);
  return { ofExpressions, ofConditions: { ...ofExpressions, request, namespaceObject: fromJson(null) } };
}

/** Leaves out the fields that upstream's `CreateNamespaceObject` does not copy. */
function visibleNamespace({ apiVersion: _version, kind: _kind, ...namespace }: KubeObject): KubeObject {
  const { managedFields: _managers, ownerReferences: _owners, ...metadata } = namespace.metadata ?? {};
  return { ...namespace, metadata };
}

/** Builds the CEL variable `authorizer`, which checks the permissions of the requesting user. */
function celAuthorizerOf(
  needs: AdmissionDeps,
  { user }: WriteContext,
  it: AdmissionAttributes,
): AuthorizerValue {
  const { info, subresource, name } = it;
  const namespace = requestNamespace(it);
  const authorize: Authorize = (verb, about, account) => {
    const attributes = typeof about === "string"
      ? { kind: "path", verb, path: about } as const
      : { ...resourceAttributes(verb, about, about.namespace, about.name), subresource: about.subresource };
    return needs.authorizer.decide(
      account ? serviceAccountUser(account.namespace, account.name, "", { id: "" }) : apparentUser(user),
      attributes,
    );
  };
  const requestResource = { group: info.group, resource: info.resource, subresource, namespace, name };
  return new AuthorizerValue({ kind: "authorizer", ask: authorize, own: requestResource });
}

/** A map of policy variables that evaluates each one lazily and caches the result. */
class Variables extends Map<string, Value> {
  readonly #compute: (expression: string) => Value;
  readonly #expressions: ReadonlyMap<string, string>;

  constructor(variables: readonly Variable[], compute: (expression: string) => Value) {
    super();
    this.#compute = compute;
    this.#expressions = new Map(variables.map(({ name, expression }) => [name, expression]));
  }

  override get(name: string): Value | undefined {
    const cachedValue = super.get(name);
    const expression = this.#expressions.get(name);
    if (cachedValue !== undefined || expression === undefined) return cachedValue;
    try {
      const value = this.#compute(expression);
      this.set(name, value);
      return value;
    } catch (error) {
      // The error keeps its class, by which the evaluator knows an exhausted budget.
      if (error instanceof CelError) {
        error.message = `composited variable "${name}" fails to evaluate: ${error.message}`;
      }
      throw error;
    }
  }

  override has(name: string): boolean {
    return this.#expressions.has(name);
  }
}

/**
 * Returns a function that evaluates one policy's expressions under a shared cost budget, of which each may use a
 * part. That function throws CelError, PatternError or SharedBudgetError.
 */
export function createPolicyEvaluator(
  variables: readonly Variable[] | undefined,
  sources: CelInputs["ofExpressions"],
  params: unknown,
  engine: ExpressionEngine,
  total: SharedBudget = new SharedBudget(),
): (expression: string) => Value {
  // A stored policy may lack an expression, which then fails as an empty one does.
  function run(expression = ""): Value {
    return total.charge((budget) => evaluate(engine.parse(expression), scope, budget, engine));
  }
  const scope: Scope = scopeOf({
    ...sources,
    params: fromJson(params),
    variables: new Variables(variables ?? [], run),
  });
  return run;
}

/** Formats an expression's evaluation error. Rethrows any other kind of error. */
export function evaluationErrorText(error: unknown, expression: string): string {
  if (!(error instanceof CelError || error instanceof PatternError)) throw error;
  return `expression '${expression}' resulted in error: ${error.message}`;
}

/**
 * Returns whether all match conditions hold, or the text of their errors. A false one outweighs any error but that of
 * their shared budget, so all are evaluated.
 */
export function evaluateConditions(
  { matchConditions = [] }: { readonly matchConditions?: readonly MatchCondition[] },
  sources: CelInputs,
  params: unknown,
  engine: ExpressionEngine,
): boolean | string {
  if (matchConditions.length === 0) return true;
  const run = createPolicyEvaluator([], sources.ofConditions, params, engine, new SharedBudget(limits.celMatchBudget));
  const errors = new Set<string>();
  let isMatch = true;
  for (const { expression } of matchConditions) {
    try {
      if (run(expression) !== true) isMatch = false;
    } catch (error) {
      if (error instanceof SharedBudgetError) return error.message;
      errors.add(evaluationErrorText(error, expression));
    }
  }
  if (!isMatch) return false;
  const text = [...errors].join(", ");
  return errors.size === 0 || (errors.size === 1 ? text : `[${text}]`);
}
