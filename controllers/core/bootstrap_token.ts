/** Bootstrap tokens are expiring Secrets with which new nodes join. @see kubernetes pkg/controller/bootstrap */
import { decodeBase64 } from "../../base/base64.ts";
import type { ConfigMap, Secret } from "../../api/gen/types.ts";
import { configMaps, secrets } from "../../api/resources.ts";
import { type ClockJumpCorrection, noClockJumpCorrection, parseTime } from "../../api/time.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import * as limits from "../limits.ts";
import { type Decision, makeDecision } from "./action.ts";

const tokenSecretType = "bootstrap.kubernetes.io/token";
export const tokenNamespace = "kube-system";
export const clusterInfoKey = "kube-public/cluster-info";
const signaturePrefix = "jws-kubeconfig-";

export function isTokenSecret(secret: Readonly<Secret>): boolean {
  return secret.type === tokenSecretType && secret.metadata?.namespace === tokenNamespace;
}

function data(secret: Readonly<Secret>, key: string): string {
  return fromUtf8(decodeBase64(secret.data?.[key] ?? "") ?? new Uint8Array(0));
}

/** Deletes an expired token. An unparsable expiration counts as expired, as upstream. @param now ms since the epoch */
export function reconcileToken(
  secret: Readonly<Secret>,
  now: number,
  rebase: ClockJumpCorrection = noClockJumpCorrection,
): Decision {
  const expiration = data(secret, "expiration");
  if (!isTokenSecret(secret) || expiration === "") return makeDecision([]);
  // Ignore forward clock steps, which may be reverted, so that the token lasts for its real lifetime.
  const createdAt = parseTime(secret.metadata?.creationTimestamp ?? "") ?? now;
  const remainingMs = (parseTime(expiration) ?? 0) + Math.max(0, rebase(createdAt) - createdAt) - now;
  if (remainingMs <= 0) return makeDecision([{ kind: "delete", info: secrets, objects: [secret] }]);
  return makeDecision([], Math.min(remainingMs, limits.maxRequeueMs));
}

/** Returns the secrets of the unexpired tokens that may sign cluster-info, by token ID. */
export function signingTokens(all: readonly Readonly<Secret>[], now: number): Map<string, string> {
  const tokens = new Map<string, string>();
  for (const secret of all) {
    if (!isTokenSecret(secret) || data(secret, "usage-bootstrap-signing") !== "true") continue;
    const expiration = data(secret, "expiration");
    if (expiration !== "" && !((parseTime(expiration) ?? 0) > now)) continue;
    const id = data(secret, "token-id");
    const key = data(secret, "token-secret");
    if (id !== "" && key !== "") tokens.set(id, key);
  }
  return tokens;
}

/** @param signatures detached JWS of the ConfigMap's kubeconfig, by token id */
export function reconcileClusterInfo(info: Readonly<ConfigMap>, signatures: ReadonlyMap<string, string>): Decision {
  const changes: Record<string, string | null> = {};
  for (const key of Object.keys(info.data ?? {})) {
    if (key.startsWith(signaturePrefix) && !signatures.has(key.slice(signaturePrefix.length))) changes[key] = null;
  }
  for (const [id, signature] of signatures) {
    if (info.data?.[signaturePrefix + id] !== signature) changes[signaturePrefix + id] = signature;
  }
  if (Object.keys(changes).length === 0) return makeDecision([]);
  return makeDecision([{ kind: "patch", info: configMaps, object: info, patch: { data: changes } }]);
}
