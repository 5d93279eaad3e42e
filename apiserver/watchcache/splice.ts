import { internalServerError } from "../../api/status.ts";
import { parseWithBigints, stringifyWithBigints } from "../../api/codec/json.ts";
import { getPath } from "../../api/json_value.ts";
import { type BytePool, shortLivedPool } from "../../base/byte_pool.ts";
import { concatBytes, fromUtf8, utf8 } from "../../base/bytes.ts";
import type { KubeObject } from "../../api/meta.ts";
import { withGoNulls, withoutGoNulls } from "../../api/nulls.ts";
import { apiVersionOf, type ResourceInfo, resources } from "../../api/resources.ts";
import { versionedResources } from "../../api/versions/apis.ts";
import { isEncrypted } from "../encryption/transform.ts";
import type { Features } from "../../api/versions/mod.ts";

/**
 * Returns the prefix of all stored objects of a resource: `{"kind":K,"apiVersion":V,"metadata":{`. The fixed prefix
 * lets the resourceVersion be inserted without parsing.
 */
export function storedJsonPrefix(info: ResourceInfo): Uint8Array {
  return utf8(`{"kind":${JSON.stringify(info.kind)},"apiVersion":${JSON.stringify(apiVersionOf(info))},"metadata":{`);
}

/** Encodes an object with the canonical prefix and no resourceVersion. The result is pooled; do not retain it. */
export function encodeForStorage(info: ResourceInfo, object: KubeObject, features?: Features): Uint8Array {
  const { kind: _kind, apiVersion: _apiVersion, metadata, ...rest } = withGoNulls(
    object,
    info.type,
    features,
  ) as Record<
    string,
    unknown
  >;
  const { resourceVersion: _resourceVersion, selfLink: _selfLink, ...meta } = (metadata ?? {}) as Record<
    string,
    unknown
  >;
  return shortLivedPool.utf8(
    stringifyWithBigints({ kind: info.kind, apiVersion: apiVersionOf(info), metadata: meta, ...rest }),
  );
}

/**
 * Inserts `"resourceVersion":"N"` as the first metadata field. Non-canonical bytes are re-encoded first.
 * @param pool allocates a short-lived result; omit it if the result is retained
 */
export function spliceRevision(
  info: ResourceInfo,
  head: Uint8Array,
  stored: Uint8Array,
  revision: number,
  pool?: BytePool,
): Uint8Array<ArrayBuffer> {
  if (isCanonical(head, stored)) {
    const empty = stored[head.length] === closingBrace;
    const field = `"resourceVersion":"${revision}"${empty ? "" : ","}`;
    const length = stored.length + field.length;
    const all = pool?.take(length) ?? new Uint8Array(length);
    all.set(head, 0);
    for (let i = 0; i < field.length; i++) all[head.length + i] = field.charCodeAt(i);
    all.set(stored.subarray(head.length), head.length + field.length);
    return all;
  }
  const object: unknown = parseObject(stored);
  return spliceRevision(info, head, encodeForStorage(info, object as KubeObject), revision, pool);
}

/** Replaces the resourceVersion that {@linkcode spliceRevision} put in. */
export function replaceSplicedRevision(
  head: Uint8Array,
  spliced: Uint8Array,
  revision: number,
): Uint8Array<ArrayBuffer> {
  const start = head.length + `"resourceVersion":"`.length;
  const end = spliced.indexOf(0x22, start);
  return concatBytes([spliced.subarray(0, start), utf8(String(revision)), spliced.subarray(end)]);
}

/** Returns whether `stored` has the prefix and closing brace that {@linkcode encodeForStorage} writes. */
export function isCanonical(head: Uint8Array, stored: Uint8Array): boolean {
  if (stored.length < head.length + 1 || stored[stored.length - 1] !== closingBrace) return false;
  for (let i = 0; i < head.length; i++) if (stored[i] !== head[i]) return false;
  return true;
}

const closingBrace = 0x7d;

const builtIn: ReadonlySet<unknown> = new Set([...resources, ...versionedResources].map(apiVersionOf));

/** Parses a stored object. An integer that a double cannot hold becomes a bigint. */
export function parseObject(bytes: Uint8Array): unknown {
  const text = fromUtf8(bytes);
  if (isEncrypted(bytes)) throw internalServerError("identity transformer tried to read encrypted data");
  const object = parseWithBigints(text);
  return builtIn.has(getPath(object, "apiVersion")) ? withoutGoNulls(object) : object;
}
