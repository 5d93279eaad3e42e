import type { Variable } from "../../../api/gen/types.ts";
import { namespaces } from "../../../api/resources.ts";
import { serviceAccountUser } from "../../authn/user.ts";
import { resourceAttributes } from "../../authz/attributes.ts";
import { CostBudget } from "../../../api/cel/budget.ts";
import { evaluate, type Scope, scopeOf } from "../../../api/cel/evaluate.ts";
import type { ExpressionEngine } from "../../../api/cel/expressions.ts";
import { type Authorize, AuthorizerValue, CelError, fromJson, type Value } from "../../../api/cel/values.ts";
import { PatternError } from "../../../api/cel/patterns.ts";
import { limits } from "../../limits.ts";
import type { WriteContext } from "../../registry/context.ts";
import { admissionRequest } from "../webhooks/call.ts";
import type { AdmissionAttributes, AdmissionDeps } from "../plugin.ts";

/** The variables that every policy's expressions may name. They are built once for each write. */
export type CelInputs = Readonly<Record<string, Value>>;

export function celInputsOf(needs: AdmissionDeps, context: WriteContext, it: AdmissionAttributes): CelInputs {
  const namespace = it.namespace === "" ? undefined : needs.strategy(namespaces).cache.get("", it.namespace);
  return {
    object: fromJson(it.object),
    oldObject: fromJson(it.old),
    request: fromJson(admissionRequest({ ...it, object: null, old: null }, context, "")),
    namespaceObject: fromJson(namespace?.parsed ?? null),
    authorizer: celAuthorizerOf(needs, context, it),
  };
}

/** Builds the CEL variable `authorizer`, which checks the permissions of the requesting user. */
export function celAuthorizerOf(
  needs: AdmissionDeps,
  { user }: WriteContext,
  it: AdmissionAttributes,
): AuthorizerValue {
  const { info, subresource, namespace, name } = it;
  const authorize: Authorize = (verb, about, account) => {
    const attributes = typeof about === "string"
      ? { kind: "path", verb, path: about } as const
      : { ...resourceAttributes(verb, about, about.namespace, about.name), subresource: about.subresource };
    return needs.authorizer.decide(
      account ? serviceAccountUser(account.namespace, account.name, "", { id: "" }) : user,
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
    const value = this.#compute(expression);
    this.set(name, value);
    return value;
  }

  override has(name: string): boolean {
    return this.#expressions.has(name);
  }
}

/**
 * Returns a function that evaluates one policy's expressions under a shared cost budget. That function throws CelError
 * or PatternError.
 */
export function createPolicyEvaluator(
  variables: readonly Variable[] | undefined,
  sources: CelInputs,
  params: unknown,
  engine: ExpressionEngine,
): (expression: string) => Value {
  const budget = new CostBudget(limits.celObjectBudget);
  // A stored policy may lack an expression, which then fails as an empty one does.
  const run = (expression = ""): Value => evaluate(engine.parse(expression), scope, budget, engine);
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
