import { decodeBase64 } from "../../base/base64.ts";
import type { KubeObject } from "../../api/meta.ts";
import { secrets } from "../../api/resources.ts";
import { parseTime } from "../../api/time.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import { getPath, text } from "../../api/json_value.ts";
import type { Clock } from "../../platform/mod.ts";
import type { ObjectDeps } from "../registry/context.ts";
import { parseCached } from "../watchcache/cached.ts";
import { equalSecret } from "./equal_secret.ts";
import type { TokenAuthenticator } from "./token_authenticator.ts";
import { authenticatedGroup } from "./user.ts";

const tokenPattern = /^([a-z0-9]{6})\.([a-z0-9]{16})$/;
const groupPattern = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;
const namespace = "kube-system";
const secretType = "bootstrap.kubernetes.io/token";

/**
 * Authenticates bootstrap tokens (`ID.SECRET`), which new nodes use to request their first certificate. Their Secrets
 * (`bootstrap-token-ID` in kube-system) are read from the watch cache, so a new token may be rejected for a few
 * milliseconds.
 * @see kubernetes docs "Authenticating with Bootstrap Tokens"; plugin/pkg/auth/authenticator/token/bootstrap
 */
export function bootstrapTokenAuthenticator(
  registry: Pick<ObjectDeps, "strategy"> & { readonly clock: Clock },
): TokenAuthenticator {
  return (token, audiences) => {
    const [, id = "", secret = ""] = tokenPattern.exec(token) ?? [];
    if (id === "") return Promise.resolve(null);
    const cached = registry.strategy(secrets).cache.get(namespace, `bootstrap-token-${id}`);
    const groups = cached === undefined ? null : groupsOf(parseCached(cached), id, secret, registry.clock.now());
    if (groups === null) return Promise.resolve(null);
    const user = {
      name: `system:bootstrap:${id}`,
      uid: "",
      groups: ["system:bootstrappers", ...groups, authenticatedGroup],
    };
    return Promise.resolve({ user, audiences });
  };
}

/** Returns the token's extra groups, or null if it is invalid or expired. @param now ms since the epoch */
function groupsOf(object: KubeObject, id: string, secret: string, now: number): string[] | null {
  const data = (key: string) => fromUtf8(decodeBase64(text(getPath(object, "data", key))) ?? new Uint8Array(0));
  if (text(getPath(object, "type")) !== secretType || object.metadata?.deletionTimestamp !== undefined) return null;
  if (data("token-id") !== id || !equalSecret(data("token-secret"), secret)) return null;
  const expiration = data("expiration");
  if (expiration !== "" && !((parseTime(expiration) ?? 0) > now)) return null;
  if (data("usage-bootstrap-authentication") !== "true") return null;
  const extra = data("auth-extra-groups");
  const groups = extra === "" ? [] : extra.split(",");
  return groups.every((group) => groupPattern.test(group)) ? groups : null;
}
