import { accountParameter } from "../../api/controller_accounts.ts";
import { unauthorized } from "../../api/status.ts";
import type { AnonymousAuthConfig } from "../authn/configuration.ts";
import { controllerManagerName, withControllerAccount } from "../authn/controller_account.ts";
import { hasIdentityHeaders, untrustedHeadersError, userInHeaders } from "../authn/request_headers.ts";
import { anonymous, type User, userOfCertificate } from "../authn/user.ts";
import { webSocketToken } from "../authn/websocket_token.ts";
import { isPublicPath } from "../authz/decide.ts";
import type { Exchange, Filter } from "../exchange.ts";

/** Resolves to the token's user, or to null if the token is not valid for this API. */
export type TokenReviewer = (token: string) => Promise<User | null>;

/**
 * Authenticates by front proxy headers, then client certificate, then bearer token, as upstream. An invalid token
 * without a certificate is rejected even where anonymous access is allowed.
 * A front proxy's certificate alone identifies no user.
 * @param proxyNames the allowed common names of a front proxy; empty allows any
 */
export function authenticate(
  review: TokenReviewer,
  proxyNames: readonly string[],
  anonymousConfig?: AnonymousAuthConfig,
): Filter {
  return async (exchange, next) => {
    const proxied = userInHeaders(exchange, proxyNames);
    const user = proxied ?? await identify(exchange, review, anonymousConfig);
    if (user === null) throw unauthorized();
    if (proxied === null && hasIdentityHeaders(exchange.request.headers)) throw untrustedHeadersError();
    exchange.user = user.name === controllerManagerName
      ? withControllerAccount(user, exchange.request.headers.get("accept")?.split(accountParameter)[1])
      : user;
    return await next(exchange);
  };
}

async function identify(
  exchange: Exchange,
  review: TokenReviewer,
  anonymousConfig: AnonymousAuthConfig | undefined,
): Promise<User | null> {
  const { peer } = exchange.context;
  if (peer !== null) return userOfCertificate(peer);
  const header = exchange.request.headers.get("authorization");
  if (header !== null && header.trim() !== "") {
    const token = /^bearer ([^\s]+)$/i.exec(header.trim())?.[1];
    return token === undefined ? null : await review(token);
  }
  const token = webSocketToken(exchange.request.headers);
  if (token !== null) return token === "" ? null : await review(token);
  return mayBeAnonymous(exchange.url.pathname, anonymousConfig) ? anonymous : null;
}

function mayBeAnonymous(path: string, anonymousConfig: AnonymousAuthConfig | undefined): boolean {
  if ((anonymousConfig === undefined || anonymousConfig.health === true) && isPublicPath(path)) return true;
  return anonymousConfig?.enabled === true &&
    (anonymousConfig.paths.length === 0 || anonymousConfig.paths.includes(path));
}
