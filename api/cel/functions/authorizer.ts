import { dns1123LabelProblems, dns1123SubdomainProblems } from "../../names.ts";
import { type AuthorizerQuery, AuthorizerValue, CelError, type Value } from "../values.ts";
import { stringArgument, throwNoSuchOverload } from "./arguments.ts";
import type { Functions } from "./types.ts";

function authorizerQueryOf<K extends AuthorizerQuery["kind"]>(
  args: readonly Value[],
  kind: K,
): AuthorizerQuery & { readonly kind: K } {
  const [value] = args;
  if (!(value instanceof AuthorizerValue) || value.question.kind !== kind) return throwNoSuchOverload();
  return value.question as AuthorizerQuery & { readonly kind: K };
}

function nonBlankArgument(args: readonly Value[], what: string): string {
  const text = stringArgument(args, 1);
  if (text.trim() === "") throw new CelError(`${what} must not be empty`);
  return text;
}

/** Returns a CEL method that sets one field of a resource authorization check. */
const narrow = (field: "subresource" | "namespace" | "name") => (args: readonly Value[]): Value => {
  const { ask, of } = authorizerQueryOf(args, "resource");
  return new AuthorizerValue({ kind: "resource", ask, of: { ...of, [field]: stringArgument(args, 1) } });
};

/** The CEL `authorizer` library, which checks the requester's permissions. @see apiserver pkg/cel/library/authz.go */
export const authorizerFunctions: Functions = {
  "_.path": (args) => {
    const { ask } = authorizerQueryOf(args, "authorizer");
    return new AuthorizerValue({ kind: "path", ask, path: nonBlankArgument(args, "path") });
  },
  "_.group": (args) => {
    const { ask } = authorizerQueryOf(args, "authorizer");
    return new AuthorizerValue({ kind: "group", ask, group: stringArgument(args, 1) });
  },
  "_.serviceAccount": (args) => {
    const { ask, own } = authorizerQueryOf(args, "authorizer");
    const account = { namespace: stringArgument(args, 1), name: stringArgument(args, 2) };
    if (dns1123SubdomainProblems(account.name).length > 0) throw new CelError("Invalid service account name");
    if (dns1123LabelProblems(account.namespace).length > 0) throw new CelError("Invalid service account namespace");
    return new AuthorizerValue({
      kind: "authorizer",
      own,
      ask: (verb, about, other) => ask(verb, about, other ?? account),
    });
  },
  // Selectors are ignored: checking access to all objects is never more permissive.
  "_.fieldSelector": (args) => new AuthorizerValue(authorizerQueryOf(args, "resource")),
  "_.labelSelector": (args) => new AuthorizerValue(authorizerQueryOf(args, "resource")),
  "_.resource": (args) => {
    const { ask, group } = authorizerQueryOf(args, "group");
    const of = { group, resource: nonBlankArgument(args, "resource"), subresource: "", namespace: "", name: "" };
    return new AuthorizerValue({ kind: "resource", ask, of });
  },
  "_.subresource": narrow("subresource"),
  "_.namespace": narrow("namespace"),
  "_.name": narrow("name"),
  "_.check": (args, budget) => {
    // This is upstream's cost. It is high because a check may scan every role.
    budget.spend(350_000);
    const [value] = args;
    const it = value instanceof AuthorizerValue ? value.question : throwNoSuchOverload();
    if (it.kind !== "path" && it.kind !== "resource") return throwNoSuchOverload();
    const decision = it.ask(stringArgument(args, 1), it.kind === "path" ? it.path : it.of);
    return new AuthorizerValue({ kind: "decision", ...decision });
  },
  "_.allowed": (args) => authorizerQueryOf(args, "decision").allowed,
  "_.reason": (args) => authorizerQueryOf(args, "decision").reason,
  // Authorization reads only the watch cache, so it never fails.
  "_.errored": (args) => authorizerQueryOf(args, "decision") === undefined,
  "_.error": (args) => authorizerQueryOf(args, "decision") === undefined ? "error" : "",
};
