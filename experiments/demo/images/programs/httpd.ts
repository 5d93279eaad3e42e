/** A model of BusyBox's web server, for static files. */
import type { Process } from "../../shell/types.ts";
import { FileError, orFileError } from "../files.ts";
import { failure } from "../sockets.ts";
import { resolvePath } from "../storage.ts";
import type { HttpRequest, HttpResult } from "../types.ts";
import { fileHeadersOf, filePathOf, reasons, responseOf, withHeaders } from "./http.ts";
import { Options } from "./options.ts";
import { fail, type ProgramSystem, unknownUse, untilKilled } from "./system.ts";

export async function httpd(process: Process, system: ProgramSystem): Promise<number> {
  const { files } = system;
  const { clock } = process.host.platform;
  const options = new Options(process, "f v p= h=");
  const [, address, port] = /^(?:(0\.0\.0\.0|127\.0\.0\.1):)?(\d+)$/.exec(options.get("p") ?? "80") ?? [];
  const home = resolvePath(process.cwd, options.get("h") ?? ".");
  const isConfigured = files.find("/etc/httpd.conf") ?? files.find(`${home}/httpd.conf`);
  if (port === undefined || options.operands.length > 0 || isConfigured) throw unknownUse(process);
  const listed = orFileError(() => files.list(home));
  if (listed instanceof FileError) {
    return fail(process, `httpd: can't change directory to '${options.get("h")}': ${listed.text}`);
  }

  function page(status: number, text: string) {
    const title = `${status} ${reasons[status]}`;
    const body = `<HTML><HEAD><TITLE>${title}</TITLE></HEAD>\n<BODY><H1>${title}</H1>\n${text}\n</BODY></HTML>\n`;
    return responseOf(status, "text/html", body, clock.now());
  }

  function answer(request: HttpRequest): HttpResult {
    const path = filePathOf(request);
    if (path === undefined || path.startsWith("/cgi-bin/") || !["GET", "HEAD"].includes(request.method)) {
      return failure("notModelled", 0, `the request ${request.method} ${request.path} to httpd`);
    }
    const file = `${home}${path}${path.endsWith("/") ? "index.html" : ""}`;
    if (files.find(file)?.entries !== undefined) return withHeaders(page(302, ""), { location: `${encodeURI(path)}/` });
    const body = orFileError(() => files.readText(file));
    if (body instanceof FileError) return page(404, "The requested URL was not found");
    const type = /\.html?$/.test(file) ? "text/html" : "text/plain";
    return withHeaders(responseOf(200, type, body, clock.now()), fileHeadersOf(files.stat(file)));
  }

  const listener = system.listen(Number(port), {
    isLocal: address === "127.0.0.1",
    http(request, { from, isLogged, random }) {
      const result = answer(request);
      if (!isLogged || !options.has("v") || !options.has("f") || "failure" in result) return result;
      const peer = `[::ffff:${from}]:${32_768 + random.int(28_000)}`;
      if (options.all("v").length > 1) process.stderr(`${peer}: url:${filePathOf(request)}\n`);
      process.stderr(`${peer}: response:${result.status}\n`);
      return result;
    },
  });
  if (listener === null) return fail(process, "httpd: bind: Address already in use");
  // In the background it serves for as long as the container runs.
  if (!options.has("f")) return 0;
  using _listener = listener;
  return await untilKilled(process, system);
}
