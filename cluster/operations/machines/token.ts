import type { Secret } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { formatTime } from "../../../api/time.ts";

/** A kubeadm bootstrap token, which lets a machine join as a worker. @see kubernetes docs "Bootstrap tokens" */
export interface BootstrapToken {
  readonly id: string;
  readonly secret: string;
}

/** The group of those who authenticate with a join token. It has kubeadm's name, so that kubeadm's roles apply. */
export const bootstrapTokenGroup = "system:bootstrappers:kubeadm:default-node-token";
export const tokenNamespace = "kube-system";
const alphabet = "abcdefghijklmnopqrstuvwxyz0123456789";

export function parseToken(text: string): BootstrapToken | null {
  const [, id, secret] = /^([a-z0-9]{6})\.([a-z0-9]{16})$/.exec(text) ?? [];
  return id === undefined || secret === undefined ? null : { id, secret };
}

export function tokenText({ id, secret }: BootstrapToken): string {
  return `${id}.${secret}`;
}

export function newToken(bytes: (count: number) => Uint8Array): BootstrapToken {
  const word = (length: number) => {
    let text = "";
    // Discard bytes of 252 and above to avoid modulo bias.
    while (text.length < length) {
      for (const byte of bytes(length)) if (byte < 252 && text.length < length) text += alphabet[byte % 36];
    }
    return text;
  };
  return { id: word(6), secret: word(16) };
}

export function secretName(id: string): string {
  return `bootstrap-token-${id}`;
}

/** @param endsAt the expiry in epoch milliseconds, or null for none */
export function tokenSecret(
  { id, secret }: BootstrapToken,
  { endsAt, description }: { readonly endsAt: number | null; readonly description: string },
): Secret & KubeObject {
  const data: Record<string, string> = {
    ...(description === "" ? {} : { description }),
    "token-id": id,
    "token-secret": secret,
    ...(endsAt === null ? {} : { expiration: formatTime(endsAt) }),
    "usage-bootstrap-authentication": "true",
    "usage-bootstrap-signing": "true",
    "auth-extra-groups": bootstrapTokenGroup,
  };
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: secretName(id), namespace: tokenNamespace },
    type: "bootstrap.kubernetes.io/token",
    stringData: data,
  };
}
