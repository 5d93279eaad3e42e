/** Matches ServiceAccount tokens with the keys in `sa.pub`. */
import { createHash } from "node:crypto";
import type { Secret } from "../../../api/gen/types.ts";
import { getPath, text } from "../../../api/json_value.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { readPem } from "../../../base/pem.ts";
import { parseObjectOrEmpty } from "../../system/mod.ts";

/** Returns the `kid` of each key in the text of `sa.pub`. The first one signs. */
export function tokenKeyIds(publicKeys: string): string[] {
  return readPem(publicKeys).map(({ bytes }) => createHash("sha256").update(bytes).digest("base64url"));
}

/** Returns whether a token Secret holds a JWT of none of these keys. Any other text is the user's own. */
export function hasTokenOfOtherKey({ data }: Readonly<Secret>, keyIds: readonly string[]): boolean {
  const header = /^(eyJ[\w-]+)\.[\w-]+\.[\w-]+$/.exec(atob(data?.["token"] ?? ""))?.[1];
  if (header === undefined || header.length % 4 === 1) return false;
  const fields = parseObjectOrEmpty(fromUtf8(Uint8Array.fromBase64(header, { alphabet: "base64url" })));
  return !keyIds.includes(text(getPath(fields, "kid")));
}
