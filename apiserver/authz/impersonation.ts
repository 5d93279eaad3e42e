/**
 * Says which rights let a user act as another. The verb `impersonate` allows any request. The constrained modes of
 * KEP-5284 each need a right for the identity, and another for the request that is made with it.
 * @see kubernetes staging/src/k8s.io/apiserver/pkg/endpoints/filters/impersonation
 */
import {
  anonymousName,
  authenticatedGroup,
  nodeOfServiceAccount,
  serviceAccountGroups,
  unauthenticatedGroup,
  type User,
} from "../authn/user.ts";
import { type Attributes, resourceAttributes } from "./attributes.ts";
import { superuserGroup } from "./decide.ts";

export interface Identity {
  readonly user: string;
  readonly uid: string;
  readonly groups: readonly string[];
  readonly extra: Readonly<Record<string, readonly string[]>>;
}

/** A requester who has all the `rights` becomes `user`. */
export interface ImpersonationMode {
  readonly rights: readonly Attributes[];
  readonly user: User;
}

const authentication = "authentication.k8s.io";
const label = "[a-z0-9](?:[-a-z0-9]*[a-z0-9])?";
const subdomain = `${label}(?:\\.${label})*`;
const accountPattern = new RegExp(`^system:serviceaccount:(${label}):(${subdomain})$`);
const nodePattern = new RegExp(`^system:node:(${subdomain})$`);
const extraKeyPattern = new RegExp(`^${subdomain}/[-a-z0-9/._~%!$&'()*+,;=:]+$`);

export function unconstrainedMode(wanted: Identity): ImpersonationMode {
  return { rights: identityRights("impersonate", "", wanted), user: userOf(wanted) };
}

/** Returns the constrained modes that cover the identity, in upstream's order. */
export function constrainedModes(requester: User, wanted: Identity, request: Attributes): ImpersonationMode[] {
  const mode = (name: string, user: User, rightsFor: (verb: string) => Attributes[]) => (
    {
      rights: [{ ...request, verb: `impersonate-on:${name}:${request.verb}` }, ...rightsFor(`impersonate:${name}`)],
      user,
    }
  );
  const ordinary = (name: string) => mode(name, userOf(wanted), (verb) => identityRights(verb, authentication, wanted));
  const extra = Object.entries(wanted.extra);
  const hasOnlyName = wanted.uid === "" && wanted.groups.length === 0 && extra.length === 0;
  if (accountPattern.test(wanted.user)) return hasOnlyName ? [ordinary("serviceaccount")] : [];
  const node = nodePattern.exec(wanted.user)?.[1];
  if (node === undefined) {
    const isAllowable = !wanted.groups.includes("") && !wanted.groups.includes(superuserGroup) &&
      extra.every(([key, values]) => extraKeyPattern.test(key) && !values.includes(""));
    return isAllowable ? [ordinary("user-info")] : [];
  }
  if (!hasOnlyName) return [];
  const asNode = (name: string, nodeName: string) =>
    mode(name, userOf({ ...wanted, groups: ["system:nodes"] }), (verb) => [
      resourceAttributes(verb, { group: authentication, resource: "nodes" }, "", nodeName),
    ]);
  const arbitrary = asNode("arbitrary-node", node);
  return nodeOfServiceAccount(requester) === node ? [asNode("associated-node", "*"), arbitrary] : [arbitrary];
}

/** @param group is the API group in which users, groups and ServiceAccounts are authorized */
function identityRights(verb: string, group: string, { user, uid, groups, extra }: Identity): Attributes[] {
  const [, namespace, account] = accountPattern.exec(user) ?? [];
  return [
    resourceAttributes(
      verb,
      { group, resource: account ? "serviceaccounts" : "users" },
      namespace ?? "",
      account ?? user,
    ),
    ...groups.map((name) => resourceAttributes(verb, { group, resource: "groups" }, "", name)),
    ...Object.entries(extra).flatMap(([key, values]) =>
      values.map((name) => resourceAttributes(verb, { group: authentication, resource: "userextras" }, "", name, key))
    ),
    ...uid === "" ? [] : [resourceAttributes(verb, { group: authentication, resource: "uids" }, "", uid)],
  ];
}

function userOf(wanted: Identity): User {
  return { name: wanted.user, uid: wanted.uid, groups: groupsOf(wanted), extra: wanted.extra };
}

function groupsOf({ user, groups }: Identity): User["groups"] {
  if (user === anonymousName) {
    return groups.includes(unauthenticatedGroup) ? groups : [...groups, unauthenticatedGroup];
  }
  const namespace = accountPattern.exec(user)?.[1];
  if (groups.length === 0 && namespace !== undefined) return serviceAccountGroups(namespace);
  const hasAuthGroup = groups.includes(authenticatedGroup) || groups.includes(unauthenticatedGroup);
  return hasAuthGroup ? groups : [...groups, authenticatedGroup];
}
