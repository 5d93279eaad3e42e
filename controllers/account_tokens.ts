import * as resources from "../api/resources.ts";
import * as limits from "./limits.ts";
import type { Secret, ServiceAccount } from "../api/gen/types.ts";
import { getPath, text } from "../api/json_value.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import {
  accountNameOf,
  isTokenOfAccount,
  populateTokenSecret,
  removeSecretReference,
  validFromMs,
} from "./core/account_token.ts";
import { makeDecision } from "./core/action.ts";
import { index, type Informers } from "./informers.ts";
import { getLiveObject } from "./look_up.ts";
import { onAnyChange } from "./owned.ts";
import type { Controller } from "./runner.ts";

/**
 * Populates `kubernetes.io/service-account-token` Secrets, and deletes those whose account is gone. Tokens come from
 * TokenRequests bound to the Secret, so this process needs no signing key.
 */
export function accountTokenController(
  { secrets, serviceAccounts }: Informers,
  client: RestClient,
  clusterCaPem: string,
): Controller {
  const isTokenSecret = (secret: Readonly<Secret>) => accountNameOf(secret) !== undefined;
  /** Deleted Secrets, kept until they have been removed from their account's list. */
  const deleted = new Map<string, Readonly<Secret>>();

  async function issueToken({ metadata }: Readonly<Secret>, account: string): Promise<string> {
    const { name, namespace = "", uid } = metadata ?? {};
    const spec = {
      expirationSeconds: limits.secretTokenTtlSeconds,
      boundObjectRef: { apiVersion: "v1", kind: "Secret", name, uid },
    };
    const target = { name: account, namespace, subresource: "token" };
    return text(
      getPath(await client.createSubresource(resources.serviceAccounts, target, { spec }), "status", "token"),
    );
  }

  /** Returns a new token if the Secret has none, or one that was issued while the clock was ahead. */
  async function missingToken(secret: Readonly<Secret>, account: string, now: number): Promise<{ token?: string }> {
    const present = atob(secret.data?.["token"] ?? "");
    if (present === "") return { token: await issueToken(secret, account) };
    const isAheadOf = (timeMs: number) => validFromMs(present, secret) > timeMs + limits.tokenSkewMs;
    if (!isAheadOf(now)) return {};
    // The issuer's clock has the last word, or a manager whose own is behind would replace the token without end.
    const token = await issueToken(secret, account);
    return isAheadOf(validFromMs(token, secret)) ? { token } : {};
  }

  return {
    name: "serviceaccount-token",
    queueName: "serviceaccount_tokens_secret",
    objects: secrets,
    keys: () => secrets.list().filter(isTokenSecret).map(keyOf),
    subscribe(enqueue) {
      const enqueueSecret = (secret: Readonly<Secret>) => isTokenSecret(secret) && enqueue(keyOf(secret));
      secrets.subscribe({ deleted: (secret) => isTokenSecret(secret) && deleted.set(keyOf(secret), secret) });
      onAnyChange(secrets, enqueueSecret);
      serviceAccounts.subscribe({
        deleted: ({ metadata }) => secrets.byIndex(index.namespace, metadata?.namespace ?? "").forEach(enqueueSecret),
      });
    },
    async sync(key, context) {
      const present = secrets.get(key);
      if (present !== undefined) deleted.delete(key);
      const secret = present ?? deleted.get(key) ?? {};
      const name = accountNameOf(secret);
      if (name === undefined) return;
      const namespace = secret.metadata?.namespace ?? "";
      // Bypass the cache, because an account and its Secret are usually created together.
      const account = await getLiveObject<ServiceAccount>(client, resources.serviceAccounts, name, namespace);
      if (present === undefined) {
        await context.execute(removeSecretReference(secret, account));
        return void deleted.delete(key);
      }
      if (!isTokenOfAccount(secret, account)) {
        return await context.execute(makeDecision([{ kind: "delete", info: resources.secrets, objects: [secret] }]));
      }
      const token = await missingToken(secret, name, context.now);
      await context.execute(populateTokenSecret(secret, account, { "ca.crt": clusterCaPem, namespace, ...token }));
    },
  };
}
