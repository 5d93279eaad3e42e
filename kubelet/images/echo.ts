/**
 * `sauropod.dev/echo`: an HTTP server on $POD_IP:$PORT (default 8080; 0 takes a free port) that responds with the pod's identity and the
 * request. `/healthz` returns ok, and `Accept: application/json` selects JSON. With $UPSTREAM it first asks the Service of that
 * name, and with $WORK_MS it computes for that long. It has no imports, to start fast.
 */
const hostname = Deno.env.get("POD_IP") ?? "127.0.0.1";
const port = Number(Deno.env.get("PORT") ?? "8080");
const pod = Deno.env.get("POD_NAME") ?? Deno.env.get("HOSTNAME") ?? "";
const greeting = Deno.env.get("GREETING");
const upstream = Deno.env.get("UPSTREAM");
const workMs = Number(Deno.env.get("WORK_MS") ?? "0");
const upstreamTimeoutMs = 2000;
/** How long new connections are still accepted after SIGTERM, while the proxies learn of the termination. */
const propagationMs = 1000;
/** How long in-flight requests may take after that. */
const drainMs = 2000;
/** Larger request bodies are truncated in the echo. */
const maxBodyBytes = 64 * 1024;
let isShuttingDown = false;

async function bodyOf(request: Request): Promise<string> {
  if (request.body === null) return "";
  const decoder = new TextDecoder();
  let text = "";
  let bytes = 0;
  for await (const chunk of request.body) {
    bytes += chunk.length;
    if (bytes > maxBodyBytes) break;
    text += decoder.decode(chunk, { stream: true });
  }
  return text;
}

/** Each request has its own connection, so that the proxy picks an endpoint for each. */
const http = upstream === undefined ? undefined : Deno.createHttpClient({ poolMaxIdlePerHost: 0 });

/** Finds a Service by the variables `NAME_SERVICE_HOST` and `NAME_SERVICE_PORT`, which need no DNS. */
async function isAnswering(service: string): Promise<boolean> {
  const prefix = `${service.toUpperCase().replaceAll("-", "_")}_SERVICE`;
  const url = `http://${Deno.env.get(`${prefix}_HOST`) ?? service}:${Deno.env.get(`${prefix}_PORT`) ?? "8080"}/`;
  const options = { signal: AbortSignal.timeout(upstreamTimeoutMs), ...http && { client: http } };
  return await fetch(url, options).then((response) => response.text().then(() => response.ok)).catch(() => false);
}

async function answer(request: Request, remote: string): Promise<Response> {
  const url = new URL(request.url);
  if (url.pathname === "/healthz") return new Response("ok", { headers: { "x-pod": pod } });
  if (upstream !== undefined && !await isAnswering(upstream)) {
    return new Response(`${upstream} does not answer\n`, { status: 502, headers: { "x-pod": pod } });
  }
  for (const until = performance.now() + workMs; performance.now() < until;);
  const headers = Object.fromEntries(request.headers);
  const body = await bodyOf(request);
  const facts = {
    pod,
    namespace: Deno.env.get("POD_NAMESPACE") ?? "",
    node: Deno.env.get("NODE_NAME") ?? "",
    address: `${hostname}:${server.addr.port}`,
    ...(greeting === undefined ? {} : { greeting }),
    request: { method: request.method, path: url.pathname + url.search, remote, headers, body },
  };
  console.log(`${request.method} ${url.pathname} from ${remote}`);
  if ((headers.accept ?? "").includes("application/json")) return Response.json(facts);
  const lines = [
    ...(greeting === undefined ? [] : [greeting]),
    `pod: ${facts.pod}`,
    `namespace: ${facts.namespace}`,
    `node: ${facts.node}`,
    `address: ${facts.address}`,
    `${request.method} ${facts.request.path} from ${remote}`,
    ...Object.entries(headers).map(([name, value]) => `${name}: ${value}`),
    ...(body === "" ? [] : ["", body]),
  ];
  return new Response(lines.join("\n") + "\n", { headers: { "x-pod": pod } });
}

const server = Deno.serve({
  hostname,
  port,
  onListen: ({ port }) => console.log(`${pod} listens on ${hostname}:${port}`),
}, async (request, info) => {
  const response = await answer(request, info.remoteAddr.hostname);
  // Make keep-alive clients reconnect, so that they reach another pod.
  if (isShuttingDown) response.headers.set("connection", "close");
  return response;
});

function end(): void {
  if (isShuttingDown) return;
  isShuttingDown = true;
  console.log("SIGTERM: ending");
  setTimeout(() => {
    // Finish in-flight requests, but do not let idle connections delay the exit.
    setTimeout(() => Deno.exit(0), drainMs);
    void server.shutdown().then(() => Deno.exit(0));
  }, propagationMs);
}

Deno.addSignalListener("SIGTERM", end);
Deno.addSignalListener("SIGINT", end);
