/**
 * `sauropod.dev/guestbook`: one program with three roles, selected by the first argument or $ROLE.
 *
 * - `leader` stores the entries in memory. GET /entries?after=N&epoch=E&waitMs=T long-polls up to T for entries after
 *   N. POST /entries {key, text} adds one, unless the key already exists.
 * - `follower` replicates them from the Service guestbook-leader and serves GET /entries.
 * - `frontend` serves a page at / and an API at /api/entries. It writes to guestbook-leader and reads from
 *   guestbook-follower, both found through the Service environment variables.
 *
 * All serve /healthz and /readyz on $POD_IP:$PORT (default 8080). It has no imports, to start fast.
 */
const role = Deno.args[0] ?? Deno.env.get("ROLE") ?? "";
const hostname = Deno.env.get("POD_IP") ?? "127.0.0.1";
const port = Number(Deno.env.get("PORT") ?? "8080");
const pod = Deno.env.get("POD_NAME") ?? Deno.env.get("HOSTNAME") ?? role;

/** How long new connections are still accepted after SIGTERM, while the proxies learn of the termination. */
const propagationMs = 1000;
/** How long in-flight requests may take after that. */
const drainMs = 2000;
/** Older entries are dropped. */
const maxEntries = 1000;
const maxTextLength = 500;
const maxBodyBytes = 8 * 1024;
/** The timeout of a follower's long poll. */
const longPollMs = 10_000;
const requestTimeoutMs = 3000;
/** The attempts per request to a Service. Each opens a new connection, which may reach another pod. */
const maxTries = 3;
const retryMs = 200;

interface Entry {
  readonly id: number;
  readonly key: string;
  readonly text: string;
  /** The creation time in RFC 3339 format. */
  readonly time: string;
}

interface Page {
  /** Changes when the leader restarts, which also resets the entry IDs. */
  readonly epoch: string;
  readonly entries: readonly Entry[];
}

interface Role {
  ready(): boolean;
  handle(request: Request, url: URL): Promise<Response>;
  /** Called at shutdown to complete any pending long polls. */
  end(): void;
}

/** Set after SIGTERM. Responses then close their connection, so that clients reconnect to another pod. */
let isShuttingDown = false;

class RequestError extends Error {
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Returns a Service's URL from the variables `NAME_SERVICE_HOST` and `NAME_SERVICE_PORT`. */
function serviceUrl(name: string): string {
  const prefix = `${name.toUpperCase().replaceAll("-", "_")}_SERVICE`;
  const host = Deno.env.get(`${prefix}_HOST`);
  const servicePort = Deno.env.get(`${prefix}_PORT`);
  if (host !== undefined && servicePort !== undefined) return `http://${host}:${servicePort}`;
  console.error(`${prefix}_HOST and ${prefix}_PORT are not set: create the Service ${name} before this pod`);
  Deno.exit(1);
}

/** Connection pooling is disabled, so that the proxy picks an endpoint for each request. */
const http = Deno.createHttpClient({ poolMaxIdlePerHost: 0 });

/** Sends a request to a Service with retries, so the request must be idempotent. */
async function fetchWithRetries(url: string, init: RequestInit = {}, timeoutMs = requestTimeoutMs): Promise<Response> {
  for (let tries = 1;; tries++) {
    try {
      const signal = AbortSignal.timeout(timeoutMs);
      const options: RequestInit & { client: Deno.HttpClient } = { ...init, client: http, signal };
      const response = await fetch(url, options);
      if (response.status < 500 || tries === maxTries) return response;
      await response.body?.cancel();
    } catch (error) {
      if (tries === maxTries) throw new RequestError(503, `${url}: ${error instanceof Error ? error.message : error}`);
    }
    await new Promise((resolve) => setTimeout(resolve, retryMs));
  }
}

async function textOf(request: Request): Promise<string> {
  const decoder = new TextDecoder();
  let text = "";
  let bytes = 0;
  for await (const chunk of request.body ?? []) {
    bytes += chunk.length;
    if (bytes > maxBodyBytes) throw new RequestError(413, `a body may have ${maxBodyBytes} bytes`);
    text += decoder.decode(chunk, { stream: true });
  }
  return text;
}

/** Parses and validates the entry in a request's JSON body. */
async function entryOf(request: Request): Promise<{ key: string; text: string }> {
  let body: unknown;
  try {
    body = JSON.parse(await textOf(request));
  } catch (error) {
    if (error instanceof RequestError) throw error;
    throw new RequestError(400, "the body is not JSON");
  }
  const { text, key } = (body ?? {}) as { text?: unknown; key?: unknown }; // Validated below.
  if (typeof text !== "string" || text.trim() === "" || text.length > maxTextLength) {
    throw new RequestError(400, `"text" must be a string of 1 to ${maxTextLength} characters`);
  }
  return { text, key: typeof key === "string" ? key.slice(0, 64) : crypto.randomUUID() };
}

function createLeader(): Role {
  const epoch = crypto.randomUUID();
  let entries: Entry[] = [];
  let lastId = 0;
  const waiting = new Set<() => void>();
  function wakeAll(): void {
    for (const wake of [...waiting]) wake();
  }
  function add(key: string, text: string): Entry {
    const known = entries.find((each) => each.key === key);
    if (known !== undefined) return known;
    const entry = { id: ++lastId, key, text, time: new Date().toISOString() };
    entries = [...entries, entry].slice(-maxEntries);
    wakeAll();
    return entry;
  }
  async function page(url: URL): Promise<Page> {
    const same = url.searchParams.get("epoch") === epoch;
    const after = same ? Number(url.searchParams.get("after") ?? "0") : 0;
    const waitMs = Math.min(longPollMs, Number(url.searchParams.get("waitMs") ?? "0"));
    if (same && after >= lastId && waitMs > 0 && !isShuttingDown) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(done, waitMs);
        function done(): void {
          clearTimeout(timer);
          waiting.delete(done);
          resolve();
        }
        waiting.add(done);
      });
    }
    return { epoch, entries: entries.filter((each) => each.id > after) };
  }
  return {
    ready: () => true,
    end: wakeAll,
    async handle(request, url) {
      if (url.pathname !== "/entries") throw new RequestError(404, "not found");
      if (request.method === "GET") return Response.json(await page(url));
      if (request.method !== "POST") throw new RequestError(405, "GET or POST");
      const { key, text } = await entryOf(request);
      return Response.json(add(key, text), { status: 201 });
    },
  };
}

function createFollower(): Role {
  const leader = serviceUrl("guestbook-leader");
  let copy: Page | null = null;
  async function replicate(): Promise<void> {
    const query = new URLSearchParams({ waitMs: String(longPollMs) });
    if (copy !== null) {
      query.set("epoch", copy.epoch);
      query.set("after", String(copy.entries.at(-1)?.id ?? 0));
    }
    const response = await fetchWithRetries(`${leader}/entries?${query}`, {}, longPollMs + requestTimeoutMs);
    if (!response.ok) throw new Error(`${leader}: ${response.status} ${await response.text()}`);
    const { epoch, entries } = await response.json() as Page; // The leader is trusted.
    if (copy?.epoch !== epoch) console.log(`copied ${entries.length} entries of ${leader}, epoch ${epoch}`);
    const before = copy?.epoch === epoch ? copy.entries : [];
    copy = { epoch, entries: [...before, ...entries].slice(-maxEntries) };
  }
  async function follow(): Promise<void> {
    while (!isShuttingDown) {
      try {
        await replicate();
      } catch (error) {
        console.error(`not replicated: ${error instanceof Error ? error.message : error}`);
        await new Promise((resolve) => setTimeout(resolve, retryMs));
      }
    }
  }
  void follow();
  return {
    // After the first sync it stays ready even if the leader is down, because stale entries are better than none.
    ready: () => copy !== null,
    end() {},
    async handle(request, url) {
      if (url.pathname !== "/entries") throw new RequestError(404, "not found");
      if (request.method !== "GET") throw new RequestError(405, "a follower only reads");
      if (copy === null) throw new RequestError(503, "nothing has been copied from the leader yet");
      return Response.json(copy);
    },
  };
}

function createFrontend(): Role {
  const leader = serviceUrl("guestbook-leader");
  const follower = serviceUrl("guestbook-follower");
  async function forwardResponse(response: Response): Promise<Response> {
    const body = await response.text();
    const headers = { "content-type": "application/json", "x-backend": response.headers.get("x-pod") ?? "" };
    return new Response(body, { status: response.status, headers });
  }
  return {
    // Readiness ignores the backends, so that the page can still report their outage.
    ready: () => true,
    end() {},
    async handle(request, url) {
      if (url.pathname === "/" && request.method === "GET") {
        const policy = "default-src 'none'; connect-src 'self'; script-src 'unsafe-inline'; style-src 'unsafe-inline'";
        const headers = { "content-type": "text/html; charset=utf-8", "content-security-policy": policy };
        return new Response(page, { headers });
      }
      if (url.pathname !== "/api/entries") throw new RequestError(404, "not found");
      if (request.method === "GET") return await forwardResponse(await fetchWithRetries(`${follower}/entries`));
      if (request.method !== "POST") throw new RequestError(405, "GET or POST");
      // The key makes the POST idempotent, so it is safe to retry.
      const body = JSON.stringify(await entryOf(request));
      return await forwardResponse(await fetchWithRetries(`${leader}/entries`, { method: "POST", body }));
    },
  };
}

const page = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Guestbook</title>
<style>
body { font: 1rem/1.5 system-ui, sans-serif; max-width: 40rem; margin: 2rem auto; padding: 0 1rem }
form { display: flex; gap: .5rem }
input { flex: 1; font: inherit; padding: .4rem }
button { font: inherit; padding: .4rem 1rem }
li time, #from { color: #666; font-size: .8rem }
</style>
<h1>Guestbook</h1>
<form id="form">
<input id="text" aria-label="Entry" placeholder="Say something" maxlength="${maxTextLength}" required autofocus>
<button>Sign</button>
</form>
<ul id="list" aria-live="polite"></ul>
<p id="from" role="status"></p>
<script>
const by = (id) => document.getElementById(id);
async function load() {
  try {
    const response = await fetch("api/entries", { cache: "no-store" });
    const body = await response.json();
    if (!response.ok) throw new Error(body.error);
    by("list").replaceChildren(...body.entries.slice(-50).reverse().map((entry) => {
      const item = document.createElement("li");
      const time = document.createElement("time");
      time.textContent = " " + new Date(entry.time).toLocaleTimeString();
      item.append(entry.text, time);
      return item;
    }));
    const { headers } = response;
    by("from").textContent = "served by " + headers.get("x-pod") + ", read from " + headers.get("x-backend");
  } catch (error) {
    by("from").textContent = String(error.message);
  }
}
by("form").addEventListener("submit", async (event) => {
  event.preventDefault();
  const text = by("text").value;
  const response = await fetch("api/entries", { method: "POST", body: JSON.stringify({ text }) });
  if (response.ok) by("text").value = "";
  else by("from").textContent = (await response.json()).error;
  await load();
});
setInterval(load, 2000);
load();
</script>
`;

const roles: Readonly<Record<string, () => Role>> = {
  leader: createLeader,
  follower: createFollower,
  frontend: createFrontend,
};
const create = Object.hasOwn(roles, role) ? roles[role] : undefined;
if (create === undefined) {
  console.error(`role "${role}": give "leader", "follower" or "frontend" as the argument or in $ROLE`);
  Deno.exit(1);
}
const self = create();

async function answer(request: Request): Promise<Response> {
  const url = new URL(request.url);
  if (url.pathname === "/healthz") return new Response("ok");
  if (url.pathname === "/readyz") {
    return self.ready() ? new Response("ok") : new Response("not ready", { status: 503 });
  }
  try {
    return await self.handle(request, url);
  } catch (error) {
    const status = error instanceof RequestError ? error.status : 500;
    const message = error instanceof Error ? error.message : String(error);
    console.error(`${request.method} ${url.pathname}: ${status} ${message}`);
    return Response.json({ error: message }, { status });
  }
}

const server = Deno.serve({
  hostname,
  port,
  onListen: () => console.log(`${role} ${pod} listens on ${hostname}:${port}`),
}, async (request) => {
  const response = await answer(request);
  response.headers.set("x-pod", pod);
  if (isShuttingDown) response.headers.set("connection", "close");
  return response;
});

function end(): void {
  if (isShuttingDown) return;
  isShuttingDown = true;
  console.log("SIGTERM: ending");
  self.end();
  setTimeout(() => {
    setTimeout(() => Deno.exit(0), drainMs);
    void server.shutdown().then(() => Deno.exit(0));
  }, propagationMs);
}

Deno.addSignalListener("SIGTERM", end);
Deno.addSignalListener("SIGINT", end);
