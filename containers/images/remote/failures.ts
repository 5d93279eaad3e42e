import { backoffMs } from "../../../base/backoff.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import { isRecord, text as textOf } from "../../../base/json.ts";
import { readUpTo } from "../../../platform/async/mod.ts";
import { NetworkError } from "../../../platform/mod.ts";
import { maxErrorBytes, maxRetryAfterMs, requestBackoff } from "../limits.ts";
import { ImageError } from "../types.ts";

/** Returns whether the same request may succeed later. */
export function isTransientStatus(status: number): boolean {
  return status === 408 || status === 429 || status >= 500;
}

/** Returns how long to wait after a failed attempt, counted from 1. @param retryAfter the header's value in seconds */
export function retryDelayMs(attempt: number, retryAfter: string | null = null): number {
  return Math.min(Math.max(Number(retryAfter) * 1000 || 0, backoffMs(requestBackoff, attempt - 1)), maxRetryAfterMs);
}

/** Reads a short response body. @throws {ImageError} if it exceeds `maxBytes` */
export async function readBoundedBody(response: Response, maxBytes: number): Promise<Uint8Array<ArrayBuffer>> {
  const body = await readUpTo(response.body, maxBytes);
  if (body === null) throw new ImageError("invalid", `the registry's response is longer than ${maxBytes} bytes`);
  return body;
}

/** Reads a registry's error message from the body: `{"errors":[{"code","message"}]}`, or plain text. */
async function messageOf(response: Response): Promise<string> {
  let text = "";
  try {
    text = fromUtf8(await readBoundedBody(response, maxErrorBytes)).trim();
    const json: unknown = JSON.parse(text);
    const [first] = isRecord(json) && Array.isArray(json.errors) ? json.errors : [];
    if (isRecord(first)) return textOf(first.message) || textOf(first.code);
  } catch {
    // The body is not JSON, or is too long.
  }
  return text.length <= 200 && !text.startsWith("<") ? text : "";
}

/** Consumes an error response and converts it to containerd's wording plus a suggested fix. */
export async function errorFromResponse(response: Response, path: string, server: string): Promise<ImageError> {
  const serverMessage = await messageOf(response);
  const host = new URL(server).host;
  const quoted = serverMessage === "" ? "" : ` (${host} says: ${serverMessage})`;
  const status = `${response.status} ${response.statusText}`.trim();
  switch (response.status) {
    case 400:
      if (!server.startsWith("http:")) break;
      return new ImageError(
        "failed",
        `unexpected status from ${host}: ${status}${quoted}: if it speaks TLS, put its CA certificate into certs.d/${host}/ca.crt`,
      );
    case 401:
    case 403:
      return new ImageError(
        "unauthorized",
        `${
          path.startsWith("blobs/uploads") ? "push" : "pull"
        } access denied, repository does not exist or may require authorization: server message: ` +
          `${serverMessage || status}; check the name, and log in or name an imagePullSecret for ${host}`,
      );
    case 404:
      return new ImageError(
        "notFound",
        `not found: ${host} has no ${describeResource(path)}; check its name and tag${quoted}`,
      );
    case 407:
      return new ImageError(
        "failed",
        `the proxy refuses the request to ${host}: ${status}: put its credentials into HTTP_PROXY`,
      );
    case 429:
      return new ImageError(
        "failed",
        `429 Too Many Requests: ${host} is rate-limiting requests: wait, or log in${quoted}`,
      );
  }
  return new ImageError("failed", `unexpected status from ${host}: ${status}${quoted}`);
}

function describeResource(path: string): string {
  return path.startsWith("blobs/") ? `part ${path.slice("blobs/".length)} of it` : "such image";
}

export function unreachableError(url: URL, error: unknown): ImageError {
  if (error instanceof ImageError) return error;
  const reason = errorMessage(error);
  const proxy = error instanceof NetworkError ? error.proxy : undefined;
  const hint = /certificate|UnknownIssuer/i.test(reason)
    ? `if ${url.host} uses a private CA, put the CA certificate into certs.d/${url.host}/ca.crt`
    : proxy === undefined
    ? `is ${url.host} running, and can this machine reach it?`
    : `does the proxy ${proxy} run, and allow ${url.host}? NO_PROXY lists the hosts to reach without it`;
  const refused = /refused/i.test(reason) ? "connection refused" : reason;
  return new ImageError("unreachable", `failed to do request to ${url.origin}: ${refused}: ${hint}`, {
    cause: error,
  });
}
