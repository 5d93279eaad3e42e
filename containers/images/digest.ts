import type { Hash } from "../../platform/archives.ts";

/** `sha256:` followed by 64 hex digits. Registries use no other algorithm. */
export type Digest = string;

const pattern = /^sha256:[0-9a-f]{64}$/;

export function isDigest(text: unknown): text is Digest {
  return typeof text === "string" && pattern.test(text);
}

export function hexOf(digest: Digest): string {
  return digest.slice("sha256:".length);
}

export function digestOf(hash: Hash): Digest {
  return `sha256:${hash.digest().toHex()}`;
}
