import type { Secret } from "../api/gen/types.ts";
import { formatUtcDate } from "../api/legacy_tokens.ts";
import { podReferences } from "../api/pod_references.ts";
import * as resources from "../api/resources.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { accountNameOf } from "./core/account_token.ts";
import { type Action, makeDecision } from "./core/action.ts";
import { retireToken } from "./core/legacy_token.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { waitForInformers } from "./look_up.ts";
import { onAnyChange } from "./owned.ts";
import type { Controller } from "./runner.ts";

/** The apiserver creates this ConfigMap. This controller does so only if it was deleted or the apiserver is older. */
const metadata = { namespace: "kube-system", name: "kube-apiserver-legacy-service-account-token-tracking" };

/** Retires unused pre-1.24 auto-generated tokens, which their ServiceAccount lists in `secrets`. */
export function legacyTokenCleaner(
  { configMaps, pods, secrets, serviceAccounts }: Informers,
  client: RestClient,
): Controller {
  const isTokenSecret = (secret: Readonly<Secret>) => accountNameOf(secret) !== undefined;

  function plan(secret: Readonly<Secret>, now: number): Action[] {
    const { namespace = "", name = "" } = secret.metadata ?? {};
    if (!serviceAccounts.get(`${namespace}/${accountNameOf(secret)}`)?.secrets?.some((it) => it.name === name)) {
      return [];
    }
    const trackedSince = configMaps.get(keyOf({ metadata }))?.metadata?.creationTimestamp;
    if (trackedSince === undefined) {
      const object = { metadata, data: { since: formatUtcDate(now) } };
      return [{ kind: "create", info: resources.configMaps, object }];
    }
    const actions = retireToken(secret, trackedSince, now);
    const isNamed = () =>
      pods.byIndex(index.namespace, namespace).some((pod) => podReferences.secrets(pod).includes(name));
    return actions.length > 0 && isNamed() ? [] : actions;
  }

  return {
    name: "legacy-serviceaccount-token-cleaner",
    workers: 1,
    objects: secrets,
    keys: () => secrets.list().filter(isTokenSecret).map(keyOf),
    subscribe: (enqueue) => onAnyChange(secrets, (secret) => isTokenSecret(secret) && enqueue(keyOf(secret))),
    async sync(key, context) {
      const secret = secrets.get(key);
      if (secret === undefined || !isTokenSecret(secret)) return;
      // Discount forward clock steps, so that they cannot age a token.
      const now = context.now - Math.max(0, context.steppedMs);
      if (plan(secret, now).length > 0) await waitForInformers(client, [pods, serviceAccounts]);
      await context.execute(makeDecision(plan(secret, now), limits.maxRequeueMs));
    },
  };
}
