import {
  checkRequestLine,
  type Head,
  type HeaderField,
  hopAndFramingHeaders,
  HttpError,
  type RequestHead,
  type ResponseHead,
} from "./message.ts";

/**
 * Parses and writes HTTP/1.1 heads (RFC 9112). To prevent request smuggling, ambiguous input is rejected and every
 * forwarded head is re-serialized with our own framing.
 */

export interface Framing {
  readonly isChunked: boolean;
  /** Another message may follow on the connection. */
  readonly keepsAlive: boolean;
}

export interface Http1Request extends RequestHead, Framing {
  /** The request is HTTP/1.0, which has no chunked encoding. */
  readonly isOld: boolean;
  readonly expectsContinue: boolean;
}

const fieldLines = /^(?:[!#-'*+\-.^-`|~\w]+:[\t -~\x80-\xff]*\r\n)*\r\n$/;

/** @param text the request head, including the final empty line @throws HttpError */
export function readRequest(text: string): Http1Request {
  const line = /^(?:\r\n)?([^ ]+) ([^ ]+) HTTP\/1\.([01])\r\n/.exec(text);
  if (line === null) throw new HttpError(400, "this is not HTTP/1.1");
  const [all, method = "", place = "", minor] = line;
  const isHttp10 = minor === "0";
  const parsedFields = parseHeaderFields(text.slice(all.length), isHttp10);
  if (parsedFields.host === null && !isHttp10) throw new HttpError(400, "the Host header is missing");
  const absolute = place[0] === "/" ? null : /^https?:\/\/([^/?]*)\/?(.*)$/i.exec(place);
  const { fields, length, isChunked, keepsAlive } = parsedFields;
  // Never upgrade to h2c, which would let later requests reach the backend without routing.
  const mayUpgrade = parsedFields.upgrade !== "" && !isHttp10 && !isChunked && !length &&
    !/h2|http|tls/i.test(parsedFields.upgrade);
  const request = {
    method,
    authority: absolute?.[1] ?? parsedFields.host ?? "",
    target: absolute === null ? place : `/${absolute[2]}`,
    fields,
    length,
    upgrade: mayUpgrade ? parsedFields.upgrade : "",
    isChunked,
    keepsAlive,
    isOld: isHttp10,
    expectsContinue: parsedFields.expectsContinue && !isHttp10,
  };
  checkRequestLine(request);
  return request;
}

/** @throws HttpError */
export function parseResponseHead(text: string): ResponseHead & Framing {
  const line = /^HTTP\/1\.([01]) ([1-9]\d\d)(?: [^\r\n]*)?\r\n/.exec(text);
  if (line === null) throw new HttpError(400, "this is not HTTP/1.1");
  const { fields, length, upgrade, isChunked, keepsAlive } = parseHeaderFields(
    text.slice(line[0].length),
    line[1] === "0",
  );
  return { status: Number(line[2]), fields, length, upgrade, isChunked, keepsAlive };
}

/** Parses header or trailer lines, including the final empty line. @throws HttpError */
export function parseHeaderFields(text: string, isOld: boolean) {
  if (!fieldLines.test(text)) throw new HttpError(400, "invalid header line");
  let fields: HeaderField[] = [];
  let host: string | null = null;
  let length: number | null = null;
  let connection = "";
  let upgrade = "";
  let isChunked = false;
  let expectsContinue = false;
  for (let at = 0; at < text.length - 2;) {
    const colon = text.indexOf(":", at);
    const end = text.indexOf("\r", colon);
    const name = text.slice(at, colon).toLowerCase();
    const value = trimAscii(text, colon + 1, end);
    at = end + 2;
    if (!hopAndFramingHeaders.has(name)) fields.push([name, value]);
    else if (name === "host") {
      if (host !== null) throw new HttpError(400, "two Host headers");
      host = value;
    } else if (name === "content-length") {
      if (length !== null || !/^\d{1,15}$/.test(value)) throw new HttpError(400, "invalid Content-Length");
      length = Number(value);
    } else if (name === "transfer-encoding") {
      if (isChunked || isOld || value.toLowerCase() !== "chunked") {
        throw new HttpError(501, "unknown Transfer-Encoding");
      }
      isChunked = true;
    } else if (name === "connection") connection += (connection === "" ? "" : ",") + value.toLowerCase();
    else if (name === "upgrade") upgrade = value;
    else if (name === "expect") expectsContinue = value.toLowerCase() === "100-continue";
  }
  if (isChunked && length !== null) throw new HttpError(400, "both Content-Length and Transfer-Encoding");
  let keepsAlive = !isOld || connection === "keep-alive";
  if (connection === "" || connection === "keep-alive") upgrade = "";
  else {
    const options = new Set(connection.split(",").map((each) => each.trim()));
    fields = fields.filter(([name]) => !options.has(name));
    if (options.has("close")) keepsAlive = false;
    if (!options.has("upgrade")) upgrade = "";
  }
  return { fields, host, length, upgrade, isChunked, keepsAlive, expectsContinue };
}

/** Trims ASCII whitespace. trim() would also strip 0xA0, the second byte of "à" in UTF-8. */
function trimAscii(text: string, from: number, to: number): string {
  while (from < to && text.charCodeAt(from) <= 32) from++;
  while (to > from && text.charCodeAt(to - 1) <= 32) to--;
  return text.slice(from, to);
}

/** @param line a chunk header, including its CRLF @throws HttpError */
export function parseChunkSize(line: string): number {
  const digits = /^([\da-fA-F]{1,13})(?:[ \t]*;[\t -~]*)?\r\n$/.exec(line)?.[1];
  if (digits === undefined) throw new HttpError(400, "invalid chunk size");
  return parseInt(digits, 16);
}

export function formatRequestHead(head: RequestHead, isChunked: boolean): string {
  return `${head.method} ${head.target} HTTP/1.1\r\nhost: ${head.authority}\r\n${headText(head, isChunked)}`;
}

/** @param connection the value of the Connection header, or "" to omit it */
export function formatResponseHead(head: ResponseHead, isChunked: boolean, connection: string): string {
  const line = `HTTP/1.1 ${head.status} ${reasons[head.status] ?? ""}\r\n`;
  return (connection === "" ? line : `${line}connection: ${connection}\r\n`) + headText(head, isChunked);
}

function headText({ fields, length, upgrade }: Head, isChunked: boolean): string {
  if (upgrade !== "") return `connection: Upgrade\r\nupgrade: ${upgrade}\r\n${formatHeaderFields(fields)}`;
  const framing = isChunked ? "transfer-encoding: chunked\r\n" : length === null ? "" : `content-length: ${length}\r\n`;
  return framing + formatHeaderFields(fields);
}

/** Serializes header lines, followed by the empty line. */
export function formatHeaderFields(fields: readonly HeaderField[]): string {
  let text = "";
  for (const [name, value] of fields) text += `${name}: ${value}\r\n`;
  return `${text}\r\n`;
}

/** Reason phrases for common statuses. They are optional and only for human readers. */
const reasons: Readonly<Record<number, string>> = {
  101: "Switching Protocols",
  200: "OK",
  201: "Created",
  204: "No Content",
  301: "Moved Permanently",
  302: "Found",
  304: "Not Modified",
  308: "Permanent Redirect",
  400: "Bad Request",
  401: "Unauthorized",
  403: "Forbidden",
  404: "Not Found",
  413: "Content Too Large",
  500: "Internal Server Error",
  502: "Bad Gateway",
  503: "Service Unavailable",
  504: "Gateway Timeout",
};
