import { parseJson } from "../../api/codec/json.ts";
import { goJsonTypeName } from "../../api/codec/typed.ts";
import { badRequest } from "../../api/status.ts";
import { encodeBase64Url } from "../../base/base64.ts";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { isRecord } from "../../api/json_value.ts";

export interface ContinueToken {
  /** The revision of the first page, or -1 to continue inconsistently at the current revision. */
  readonly revision: number;
  /** The first key of the page, relative to the resource's prefix. */
  readonly start: string;
}

/** Encodes upstream's format: unpadded base64url of `{"v":"meta.k8s.io/v1","rv":N,"start":"ns/name\u0000"}`. */
export function encodeContinue(token: ContinueToken): string {
  const bytes = utf8(JSON.stringify({ v: "meta.k8s.io/v1", rv: token.revision, start: token.start }));
  return encodeBase64Url(bytes);
}

/** Decodes a continue token, confining it to the request's `namespace`. @throws ApiError 400 */
export function decodeContinue(text: string, namespace: string): ContinueToken {
  const refusal = (why: string) => badRequest(`invalid continue token: continue key is not valid: ${why}`);
  const bad = /[^\w-]/.exec(text)?.index ?? (text.length % 4 === 1 ? text.length - 1 : -1);
  if (bad >= 0) throw refusal(`illegal base64 data at input byte ${bad}`);
  let parsed: unknown;
  try {
    parsed = parseJson(fromUtf8(Uint8Array.fromBase64(text, { alphabet: "base64url" }))).value;
  } catch (error) {
    throw refusal(error instanceof Error ? error.message : "it cannot be decoded");
  }
  const mismatch = (value: unknown, target: string) =>
    refusal(`json: cannot unmarshal ${goJsonTypeName(value)} into Go ${target}`);
  if (!isRecord(parsed)) throw mismatch(parsed, "value of type storage.continueToken");
  const { v = "", rv = 0, start: given = "" } = parsed;
  if (typeof rv !== "number" || !Number.isSafeInteger(rv)) {
    throw mismatch(rv, "struct field continueToken.rv of type int64");
  }
  if (typeof given !== "string") throw mismatch(given, "struct field continueToken.start of type string");
  if (v !== "meta.k8s.io/v1") throw refusal(`server does not recognize this encoded version ${v}`);
  if (rv === 0) throw refusal("incorrect encoded start resourceVersion (version meta.k8s.io/v1)");
  if (given === "") throw refusal("encoded start key empty (version meta.k8s.io/v1)");
  // The token is untrusted input: it must not escape the resource's key prefix or the namespace.
  const start = given.replace(/^\//, "");
  if (start.split("/").some(isTraversal)) throw refusal(given);
  return {
    revision: rv,
    start: namespace === "" || start.startsWith(`${namespace}/`) ? start : `${namespace}/${start}`,
  };
}

function isTraversal(segment: string): boolean {
  const plain = segment.replace(/\0$/, "");
  return plain === "" || plain === "." || plain === ".." || plain.includes("\0");
}
