import { type AuthorizerQuery, AuthorizerValue, type Value } from "../values.ts";
import { noOverload, textAt } from "./arguments.ts";
import type { Functions } from "./types.ts";

function authorizerQueryOf<K extends AuthorizerQuery["kind"]>(
  args: readonly Value[],
  kind: K,
): AuthorizerQuery & { readonly kind: K } {
  const [value] = args;
  if (!(value instanceof AuthorizerValue) || value.question.kind !== kind) return noOverload();
  return value.question as AuthorizerQuery & { readonly kind: K };
}

/** Narrows a resource check. */
const narrow = (field: "subresource" | "namespace" | "name") => (args: readonly Value[]): Value => {
  const { ask, of } = authorizerQueryOf(args, "resource");
  return new AuthorizerValue({ kind: "resource", ask, of: { ...of, [field]: textAt(args, 1) } });
};

/** The CEL `authorizer` library, which checks the requester's permissions. @see apiserver pkg/cel/library/authz.go */
export const authorizerFunctions: Functions = {
  "_.path": (args) => {
    const { ask } = authorizerQueryOf(args, "authorizer");
    return new AuthorizerValue({ kind: "path", ask, path: textAt(args, 1) });
  },
  "_.group": (args) => {
    const { ask } = authorizerQueryOf(args, "authorizer");
    return new AuthorizerValue({ kind: "group", ask, group: textAt(args, 1) });
  },
  "_.serviceAccount": (args) => {
    const { ask, own } = authorizerQueryOf(args, "authorizer");
    const account = { namespace: textAt(args, 1), name: textAt(args, 2) };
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
    const of = { group, resource: textAt(args, 1), subresource: "", namespace: "", name: "" };
    return new AuthorizerValue({ kind: "resource", ask, of });
  },
  "_.subresource": narrow("subresource"),
  "_.namespace": narrow("namespace"),
  "_.name": narrow("name"),
  "_.check": (args, budget) => {
    // This is upstream's cost. It is high because a check may scan every role.
    budget.spend(350_000);
    const [value] = args;
    const it = value instanceof AuthorizerValue ? value.question : noOverload();
    if (it.kind !== "path" && it.kind !== "resource") return noOverload();
    const decision = it.ask(textAt(args, 1), it.kind === "path" ? it.path : it.of);
    return new AuthorizerValue({ kind: "decision", ...decision });
  },
  "_.allowed": (args) => authorizerQueryOf(args, "decision").allowed,
  "_.reason": (args) => authorizerQueryOf(args, "decision").reason,
  // Authorization reads only the watch cache, so it never fails.
  "_.errored": (args) => authorizerQueryOf(args, "decision") === undefined,
  "_.error": (args) => authorizerQueryOf(args, "decision") === undefined ? "error" : "",
};
