/** A model of curl 7.88, without its progress meter. */
import type { Process } from "../../shell/types.ts";
import { NotModelled } from "../not_modelled.ts";
import type { HttpResponse, NetworkFailure } from "../types.ts";
import { headersOf, headLinesOf, lookUp, portOf, saveBody, sendTo, urlOf } from "./http.ts";
import { Options } from "./options.ts";
import { fail, type NetworkAccess, unknownUse } from "./system.ts";

const known = `s|silent S|show-error f|fail i|include I|head L|location k|insecure 4|ipv4 no-progress-meter o|output=
  w|write-out= m|max-time= connect-timeout= H|header= X|request= d|data= A|user-agent=`;
const maxRedirects = 50;

interface Transfer {
  readonly status?: number;
  readonly output?: string;
  readonly error?: readonly [code: number, text: string];
}

export async function curl(process: Process, access: NetworkAccess): Promise<number> {
  const options = new Options(process, known);
  const { operands } = options;
  if (operands.length === 0) return fail(process, "curl: try 'curl --help' or 'curl --manual' for more information", 2);
  const format = options.get("w") ?? "";
  const statusVariable = /%\{(http|response)_code\}/g;
  if (/%\{|^@/.test(format.replace(statusVariable, ""))) throw new NotModelled(`the format ${format} of curl`);
  if (options.all("d").some((data) => data.startsWith("@"))) throw unknownUse(process);
  let exitCode = 0;
  for (const [i, operand] of operands.entries()) {
    const { status = 0, output, error: failed } = await transfer(operand, options, process, access);
    const isSaved = output === undefined || await saveBody(process, options.all("o")[i] ?? "-", output) === "";
    const error = isSaved ? failed : [23, "Failure writing output to destination"] as const;
    if (error && (!options.has("s") || options.has("S"))) process.stderr(`curl: (${error[0]}) ${error[1]}\n`);
    process.stdout(
      format.replace(statusVariable, `${status}`.padStart(3, "0")).replaceAll("\\n", "\n").replaceAll("\\t", "\t"),
    );
    exitCode = error?.[0] ?? 0;
  }
  return exitCode;
}

async function transfer(text: string, options: Options, process: Process, access: NetworkAccess): Promise<Transfer> {
  const { host: { platform: { clock } }, signal } = process;
  const deadline = { timeoutMs: options.timeoutMs("m"), connectMs: options.timeoutMs("connect-timeout"), signal };
  const request = {
    method: options.get("X") ?? (options.has("I") ? "HEAD" : options.has("d") ? "POST" : "GET"),
    headers: { "user-agent": options.get("A") ?? "curl/7.88.1", accept: "*/*", ...headersOf(options.all("H")) },
    body: options.all("d").join("&"),
  };
  const startedAtMs = clock.monotonic();
  let url = /^[^/]*:$/.test(text) ? null : urlOf(text);
  let output = "";
  for (let redirects = 0; redirects <= maxRedirects; redirects++) {
    if (url === null) return { error: [3, "URL using bad/illegal format or missing URL"] };
    const ip = await lookUp(access, url.hostname, deadline);
    const result: HttpResponse | NetworkFailure = typeof ip === "string"
      ? await sendTo(access, { url, ip }, request, deadline)
      : ip;
    if ("failure" in result) return { error: errorOf(result, url, Math.round(clock.monotonic() - startedAtMs)) };
    if (result.caveat) process.notModelled(result.caveat, { keepsOutcome: true });
    const { status, headers: { location }, body } = result;
    if (status >= 400 && options.has("f")) {
      return { status, error: [22, `The requested URL returned error: ${status}`] };
    }
    if (options.has("i") || options.has("I")) output += `${headLinesOf(result).join("\r\n")}\r\n\r\n`;
    if (location === undefined || !options.has("L")) {
      return { status, output: options.has("I") ? output : output + body };
    }
    if (options.has("d")) throw new NotModelled("a redirect of a request with data");
    url = urlOf(location, url);
  }
  return { error: [47, `Maximum (${maxRedirects}) redirects followed`] };
}

function errorOf({ failure, isConnected }: NetworkFailure, url: URL, elapsedMs: number): readonly [number, string] {
  if (failure === "unknownHost") return [6, `Could not resolve host: ${url.hostname}`];
  if (failure === "emptyReply") return [52, "Empty reply from server"];
  if (isConnected) return [28, `Operation timed out after ${elapsedMs} milliseconds with 0 bytes received`];
  if (failure === "timeout") return [28, `Connection timed out after ${elapsedMs} milliseconds`];
  return [
    7,
    `Failed to connect to ${url.hostname} port ${portOf(url)} after ${elapsedMs} ms: Couldn't connect to server`,
  ];
}
