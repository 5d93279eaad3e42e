import type { KubeObject } from "../../api/meta.ts";
import { badRequest, serviceUnavailable } from "../../api/status.ts";
import { nodeOfUser, type User } from "../authn/user.ts";
import type { PolicyRule } from "../authz/policy_rule.ts";
import { rulesFor } from "../authz/rbac.ts";
import { getPath, type Json, text } from "../../api/json_value.ts";
import type { Authorizer } from "../authz/authorizer.ts";

type Deps = { readonly authorizer: Authorizer };

/** Lists the user's RBAC rules in a namespace. Node authorizer grants are omitted, because they depend on pods. */
export async function reviewRules(registry: Deps, user: User, review: KubeObject): Promise<Json> {
  const namespace = text(getPath(review, "spec", "namespace"));
  if (namespace === "") throw badRequest("no namespace on request");
  if (!(await registry.authorizer.whenLoaded())) throw serviceUnavailable("the roles are not loaded yet", 1);
  const { rules, error } = rulesFor(registry.authorizer.policy, user, namespace);
  const isNode = nodeOfUser(user) !== null;
  const errors = [...(isNode ? ["node authorizer does not support user rule resolution"] : []), error]
    .filter((it) => it !== "");
  return {
    resourceRules: rules.filter((rule) => rule.resources.length > 0).map(resourceRule),
    nonResourceRules: rules.filter((rule) => rule.nonResourceURLs.length > 0)
      .map(({ verbs, nonResourceURLs }) => ({ verbs, nonResourceURLs })),
    incomplete: errors.length > 0,
    ...(errors.length > 0 ? { evaluationError: errors.join(", ") } : {}),
  };
}

function resourceRule({ verbs, apiGroups, resources, resourceNames }: PolicyRule): Json {
  return { verbs, apiGroups, resources, ...(resourceNames.length > 0 ? { resourceNames } : {}) };
}
