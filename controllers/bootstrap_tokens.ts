import { encodeBase64Url } from "../base/base64.ts";
import type { Secret } from "../api/gen/types.ts";
import { utf8 } from "../base/bytes.ts";
import {
  clusterInfoKey,
  isTokenSecret,
  reconcileClusterInfo,
  reconcileToken,
  signingTokens,
} from "./core/bootstrap_token.ts";
import type { Informers } from "./informers.ts";
import { controllerFor } from "./object_controller.ts";
import { onLatestState } from "./owned.ts";
import type { Controller } from "./runner.ts";

export function tokenCleaner({ secrets }: Informers): Controller {
  return controllerFor(secrets, {
    name: "token-cleaner",
    queueName: "token_cleaner",
    concerns: isTokenSecret,
    reconcile: (secret, context) => context.execute(reconcileToken(secret, context.now, context.rebase)),
  });
}

/**
 * Signs the kubeconfig in kube-public/cluster-info with each signing token, so that a token's holder can verify the
 * ConfigMap after fetching it over an untrusted connection.
 */
export function bootstrapSigner({ configMaps, secrets }: Informers): Controller {
  return {
    name: "bootstrap-signer",
    queueName: "bootstrap_signer_queue",
    keys: () => [clusterInfoKey],
    subscribe(enqueue) {
      const onTokenChange = (secret: Readonly<Secret>) => isTokenSecret(secret) && enqueue(clusterInfoKey);
      onLatestState(secrets, onTokenChange, onTokenChange);
      const onClusterInfoChange = (info: { metadata?: { namespace?: string; name?: string } }) =>
        `${info.metadata?.namespace}/${info.metadata?.name}` === clusterInfoKey && enqueue(clusterInfoKey);
      onLatestState(configMaps, onClusterInfoChange);
    },
    async sync(key, context) {
      const info = configMaps.get(key);
      const kubeconfig = info?.data?.["kubeconfig"];
      if (info === undefined || kubeconfig === undefined) return;
      const signatures = new Map<string, string>();
      for (const [id, secret] of signingTokens(secrets.list(), context.now)) {
        signatures.set(id, await detachedJws(kubeconfig, id, secret));
      }
      await context.execute(reconcileClusterInfo(info, signatures));
    },
  };
}

/** Returns an HS256 JWS with a detached payload (RFC 7515 appendix F). */
export async function detachedJws(content: string, keyId: string, secret: string): Promise<string> {
  const header = encodeBase64Url(utf8(JSON.stringify({ alg: "HS256", kid: keyId })));
  const hmac = { name: "HMAC", hash: "SHA-256" };
  const key = await crypto.subtle.importKey("raw", new Uint8Array(utf8(secret)), hmac, false, ["sign"]);
  const signed = new Uint8Array(utf8(`${header}.${encodeBase64Url(utf8(content))}`));
  return `${header}..${encodeBase64Url(new Uint8Array(await crypto.subtle.sign("HMAC", key, signed)))}`;
}
