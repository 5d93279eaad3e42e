/** HTTP messages as both versions have them. Texts are bytes, a character each. */

/** The name is in lower case. */
export type Field = readonly [name: string, value: string];

export interface Head {
  /** Without those of {@linkcode hopFields}: each connection has its own. */
  readonly fields: readonly Field[];
  /** Content-Length; null: there is none. */
  readonly length: number | null;
  /** The protocol that is asked for or agreed on, or "". */
  readonly upgrade: string;
}

export interface RequestHead extends Head {
  readonly method: string;
  readonly authority: string;
  /** Path and query. */
  readonly target: string;
}

export interface ResponseHead extends Head {
  readonly status: number;
}

/** A request cannot be served; its client is answered with this status and message. */
export class HttpError extends Error {
  override readonly name = "HttpError";
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** These header fields route or frame a message, or concern only its connection (RFC 9110 7.6.1). */
export const hopFields: ReadonlySet<string> = new Set([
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

export const token = /^[!#-'*+\-.^-`|~\w]+$/;
export const authorityForm = /^(?:[\w.~-]*|\[[\da-fA-F:.]+\])(?::\d{0,5})?$/;
export const targetForm = /^\/[!"$-~\x80-\xff]*$/;

/** HTTP/2 can carry blanks and line ends in these, which HTTP/1.1 would read as another request. @throws HttpError */
export function checkRequest({ method, authority, target }: RequestHead): void {
  if (method === "CONNECT") throw new HttpError(405, "CONNECT is not allowed");
  if (!token.test(method) || !targetForm.test(target)) throw new HttpError(400, "invalid method or path");
  if (authority.length > 260 || !authorityForm.test(authority)) throw new HttpError(400, "invalid host");
}

/** The values of all fields of that name as one; undefined: there is none. */
export function valueOf(fields: readonly Field[], wanted: string, separator = ","): string | undefined {
  let found: string | undefined;
  for (const [name, value] of fields) {
    if (name === wanted) {
      found = found === undefined ? value : found + separator + value;
    }
  }
  return found;
}

export function hasNoBody(method: string, status: number): boolean {
  return method === "HEAD" || status < 200 || status === 204 || status === 304;
}
