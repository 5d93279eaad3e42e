/** Message types shared by HTTP/1.1 and HTTP/2. Strings hold raw bytes, one per character. */

/** A header field with a lowercase name. */
export type HeaderField = readonly [name: string, value: string];

export interface Head {
  /** The headers, excluding the connection-specific {@linkcode hopAndFramingHeaders}. */
  readonly fields: readonly HeaderField[];
  readonly length: number | null;
  /** The requested or negotiated Upgrade protocol, or "". */
  readonly upgrade: string;
}

export interface RequestHead extends Head {
  readonly method: string;
  readonly authority: string;
  /** The path and query. */
  readonly target: string;
}

export interface ResponseHead extends Head {
  readonly status: number;
}

export class HttpError extends Error {
  override readonly name = "HttpError";
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** These header fields route or frame a message, or concern only its connection (RFC 9110 7.6.1). */
export const hopAndFramingHeaders: ReadonlySet<string> = new Set([
  "connection",
  "content-length",
  "expect",
  "host",
  "keep-alive",
  "proxy-connection",
  "te",
  "transfer-encoding",
  "upgrade",
]);

export const tokenPattern = /^[!#-'*+\-.^-`|~\w]+$/;
export const authorityPattern = /^(?:[\w.~-]*|\[[\da-fA-F:.]+\])(?::\d{0,5})?$/;
export const targetPattern = /^\/[!"$-~\x80-\xff]*$/;

/** Rejects whitespace and CRLF in the request line, which HTTP/2 could use to smuggle a request. @throws HttpError */
export function checkRequestLine({ method, authority, target }: RequestHead): void {
  if (method === "CONNECT") throw new HttpError(405, "CONNECT is not allowed");
  if (!tokenPattern.test(method) || !targetPattern.test(target)) throw new HttpError(400, "invalid method or path");
  if (authority.length > 260 || !authorityPattern.test(authority)) throw new HttpError(400, "invalid host");
}

/** Joins the values of all fields with this name. Returns undefined if there are none. */
export function headerValue(fields: readonly HeaderField[], wanted: string, separator = ","): string | undefined {
  let found: string | undefined;
  for (const [name, value] of fields) {
    if (name === wanted) {
      found = found === undefined ? value : found + separator + value;
    }
  }
  return found;
}

/** The parsers take {@linkcode hopAndFramingHeaders} out of a request's fields. These can be told from its head. */
export const headersOfHead = new Map<string, (head: RequestHead) => string | undefined>([
  ["host", ({ authority }) => authority],
  ["content-length", ({ length }) => length?.toString()],
  ["upgrade", ({ upgrade }) => upgrade || undefined],
  ["connection", ({ upgrade }) => upgrade === "" ? undefined : "Upgrade"],
]);

export function requestHeader(head: RequestHead, name: string): string | undefined {
  return headersOfHead.get(name)?.(head) ?? headerValue(head.fields, name);
}

export function hasNoBody(method: string, status: number): boolean {
  return method === "HEAD" || status < 200 || status === 204 || status === 304;
}
