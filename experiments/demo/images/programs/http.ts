/** The parts of HTTP that the modelled clients and servers share. */
import { utf8 } from "../../../../base/bytes.ts";
import { errorMessage } from "../../../../base/errors.ts";
import type { Process } from "../../shell/types.ts";
import type { Deadline } from "../network.ts";
import { NotModelled } from "../not_modelled.ts";
import { type Inode, resolvePath } from "../storage.ts";
import type { HttpRequest, HttpResponse, HttpResult, NetworkFailure } from "../types.ts";
import type { NetworkAccess } from "./system.ts";

export const reasons: Readonly<Record<number, string>> = {
  200: "OK",
  201: "Created",
  204: "No Content",
  301: "Moved Permanently",
  302: "Found",
  400: "Bad Request",
  401: "Unauthorized",
  403: "Forbidden",
  404: "Not Found",
  405: "Method Not Allowed",
  500: "Internal Server Error",
  502: "Bad Gateway",
  503: "Service Unavailable",
};

export function responseOf(status: number, type: string, body: string, nowMs: number): HttpResponse {
  const date = new Date(nowMs).toUTCString();
  return { status, body, headers: { date, "content-type": type, "content-length": `${utf8(body).length}` } };
}

export function withHeaders(response: HttpResponse, headers: HttpResponse["headers"]): HttpResponse {
  return { ...response, headers: { ...response.headers, ...headers } };
}

export function fileHeadersOf({ modifiedAtMs, bytes }: Inode): HttpResponse["headers"] {
  const etag = `"${Math.floor(modifiedAtMs / 1_000).toString(16)}-${bytes?.length.toString(16)}"`;
  return { "last-modified": new Date(modifiedAtMs).toUTCString(), etag, "accept-ranges": "bytes" };
}

/** Returns the decoded and normalized path of a request, or undefined if it is malformed. */
export function filePathOf({ path }: HttpRequest): string | undefined {
  try {
    const decoded = decodeURIComponent(path.replace(/\?.*/s, ""));
    return `${resolvePath("/", decoded)}${decoded.endsWith("/") ? "/" : ""}`.replace("//", "/");
  } catch {
    return undefined;
  }
}

/** Returns the status line and the headers as they would be sent. */
export function headLinesOf({ status, reason = reasons[status] ?? "", headers }: HttpResponse): string[] {
  const spelt = (name: string) => name === "etag" ? "ETag" : name.replace(/\b[a-z]/g, (letter) => letter.toUpperCase());
  return [
    `HTTP/1.1 ${status} ${reason}`,
    ...Object.entries(headers).map(([name, value]) => `${spelt(name)}: ${value}`),
  ];
}

/** Parses options such as `Accept: text/html`. @throws NotModelled */
export function headersOf(lines: readonly string[]): Record<string, string> {
  return Object.fromEntries(lines.map((line) => {
    const [, name, value = ""] = /^([\w-]+): *(.+)$/.exec(line) ?? [];
    if (name === undefined || /^(range|if-.*|accept-encoding)$/i.test(name)) {
      throw new NotModelled(`the header ${line}`);
    }
    return [name.toLowerCase(), value];
  }));
}

/** Parses a URL whose scheme may be left out. @throws NotModelled for anything but plain HTTP over IPv4 */
export function urlOf(text: string, base?: URL): URL | null {
  const url = URL.parse(base !== undefined || /^\w+:\/\//.test(text) ? text : `http://${text}`, base);
  if (url !== null && url.protocol !== "http:") throw new NotModelled(`the protocol ${url.protocol.slice(0, -1)}`);
  if (url !== null && (url.username !== "" || /[[{]/.test(text))) throw new NotModelled(`the URL ${text}`);
  return url;
}

export function portOf(url: URL): number {
  return Number(url.port || 80);
}

/** @throws NotModelled if the result is not known */
export function requireModelled<T extends object>(result: T | NetworkFailure): T | NetworkFailure {
  if ("failure" in result && result.failure === "notModelled") throw new NotModelled(result.what ?? "this request");
  return result;
}

/** Resolves a name in virtual time. @throws NotModelled */
export async function lookUp(
  { network, client }: NetworkAccess,
  host: string,
  deadline: Deadline,
): Promise<string | NetworkFailure> {
  const ip = network.resolve(client, host);
  return typeof ip === "string" ? ip : requireModelled(await network.wait(ip, deadline));
}

/** Sends a request to the address that its URL's host has. @throws NotModelled */
export async function sendTo(
  { network, client }: NetworkAccess,
  { url, ip }: { readonly url: URL; readonly ip: string },
  { method, headers, body }: Omit<HttpRequest, "path">,
  deadline: Deadline,
): Promise<HttpResult> {
  const content = { "content-length": `${utf8(body).length}`, "content-type": "application/x-www-form-urlencoded" };
  const all = { host: url.host, ...body !== "" && content, ...headers };
  const request = { method, path: url.pathname + url.search, headers: all, body };
  return requireModelled(await network.send(client, { ip, port: portOf(url) }, request, deadline));
}

/** Writes a download to a file or a stream. @returns the C library's words for a failure, or an empty text */
export async function saveBody(process: Process, path: string, body: string): Promise<string> {
  const { host: { files }, cwd } = process;
  if (path === "-" || path === "/dev/stdout") process.stdout(body);
  else if (path === "/dev/stderr") process.stderr(body);
  else if (path !== "/dev/null") {
    // The terminal's file system would create a missing directory.
    if (!await files.exists(resolvePath(cwd, `${path}/..`))) return "No such file or directory";
    return await files.writeFile(resolvePath(cwd, path), body).then(
      () => "",
      (error) => errorMessage(error).replace(/^E\w+: /, ""),
    );
  }
  return "";
}
