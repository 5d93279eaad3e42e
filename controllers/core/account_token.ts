import { encodeBase64 } from "../../base/base64.ts";
import type { Secret, ServiceAccount } from "../../api/gen/types.ts";
import { secrets, serviceAccounts } from "../../api/resources.ts";
import { getPath, numberOrZero } from "../../api/json_value.ts";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { type Decision, makeDecision } from "./action.ts";

const nameAnnotation = "kubernetes.io/service-account.name";
const uidAnnotation = "kubernetes.io/service-account.uid";

export function accountNameOf({ type, metadata }: Readonly<Secret>): string | undefined {
  return type === "kubernetes.io/service-account-token" ? metadata?.annotations?.[nameAnnotation] : undefined;
}

/** Returns whether a Secret belongs to the account. A recreated account with the same name does not match. */
export function isTokenOfAccount(
  secret: Readonly<Secret>,
  account: Readonly<ServiceAccount> | undefined,
): account is Readonly<ServiceAccount> {
  const uid = secret.metadata?.annotations?.[uidAnnotation] ?? "";
  return account !== undefined && (uid === "" || uid === account.metadata?.uid);
}

/** Returns from when a token is valid, in ms since the epoch, or 0 unless it is a JWT that is bound to this Secret. */
export function validFromMs(token: string, { metadata }: Readonly<Secret>): number {
  try {
    const payload = Uint8Array.fromBase64(token.split(".")[1] ?? "", { alphabet: "base64url" });
    const claims: unknown = JSON.parse(fromUtf8(payload));
    const isOwn = getPath(claims, "kubernetes.io", "secret", "uid") === metadata?.uid;
    return isOwn ? numberOrZero(getPath(claims, "nbf")) * 1000 : 0;
  } catch {
    return 0;
  }
}

/** Patches the Secret if any entry of `texts` is missing or different. */
export function populateTokenSecret(
  secret: Readonly<Secret>,
  account: Readonly<ServiceAccount>,
  texts: Readonly<Record<string, string>>,
): Decision {
  const data = Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, encodeBase64(utf8(text))]));
  if (Object.entries(data).every(([key, value]) => secret.data?.[key] === value)) return makeDecision([]);
  const patch = { metadata: { annotations: { [uidAnnotation]: account.metadata?.uid } }, data };
  return makeDecision([{ kind: "patch", info: secrets, object: secret, patch }]);
}

export function removeSecretReference(
  secret: Readonly<Secret>,
  account: Readonly<ServiceAccount> | undefined,
): Decision {
  if (!isTokenOfAccount(secret, account)) return makeDecision([]);
  const remainingSecrets = (account.secrets ?? []).filter(({ name }) => name !== secret.metadata?.name);
  if (remainingSecrets.length === (account.secrets ?? []).length) return makeDecision([]);
  return makeDecision([{
    kind: "patch",
    info: serviceAccounts,
    object: account,
    patch: { secrets: remainingSecrets },
  }]);
}
