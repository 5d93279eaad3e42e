/** A model of BusyBox's wget. */
import { utf8 } from "../../../../base/bytes.ts";
import type { Process } from "../../shell/types.ts";
import { connectTimeoutMs } from "../limits.ts";
import type { HttpResult, NetworkFailure } from "../types.ts";
import { headersOf, headLinesOf, lookUp, portOf, saveBody, sendTo, urlOf } from "./http.ts";
import { Options } from "./options.ts";
import { fail, type NetworkAccess, unknownUse } from "./system.ts";

/** BusyBox itself takes `--tries` and ignores it. */
const known = `q|quiet S|server-response spider no-check-certificate O|output-document= T|timeout= t|tries= header=
  U|user-agent= post-data=`;
const maxRedirects = 16;

export const connectErrors: Partial<Record<NetworkFailure["failure"], string>> = {
  refused: "Connection refused",
  timeout: "Connection timed out",
  unreachable: "No route to host",
};

export async function wget(process: Process, access: NetworkAccess): Promise<number> {
  const options = new Options(process, known);
  const [first, ...others] = options.operands;
  if (first === undefined || others.length > 0) throw unknownUse(process);
  const deadline = { timeoutMs: options.timeoutMs("T"), signal: process.signal };
  const request = {
    method: options.has("post-data") ? "POST" : "GET",
    headers: { "user-agent": options.get("U") ?? "Wget", connection: "close", ...headersOf(options.all("header")) },
    body: options.get("post-data") ?? "",
  };
  const tell = (line: string) => void (options.has("q") || process.stderr(`${line}\n`));
  let url = urlOf(first);
  let authority = first.replace(/^\w+:\/\//, "").replace(/[/?#].*/s, "");
  if (authority.endsWith(":")) return fail(process, "wget: bad port ''");
  const name = url?.pathname.replace(/.*\//, "") || "index.html";
  for (let redirects = 0; redirects < maxRedirects; redirects++) {
    const ip = url && await lookUp(access, url.hostname, { ...deadline, timeoutMs: Infinity });
    if (url === null || typeof ip !== "string") return fail(process, `wget: bad address '${authority}'`);
    tell(`Connecting to ${authority} (${ip}:${portOf(url)})`);
    const result: HttpResult = await sendTo(access, { url, ip }, request, deadline);
    if ("failure" in result) return fail(process, `wget: ${errorOf(result, ip, deadline.timeoutMs)}`);
    if (result.caveat) process.notModelled(result.caveat, { keepsOutcome: true });
    const head = headLinesOf(result);
    const isError = result.status >= 400;
    if (options.has("S")) {
      process.stderr((isError ? head.slice(0, 1) : [...head, ""]).map((line) => `  ${line}\n`).join(""));
    }
    if (isError) return fail(process, `wget: server returned error: ${head[0]}`);
    const { location } = result.headers;
    if (location === undefined && !options.has("spider")) {
      return await save(process, { path: options.get("O") ?? name, replaces: options.has("O") }, result.body, tell);
    }
    if (location === undefined) {
      tell("remote file exists");
      return 0;
    }
    url = urlOf(location, url);
    authority = url?.host ?? location;
  }
  return fail(process, "wget: too many redirections");
}

function errorOf({ failure }: NetworkFailure, ip: string, timeoutMs: number): string {
  if (failure === "emptyReply") return "error getting response";
  if (failure === "timeout" && timeoutMs < connectTimeoutMs) return "download timed out";
  return `can't connect to remote host (${ip}): ${connectErrors[failure]}`;
}

async function save(
  process: Process,
  { path, replaces }: { readonly path: string; readonly replaces: boolean },
  body: string,
  tell: (line: string) => void,
): Promise<number> {
  const { host: { files }, cwd } = process;
  const isStdout = path === "-";
  if (!isStdout) {
    const whole = files.resolvePath(cwd, path);
    const problem = !replaces && await files.exists(whole) ? "File exists" : await saveBody(process, path, body);
    if (problem !== "") return fail(process, `wget: can't open '${path}': ${problem}`);
  }
  tell(isStdout ? "writing to stdout" : `saving to '${path}'`);
  if (isStdout) process.stdout(body);
  const label = path.replace(/.*\//, "").slice(0, 20).padEnd(20);
  tell(`${label} 100% |${"*".repeat(32)}| ${`${utf8(body).length}`.padStart(5)}  0:00:00 ETA`);
  tell(isStdout ? "written to stdout" : `'${path}' saved`);
  return 0;
}
