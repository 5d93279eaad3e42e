import { nodes, pods, type ResourceInfo, secrets, serviceAccounts } from "../../api/resources.ts";
import { getPath } from "../../api/json_value.ts";
import { invalidSinceLabel } from "../../api/legacy_tokens.ts";
import type { KubeObject } from "../../api/meta.ts";
import { parseTime } from "../../api/time.ts";
import type { Clock } from "../../platform/mod.ts";
import { limits } from "../limits.ts";
import type { ServiceAccountTokenIssuer, TokenClaims } from "./service_account_tokens.ts";
import { type TokenAuthenticator, TokenError } from "./token_authenticator.ts";

interface Lookup {
  readonly tokens: ServiceAccountTokenIssuer;
  readonly clock: Clock;
  /** Finds an object, falling back to the store because it may be too new to be in the cache. */
  find(info: ResourceInfo, namespace: string, name: string): Promise<Readonly<KubeObject> | null>;
  /** Records that the legacy token in the Secret was used. Never rejects. */
  noteUse(secret: Readonly<KubeObject>): Promise<void>;
}

/**
 * Authenticates ServiceAccount tokens. Signature checks are cached briefly. The account and the bound pod are looked up
 * on every call, so deleting either revokes the token.
 */
export function serviceAccountAuthenticator(lookup: Lookup): TokenAuthenticator {
  const tokenCache = new Map<string, { at: number; wallAt: number; claims: TokenClaims | null }>();
  return async (token, audiences) => {
    const now = lookup.clock.monotonic();
    // Only TokenReviews use other audiences. Their JSON cache keys cannot collide with a valid token.
    const key = audiences.length === 1 && audiences[0] === lookup.tokens.issuer
      ? token
      : JSON.stringify([token, ...audiences]);
    let entry = tokenCache.get(key);
    // Also compare wall-clock time, because a clock step changes which tokens are valid.
    const wallAt = lookup.clock.now();
    if (entry === undefined || Math.max(now - entry.at, Math.abs(wallAt - entry.wallAt)) > limits.tokenCacheMs) {
      entry = { at: now, wallAt, claims: await lookup.tokens.verify(token, wallAt, [...audiences]) };
      // Reinsert the entry so that the Map's first key is always the oldest.
      tokenCache.delete(key);
      tokenCache.set(key, entry);
      if (tokenCache.size > limits.tokenCacheEntries) tokenCache.delete(tokenCache.keys().next().value as string);
    }
    const { claims } = entry;
    if (claims === null) return null;
    if (!(await boundObjectsExist(lookup, claims))) throw new TokenError("service account token has been invalidated");
    await checkLegacy(lookup, claims);
    return { user: claims.user, audiences: audiences.filter((it) => claims.audiences.includes(it)) };
  };
}

/**
 * Records a legacy token's use, even if rejected, so that its Secret is not cleaned up.
 * @throws TokenError if the Secret is marked invalid
 */
async function checkLegacy(
  { find, noteUse }: Lookup,
  { namespace, secret, serviceAccount }: TokenClaims,
): Promise<void> {
  const tokenSecret = secret && await find(secrets, namespace, secret.name);
  if (!tokenSecret || getPath(tokenSecret, "type") !== "kubernetes.io/service-account-token") return;
  await noteUse(tokenSecret);
  if (!tokenSecret.metadata?.labels?.[invalidSinceLabel]) return;
  throw new TokenError(
    `the token in secret ${namespace}/${secret.name} for service account ${namespace}/${serviceAccount.name} ` +
      `has been marked invalid. Remove the '${invalidSinceLabel}' label from the secret to allow it again`,
  );
}

/** Upstream accepts a token for this long after the `deletionTimestamp` of its object. */
const deletionLeewayMs = 60_000;

/** Returns whether the ServiceAccount and the object that the token is bound to still exist. */
async function boundObjectsExist({ find, clock }: Lookup, claims: TokenClaims): Promise<boolean> {
  const { namespace, serviceAccount, secret, node, user: { pod } } = claims;
  const uidOf = async (info: ResourceInfo, namespace: string, name: string) => {
    const { uid, deletionTimestamp } = (await find(info, namespace, name))?.metadata ?? {};
    // A finalizer may keep a deleted object for ever, and must not keep its tokens valid.
    const deletedAt = deletionTimestamp === undefined ? undefined : parseTime(deletionTimestamp);
    return deletedAt !== undefined && deletedAt + deletionLeewayMs < clock.now() ? undefined : uid;
  };
  if (await uidOf(serviceAccounts, namespace, serviceAccount.name) !== serviceAccount.uid) return false;
  if (secret !== undefined) return await uidOf(secrets, namespace, secret.name) === secret.uid;
  // A pod's token names its node, but is not bound to it.
  if (pod !== undefined) return await uidOf(pods, pod.namespace, pod.name) === pod.uid;
  return node === undefined || await uidOf(nodes, "", node.name) === node.uid;
}
