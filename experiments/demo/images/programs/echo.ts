/** A model of kubelet/images/echo.ts. */
import { defaultEchoPort } from "../../../../kubelet/portable.ts";
import type { Process } from "../../shell/types.ts";
import { maxCallDepth } from "../limits.ts";
import { type Call, failure, type Timed } from "../sockets.ts";
import type { HttpRequest, HttpResult } from "../types.ts";
import { responseOf, withHeaders } from "./http.ts";
import { fail, type ProgramSystem } from "./system.ts";

const upstreamTimeoutMs = 2_000;
const propagationMs = 1_000;

export async function echoServer(process: Process, system: ProgramSystem): Promise<number> {
  const { env, host: { platform: { clock, timers } } } = process;
  const { POD_NAME: pod = "", POD_NAMESPACE: namespace, NODE_NAME: node, GREETING: greeting, UPSTREAM: upstream } = env;
  const port = Number(env["PORT"] ?? defaultEchoPort);
  const address = `${system.client.ip}:${port}`;
  const text = (status: number, body: string) =>
    withHeaders(responseOf(status, "text/plain;charset=UTF-8", body, clock.now()), { "x-pod": pod });

  function http(request: HttpRequest, call: Call): Timed<HttpResult> {
    const { method, path, body } = request;
    const pathname = path.replace(/\?.*/s, "");
    if (pathname === "/healthz") return text(200, "ok");
    const asked = upstream === undefined ? undefined : ask(upstream, env, system, call);
    if (asked && "failure" in asked && asked.failure === "notModelled") return asked;
    const waitedMs = Math.min(upstreamTimeoutMs, asked?.latencyMs ?? 0);
    if (asked && ("failure" in asked || asked.status >= 300 || waitedMs === upstreamTimeoutMs)) {
      return { ...text(502, `${upstream} does not answer\n`), latencyMs: waitedMs };
    }
    const latencyMs = waitedMs + Math.max(0, Number(env["WORK_MS"]) || 0);
    if (!call.isLogged) return { status: 200, headers: {}, body: "", latencyMs };
    process.stdout(`${method} ${pathname} from ${call.from}\n`);
    const headers = Object.entries(request.headers).sort();
    if (request.headers["accept"]?.includes("application/json")) {
      const echoed = { method, path, remote: call.from, headers: Object.fromEntries(headers), body };
      const facts = JSON.stringify({ pod, namespace, node, address, greeting, request: echoed });
      return { ...responseOf(200, "application/json", facts, clock.now()), latencyMs };
    }
    const lineOf = ([name, value]: [string, unknown]) => `${name}: ${value}`;
    const lines = [
      ...greeting === undefined ? [] : [greeting],
      ...Object.entries({ pod, namespace, node, address }).map(lineOf),
      `${method} ${path} from ${call.from}`,
      ...headers.map(lineOf),
      ...body === "" ? [] : ["", body],
    ];
    return { ...text(200, `${lines.join("\n")}\n`), latencyMs };
  }

  using listener = system.listen(port, { http, refusesLoopback: true });
  if (listener === null) {
    return fail(process, "error: Uncaught (in promise) AddrInUse: Address already in use (os error 98)");
  }
  process.stdout(`${pod} listens on ${address}\n`);
  await system.untilTerminated(process);
  process.stdout("SIGTERM: ending\n");
  await timers.sleep(propagationMs, process.signal);
  return 0;
}

function ask(service: string, env: Process["env"], { network, client }: ProgramSystem, call: Call): Timed<HttpResult> {
  if (call.depth > maxCallDepth) return failure("timeout", Infinity);
  const prefix = `${service.toUpperCase().replaceAll("-", "_")}_SERVICE`;
  const host = env[`${prefix}_HOST`] ?? service;
  const port = Number(env[`${prefix}_PORT`] ?? defaultEchoPort);
  const ip = network.resolve(client, host, call.random);
  if (typeof ip !== "string") return ip;
  const request = { method: "GET", path: "/", headers: { host: `${host}:${port}`, "user-agent": "Deno" }, body: "" };
  return network.exchange(client, { ip, port }, request, call);
}
