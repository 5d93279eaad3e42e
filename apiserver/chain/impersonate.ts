import { badRequest, internalServerError } from "../../api/status.ts";
import { percentDecoded } from "../../base/percent_encoding.ts";
import { hasHeaderWithPrefix } from "../../platform/header_lines.ts";
import { decodeUtf8Header } from "../authn/header_text.ts";
import {
  anonymousName,
  authenticatedGroup,
  serviceAccountGroups,
  unauthenticatedGroup,
  type User,
} from "../authn/user.ts";
import type { Attributes } from "../authz/attributes.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import type { Filter } from "../exchange.ts";
import { decideWhenLoaded, forbiddenError } from "../authz/loaded.ts";

/** Authorizes the user, UID, groups and extras separately, as upstream's endpoints/filters/impersonation does. */
export function impersonate(authorizer: Authorizer): Filter {
  return async (exchange, next) => {
    const impersonated = requestedIdentity(exchange.request.headers);
    if (impersonated === null) return await next(exchange);
    for (const permission of permissionsFor(impersonated)) {
      const { allowed, reason } = await decideWhenLoaded(authorizer, exchange.user, permission);
      if (!allowed) throw forbiddenError(exchange.user, permission, reason);
    }
    exchange.user = {
      name: impersonated.user,
      uid: impersonated.uid,
      groups: groupsOf(impersonated),
      extra: impersonated.extra,
    };
    if (exchange.audit !== undefined) exchange.audit.impersonated = exchange.user;
    // The impersonation headers stay on the request; nothing after this filter reads them.
    return await next(exchange);
  };
}

interface Identity {
  readonly user: string;
  readonly uid: string;
  readonly groups: readonly string[];
  readonly extra: Readonly<Record<string, readonly string[]>>;
}

const prefix = "impersonate-";
const extraPrefix = "impersonate-extra-";

/** Parses the Impersonate-* headers. Returns null if there are none. @throws ApiError 400, 500 */
function requestedIdentity(headers: Headers): Identity | null {
  if (!hasHeaderWithPrefix(headers, prefix)) return null;
  const extra: Record<string, string[]> = Object.create(null);
  for (const [name, value] of headers) {
    if (!name.startsWith(prefix)) continue;
    if (name.startsWith(extraPrefix)) extra[percentDecoded(name.slice(extraPrefix.length))] = valuesOf(value);
    else if (!knownHeaders.has(name)) throw internalServerError(`unknown impersonation header ${name}`);
  }
  const identity = {
    user: textOf(headers.get("impersonate-user") ?? ""),
    uid: textOf(headers.get("impersonate-uid") ?? ""),
    groups: valuesOf(headers.get("impersonate-group") ?? ""),
    extra,
  };
  if (identity.user === "") {
    throw internalServerError(`requested ${referencesText(identity)} without impersonating a user`);
  }
  return identity;
}

const knownHeaders: ReadonlySet<string> = new Set(["impersonate-user", "impersonate-group", "impersonate-uid"]);

/** Repeated headers arrive comma-joined. Splitting a value with a comma is safe, as each part is authorized. */
function valuesOf(header: string): string[] {
  return textOf(header).split(",").map((value) => value.replace(/^[ \t]+|[ \t]+$/g, "")).filter((value) =>
    value !== ""
  );
}

function textOf(header: string): string {
  const text = decodeUtf8Header(header);
  if (text === null) throw badRequest("impersonation headers must be UTF-8");
  return text;
}

type ResourceAttributes = Extract<Attributes, { kind: "resource" }>;

function permissionsFor(wanted: Identity): ResourceAttributes[] {
  const account = serviceAccountOf(wanted.user);
  const permissions = account === null
    ? [right({ resource: "users", name: wanted.user })]
    : [right({ resource: "serviceaccounts", ...account })];
  for (const name of wanted.groups) permissions.push(right({ resource: "groups", name }));
  for (const [key, values] of Object.entries(wanted.extra)) {
    for (const name of values) {
      permissions.push(right({ group: "authentication.k8s.io", resource: "userextras", subresource: key, name }));
    }
  }
  if (wanted.uid !== "") {
    permissions.push(right({ group: "authentication.k8s.io", resource: "uids", name: wanted.uid }));
  }
  return permissions;
}

function right(of: Pick<ResourceAttributes, "resource" | "name"> & Partial<ResourceAttributes>): ResourceAttributes {
  return { kind: "resource", verb: "impersonate", group: "", subresource: "", namespace: "", fields: {}, ...of };
}

function serviceAccountOf(user: string): { namespace: string; name: string } | null {
  const match = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(user);
  return match === null ? null : { namespace: match[1] as string, name: match[2] as string };
}

function groupsOf({ user, groups }: Identity): User["groups"] {
  if (user === anonymousName) {
    return groups.includes(unauthenticatedGroup) ? groups : [...groups, unauthenticatedGroup];
  }
  const account = serviceAccountOf(user);
  if (groups.length === 0 && account !== null) return serviceAccountGroups(account.namespace);
  const hasAuthGroup = groups.includes(authenticatedGroup) || groups.includes(unauthenticatedGroup);
  return hasAuthGroup ? groups : [...groups, authenticatedGroup];
}

/** Formats the impersonated attributes as Go prints ObjectReferences, for upstream's error message. */
function referencesText({ groups, extra, uid }: Identity): string {
  const authentication = "authentication.k8s.io/v1";
  const references = [
    ...groups.map((group) => `{Group  ${group}    }`),
    ...Object.entries(extra).flatMap(([key, values]) =>
      values.map((value) => `{UserExtra  ${value}  ${authentication}  ${key}}`)
    ),
    ...(uid === "" ? [] : [`{UID  ${uid}  ${authentication}  }`]),
  ];
  return `[${references.join(" ")}]`;
}
