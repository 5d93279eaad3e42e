import { createHash } from "node:crypto";

/** Returns the first 48 bits of a text's SHA-256, which is enough to notice a change. */
export function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 12);
}
