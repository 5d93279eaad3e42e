/** Answers and logs a request as nginx would with a configuration. */
import { utf8 } from "../../../../base/bytes.ts";
import { type ContainerFiles, FileError, orFileError } from "../files.ts";
import { type Call, failure } from "../sockets.ts";
import { resolvePath } from "../storage.ts";
import type { HttpRequest, HttpResponse, HttpResult } from "../types.ts";
import { fileHeadersOf, filePathOf, reasons, responseOf, withHeaders } from "./http.ts";
import { type Directive, fileErrorText, named, prefix } from "./nginx_config.ts";
import type { ProgramSystem } from "./system.ts";

export interface Site {
  readonly system: ProgramSystem;
  readonly main: readonly Directive[];
  readonly port: number;
  /** The servers that listen on the port. The default one comes first. */
  readonly servers: readonly Directive[];
  now(): number;
  append(path: string, line: string): void;
  logError(path: string | undefined, message: string): void;
}

const workerUid = 101;
const combinedFormat =
  '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent"';
const ownReasons: typeof reasons = {
  ...reasons,
  302: "Moved Temporarily",
  405: "Not Allowed",
  503: "Service Temporarily Unavailable",
};
const maxInternalRedirects = 10;

export class NginxRequest {
  readonly #site: Site;
  readonly #request: HttpRequest;
  readonly #call: Call;
  readonly #files: ContainerFiles;
  readonly #host: string;
  readonly #server: Directive | undefined;
  #location: Directive | undefined;
  #uri = "";
  #redirects = 0;

  constructor(site: Site, request: HttpRequest, call: Call) {
    const { system: { files, client }, servers, main } = site;
    this.#site = site;
    this.#request = request;
    this.#call = call;
    this.#files = files.uid === 0 && named(main, "user")[0]?.args[0] !== "root" ? files.asUser(workerUid) : files;
    this.#host = (request.headers["host"] ?? client.ip).replace(/:\d+$/, "").toLowerCase();
    this.#server =
      servers.find(({ block }) => named(block, "server_name").some(({ args }) => args.includes(this.#host))) ??
        servers[0];
  }

  answer(): HttpResult {
    const uri = filePathOf(this.#request);
    const response = uri === undefined ? this.#page(400) : this.#serve(uri);
    const { status } = response;
    if (status >= 500 && this.#settings("error_page").length > 0) {
      return failure("notModelled", 0, "the error_page of nginx");
    }
    if (!this.#call.isLogged) return response;
    this.#logAccess(response);
    const added = (status < 400 ? this.#settings("add_header") : [])
      .map(({ args: [name = "", value = ""] }) => [name.toLowerCase(), this.#expand(value)]);
    const server = `nginx/${this.#site.system.version}`;
    const connection = this.#request.headers["connection"] ?? "keep-alive";
    const headers = { server, ...response.headers, connection, ...Object.fromEntries(added) };
    return { ...response, reason: ownReasons[status] ?? "", headers };
  }

  /** Returns the directives of a name in the innermost block that has any. */
  #settings(name: string): Directive[] {
    const { main } = this.#site;
    const scopes = [this.#location?.block, this.#server?.block, named(main, "http")[0]?.block, main];
    return scopes.map((block) => named(block, name)).find((found) => found.length > 0) ?? [];
  }

  #serve(uri: string): HttpResponse {
    if (this.#redirects++ > maxInternalRedirects) {
      return this.#fail(500, `rewrite or internal redirection cycle while internally redirecting to "${uri}"`);
    }
    this.#uri = uri;
    const [early] = named(this.#server?.block, "return");
    if (early !== undefined) return this.#fixed(early);
    const locations = named(this.#server?.block, "location");
    this.#location = locations.find(({ args }) => args[1] === uri) ??
      locations.filter(({ args }) => uri.startsWith(args.join())).sort((a, b) =>
        b.args.join().length - a.args.join().length
      )[0];
    const [fixed] = named(this.#location?.block, "return");
    if (fixed !== undefined) return this.#fixed(fixed);
    const path = resolvePath(prefix, this.#settings("root")[0]?.args[0] ?? "html") + uri;
    const inode = this.#files.find(path);
    const tried = named((this.#location ?? this.#server)?.block, "try_files")[0]?.args;
    if (tried !== undefined && (inode === undefined || inode.entries !== undefined && !tried.includes("$uri/"))) {
      return tried.includes("=404") ? this.#page(404) : this.#serve(tried.at(-1) ?? "");
    }
    if (!["GET", "HEAD", "POST"].includes(this.#request.method)) return this.#page(405);
    if (uri.endsWith("/")) return this.#index(path);
    if (inode?.entries !== undefined) return this.#redirect(301, `${encodeURI(uri)}/`);
    const body = orFileError(() => this.#files.readText(path));
    if (body instanceof FileError) {
      return this.#fail(body.code === "EACCES" ? 403 : 404, fileErrorText("open", path, body));
    }
    if (this.#request.method === "POST") return this.#page(405);
    return withHeaders(this.#content(200, body), fileHeadersOf(this.#files.stat(path)));
  }

  #index(directory: string): HttpResponse {
    const given = this.#settings("index").flatMap(({ args }) => args);
    const names = given.length > 0 ? given : ["index.html"];
    const name = names.find((each) => this.#files.find(directory + each) !== undefined);
    if (name !== undefined) return this.#serve(this.#uri + name);
    return this.#files.find(directory)?.entries === undefined
      ? this.#fail(404, `"${directory}${names[0]}" is not found (2: No such file or directory)`)
      : this.#fail(403, `directory index of "${directory}" is forbidden`);
  }

  #fixed({ args: [code, text] }: Directive): HttpResponse {
    const status = Number(code);
    if (status === 204) return { status, body: "", headers: { date: new Date(this.#site.now()).toUTCString() } };
    if (status === 301 || status === 302) return this.#redirect(status, this.#expand(text ?? ""));
    return text === undefined && status >= 400 ? this.#page(status) : this.#content(status, this.#expand(text ?? ""));
  }

  #content(status: number, body: string): HttpResponse {
    const extension = /\.(\w+)$/.exec(this.#uri)?.[1] ?? "";
    const types = this.#settings("types").flatMap(({ block = [] }) => block);
    const type = types.find(({ args }) => args.includes(extension))?.name ??
      (extension === "html" ? "text/html" : this.#settings("default_type")[0]?.args[0] ?? "text/plain");
    return responseOf(status, type, body, this.#site.now());
  }

  #redirect(status: number, to: string): HttpResponse {
    const { port } = this.#site;
    const location = to.startsWith("/") ? `http://${this.#host}${port === 80 ? "" : `:${port}`}${to}` : to;
    return withHeaders(this.#page(status), { location });
  }

  #page(status: number): HttpResponse {
    const title = `${status} ${{ 302: "Found", 401: "Authorization Required" }[status] ?? ownReasons[status]}`;
    const body = `<html>\r\n<head><title>${title}</title></head>\r\n<body>\r\n<center><h1>${title}</h1></center>\r\n` +
      `<hr><center>nginx/${this.#site.system.version}</center>\r\n</body>\r\n</html>\r\n`;
    return responseOf(status, "text/html", body, this.#site.now());
  }

  #fail(status: number, problem: string): HttpResponse {
    if (this.#call.isLogged) {
      const server = named(this.#server?.block, "server_name")[0]?.args[0] ?? "";
      const context = this.#expand(`client: $remote_addr, server: ${server}, request: "$request", host: "$http_host"`);
      this.#site.logError(this.#settings("error_log")[0]?.args[0], `${problem}, ${context}`);
    }
    return this.#page(status);
  }

  #logAccess(response: HttpResponse): void {
    const logs = this.#settings("access_log").map(({ args }) => args);
    for (const [path = "/var/log/nginx/access.log", name] of logs.length > 0 ? logs : [[]]) {
      const format = this.#settings("log_format").find(({ args }) => args[0] === name)?.args.slice(1).join("");
      if (path !== "off") this.#site.append(path, this.#expand(format ?? combinedFormat, response));
    }
  }

  /** @param logged is given for a line of the access log, in which an empty value is a dash */
  #expand(text: string, logged?: HttpResponse): string {
    const { method, path, headers } = this.#request;
    const { system, port } = this.#site;
    const [, day, month, year, time] = new Date(this.#site.now()).toUTCString().split(" ");
    const values: Readonly<Record<string, string | number | undefined>> = {
      remote_addr: this.#call.from,
      time_local: `${day}/${month}/${year}:${time} +0000`,
      time_iso8601: new Date(this.#site.now()).toISOString().replace(/\..*/, "+00:00"),
      request: `${method} ${path} HTTP/1.1`,
      request_uri: path,
      request_method: method,
      status: logged?.status,
      body_bytes_sent: method === "HEAD" ? 0 : utf8(logged?.body ?? "").length,
      uri: this.#uri,
      host: this.#host,
      hostname: system.hostname,
      server_addr: this.#call.from === "127.0.0.1" ? this.#call.from : system.client.ip,
      server_port: port,
      nginx_version: system.version,
    };
    return text.replace(
      /\$(http_)?(\w+)/g,
      (_, isHeader: string | undefined, name: string) =>
        `${(isHeader ? headers[name.replaceAll("_", "-")] : values[name]) ?? (logged ? "-" : "")}`,
    );
  }
}
