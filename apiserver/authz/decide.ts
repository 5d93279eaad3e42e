import { nodeOfUser, type User } from "../authn/user.ts";
import type { Attributes, Decision } from "./attributes.ts";
import { authorizeNodeRequest, type NodeView } from "./node.ts";
import { authorizeByRbac, type Policy } from "./rbac.ts";

/** Members of this group bypass RBAC and may do everything. */
export const superuserGroup = "system:masters";

const allow: Decision = { allowed: true, reason: "" };

/** Everyone may read these paths, authenticated or not, even before any role exists. */
const publicPaths: ReadonlySet<string> = new Set(["/healthz", "/livez", "/readyz", "/version"]);

/**
 * Authorizes a request. Superusers may do everything, kubelets what the Node authorizer grants, and everyone what their
 * roles grant. The function is pure: facts about pods come through `view`, and roles and bindings in `policy`.
 */
export function decide(user: User, it: Attributes, view: NodeView, policy: Policy): Decision {
  if (user.groups.includes(superuserGroup)) return allow;
  if (it.kind === "path" && (it.verb === "get" || it.verb === "head") && isPublicPath(it.path)) return allow;
  const node = nodeOfUser(user);
  const byNode = node !== null && it.kind === "resource" ? authorizeNodeRequest(node, it, view) : undefined;
  if (byNode?.allowed === true) return byNode;
  const byRole = authorizeByRbac(policy, user, it);
  if (byRole.allowed || byNode === undefined) return byRole;
  return { allowed: false, reason: [byNode.reason, byRole.reason].filter((reason) => reason !== "").join("\n") };
}

export function isPublicPath(path: string): boolean {
  return publicPaths.has(path);
}
