import { stringifyWithBigints } from "../api/codec/json.ts";
import { type Bytes, concatBytes, utf8 } from "../base/bytes.ts";
import { ApiError, type Status } from "../api/status.ts";
import { encodeYaml } from "../api/codec/mod.ts";
import { BytesResponse, PartsResponse } from "../platform/bytes_response.ts";
import { limits } from "./limits.ts";
import { type Encoding, negotiate } from "./negotiate.ts";
import { encodeProtobuf } from "./protobuf/encode.ts";

export function respondBytes(code: number, contentType: string, body: Bytes): Response {
  return new BytesResponse(body, { status: code, headers: headersOf(contentType, body.length) });
}

/** Sets Content-Length only on bodies large enough to compress; the HTTP server adds it to the rest. */
function headersOf(contentType: string, length: number): Record<string, string> {
  if (length <= limits.gzipBytes) return { "content-type": contentType };
  return { "content-type": contentType, "content-length": String(length) };
}

export function respondJson(code: number, value: unknown): Response {
  return respondBytes(code, "application/json", utf8(`${stringifyWithBigints(value)}\n`));
}

export function respondText(code: number, text: string): Response {
  return respondBytes(code, "text/plain; charset=utf-8", utf8(text));
}

/** Responds with a Status in the given encoding. msgpack clients get JSON. */
export function respondStatus(status: Status, encoding: Encoding = "json"): Response {
  const code = status.code ?? (status.status === "Success" ? 200 : 500);
  const response = encodedStatus(code, status, encoding);
  const seconds = status.details?.retryAfterSeconds;
  if (seconds !== undefined && seconds > 0) response.headers.set("retry-after", String(seconds));
  return response;
}

function encodedStatus(code: number, status: Status, encoding: Encoding): Response {
  switch (encoding) {
    case "protobuf":
      return respondBytes(code, "application/vnd.kubernetes.protobuf", encodeProtobuf({ ...status }, statusType));
    case "yaml":
      return respondBytes(code, "application/yaml", utf8(encodeYaml(status)));
    default:
      return respondJson(code, status);
  }
}

const statusType = "io.k8s.apimachinery.pkg.apis.meta.v1.Status";

/** Responds with an ApiError's Status, or with a generic 500 that hides the details of any other error. */
export function respondError(error: unknown, accept: string | null = null): Response {
  const encoding = negotiate(accept, { watch: false, shapes: false, pretty: false })?.encoding;
  return respondStatus(error instanceof ApiError ? error.status : internalStatus, encoding);
}

const internalStatus: Status = {
  kind: "Status",
  apiVersion: "v1",
  metadata: {},
  status: "Failure",
  message: "Internal error occurred: this request caused apiserver to panic. Look in the logs for details.",
  reason: "InternalError",
  code: 500,
};

/** Concatenates small bodies and streams large ones, so that a large list is never copied in memory. */
export function respondParts(code: number, contentType: string, parts: readonly Uint8Array[]): Response {
  let length = 0;
  for (const part of parts) length += part.length;
  if (length <= limits.listJoinBytes) return respondBytes(code, contentType, concatBytes(parts));
  return new PartsResponse(parts, limits.chunkBytes, { status: code, headers: headersOf(contentType, length) });
}

/** Responds with `nosniff`, as Go's http.Error does, because the text may echo what a client sent. */
export function respondNoSniff(code: number, text: string): Response {
  const response = respondText(code, text);
  response.headers.set("x-content-type-options", "nosniff");
  return response;
}

/** Returns the plain 404 page of Go's net/http. */
export function pageNotFound(): Response {
  return respondNoSniff(404, "404 page not found\n");
}
