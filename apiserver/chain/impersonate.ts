import { type ApiError, badRequest, internalServerError } from "../../api/status.ts";
import type { Features } from "../../api/versions/mod.ts";
import { percentDecoded } from "../../base/percent_encoding.ts";
import { hasHeaderWithPrefix, headerLines } from "../../platform/header_lines.ts";
import { decodeUtf8Header } from "../authn/header_text.ts";
import type { User } from "../authn/user.ts";
import { attributesOf } from "../authz/attributes.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import { constrainedModes, type Identity, type ImpersonationMode, unconstrainedMode } from "../authz/impersonation.ts";
import { decideWhenLoaded, forbiddenError } from "../authz/loaded.ts";
import type { Exchange, Filter } from "../exchange.ts";

/** Lets a request act as the identity in its Impersonate-* headers, if some mode of impersonation allows that. */
export function impersonate(authorizer: Authorizer, features: Features): Filter {
  const isConstrained = features.has("ConstrainedImpersonation");
  return async (exchange, next) => {
    const wanted = requestedIdentity(exchange.request.headers, isConstrained);
    if (wanted === null) return await next(exchange);
    const modes = isConstrained ? constrainedModes(exchange.user, wanted, attributesOf(exchange.info)) : [];
    exchange.user = await firstAllowed(authorizer, exchange, [...modes, unconstrainedMode(wanted)]);
    if (exchange.audit !== undefined) exchange.audit.impersonated = exchange.user;
    // The impersonation headers stay on the request; nothing after this filter reads them.
    return await next(exchange);
  };
}

/** @throws ApiError 403 for the first mode of whose rights the user has some, or else for the last mode */
async function firstAllowed(authorizer: Authorizer, { user }: Exchange, modes: ImpersonationMode[]): Promise<User> {
  let refusal: ApiError | undefined;
  for (const mode of modes) {
    const decisions = await Promise.all(mode.rights.map((right) => decideWhenLoaded(authorizer, user, right)));
    const at = decisions.findIndex(({ allowed }) => !allowed);
    const lacking = mode.rights[at];
    if (lacking === undefined) return mode.user;
    if (at > 0 || mode === modes.at(-1)) refusal ??= forbiddenError(user, lacking, decisions[at]?.reason ?? "");
  }
  throw refusal;
}

const prefix = "impersonate-";
const extraPrefix = "impersonate-extra-";

/**
 * Parses the Impersonate-* headers. Each line is one value, even if it has commas, as the names of LDAP groups do.
 * Returns null if there are none.
 * @throws ApiError 400, 500
 */
function requestedIdentity(headers: Headers, isConstrained: boolean): Identity | null {
  if (!hasHeaderWithPrefix(headers, prefix)) return null;
  const extra: Record<string, string[]> = Object.create(null);
  const values: Record<string, string[]> = { "impersonate-user": [], "impersonate-uid": [], "impersonate-group": [] };
  for (const [header, value] of headerLines(headers) ?? headers) {
    const name = header.toLowerCase();
    if (!name.startsWith(prefix)) continue;
    const list = name.startsWith(extraPrefix)
      ? extra[percentDecoded(name.slice(extraPrefix.length))] ??= []
      : values[name];
    if (list === undefined) throw internalServerError(`unknown impersonation header ${name}`);
    list.push(textOf(value));
  }
  const identity = {
    user: values["impersonate-user"]?.[0] ?? "",
    uid: values["impersonate-uid"]?.[0] ?? "",
    groups: values["impersonate-group"] ?? [],
    extra,
  };
  if (identity.user !== "") return identity;
  const message = `requested ${referencesText(identity)} without impersonating a user`;
  throw isConstrained ? badRequest(message) : internalServerError(message);
}

function textOf(header: string): string {
  const text = decodeUtf8Header(header);
  if (text === null) throw badRequest("impersonation headers must be UTF-8");
  return text;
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
