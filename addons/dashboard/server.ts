import { asRecord, type Json, text } from "../../api/json_value.ts";
import * as status from "../../api/status.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import { chunksOf } from "../../client/wire.ts";
import { readUpTo } from "../../platform/async/mod.ts";
import type { Address, Component, Platform, RequestContext } from "../../platform/mod.ts";
import { contentTypeOf } from "./core/content_types.ts";
import { rejectionReason, securityHeaders } from "./core/guard.ts";
import * as limits from "./limits.ts";
import { requirePermission, type Session, SessionStore } from "./sessions.ts";
import { asApiError, relayBody, relayExec } from "./sockets.ts";
import { faultActions, type PageFiles, type Plane, sessionHeader, socketProtocol } from "./types.ts";
import { type Credentials, UserApiClient } from "./upstream.ts";

export interface DashboardOptions {
  readonly address: Address;
  readonly cluster: { readonly name: string; readonly server: string; readonly ca: string | undefined };
  readonly files: PageFiles;
  /** The kubeconfig's user, or null if every user must sign in with a token. */
  readonly owner: { readonly namespace: string; credentials(): Promise<Credentials> } | null;
  readonly plane: Plane | null;
}

export interface Dashboard extends Component {
  /** Returns a URL that signs in as the owner. The key is in the fragment, which browsers never send. */
  link(uses: "once" | "always"): Promise<string>;
}

/** Serves the page and proxies its requests to the API with the signed-in user's credentials. */
export function startDashboard(
  { address, cluster, files, owner, plane }: DashboardOptions,
  { network, clock, timers, random }: Pick<Platform, "network" | "clock" | "timers" | "random">,
): Dashboard {
  const sessions = new SessionStore({ clock, random });
  const keys = new Map<string, "once" | "always">();
  // Token users need their own client: an apiserver would prefer the owner's client certificate to the token.
  const tokenClient = network.http.client({ tls: cluster.ca === undefined ? {} : { ca: cluster.ca } });

  function credentialsOf({ key, token }: Json): NonNullable<DashboardOptions["owner"]> {
    if (typeof token === "string") {
      if (!/^[!-~]+$/.test(token)) throw status.badRequest("A token is one word of ASCII characters");
      return { namespace: "", credentials: async () => ({ client: tokenClient, token }) };
    }
    const uses = keys.get(text(key));
    if (owner === null || uses === undefined) throw status.unauthorized("This link is no longer valid");
    if (uses === "once") keys.delete(text(key));
    return owner;
  }

  async function signIn(given: Json): Promise<Session> {
    const who = credentialsOf(given);
    const upstream = new UserApiClient(cluster.server, who.credentials, timers);
    const user = await upstream.user();
    const namespace = who.namespace || (/^system:serviceaccount:([^:]+):/.exec(user)?.[1] ?? "");
    return sessions.open({ user, namespace, cluster: cluster.name, hasPlane: plane !== null }, upstream);
  }

  function openSocket(request: Request, { pathname, searchParams }: URL, context: RequestContext): Response {
    const session = sessions.use(request.headers.get("sec-websocket-protocol")?.split(/, */)[1] ?? "");
    const path = searchParams.get("path") ?? "";
    if (!path.startsWith("/")) throw status.badRequest("path must begin with a slash");
    if (session.sockets.size >= limits.socketsPerSessionMax) {
      throw status.tooManyRequests("Too many streams are open", 1);
    }
    const { response, channel } = context.upgradeWebSocket(request, socketProtocol);
    if (pathname === "/exec") void relayExec(channel, session, { path, first: searchParams.get("first") });
    else void relayBody(channel, session, { path, accept: searchParams.get("accept") ?? "*/*" }, timers);
    return response;
  }

  async function handle(request: Request, context: RequestContext): Promise<Response> {
    const { method, headers } = request;
    const url = new URL(request.url);
    const rejection = rejectionReason(
      { host: headers.get("host") ?? url.host, origin: headers.get("origin") },
      owner !== null,
    );
    if (rejection !== null) return json(status.failure("Forbidden", rejection), 403);
    const route = `${method} ${url.pathname}`;
    const file = method === "GET" ? fileResponse(files, url.pathname.slice(1) || "index.html") : null;
    if (file !== null) return file;
    if (route === "GET /livez" || route === "GET /readyz") return json("ok");
    if (route === "GET /stream" || route === "GET /exec") return openSocket(request, url, context);
    if (route === "POST /session") {
      const { id, identity } = await signIn(await readJson(request));
      return json({ id, identity });
    }

    const session = sessions.use(headers.get(sessionHeader) ?? "");
    if (url.pathname.startsWith("/k8s/")) return await proxyToApi(request, url.pathname.slice(4) + url.search, session);
    if (route === "GET /session") return json(session.identity);
    if (route === "DELETE /session") {
      sessions.close(session);
      return json({});
    }
    if (route === "GET /plane" && plane !== null) {
      await requirePermission(session, "look", clock);
      const view = await plane.view();
      // The account names the workloads of all namespaces.
      return json(session.granted.has("listPods") ? view : { ...view, story: undefined });
    }
    if (route === "POST /faults" && plane !== null) {
      const requestJson = await readJson(request);
      const action = faultActions.find((each) => each === requestJson.action);
      if (action === undefined) throw status.badRequest(`action must be one of ${faultActions.join(", ")}`);
      await requirePermission(session, action === "heal" ? "heal" : "break", clock);
      await plane.inject({ action, target: text(requestJson.target) }, session.identity.user);
      return json({});
    }
    throw status.pathNotFound();
  }

  const httpListener = network.http.serve({
    address,
    handler: (request, context) =>
      handle(request, context).catch((cause) => {
        const error = asApiError(cause);
        return json(error.status, error.code);
      }),
  });
  return {
    ready: httpListener.then(() => {}),
    async link(uses) {
      const key = random.bytes(24).toHex();
      keys.set(key, uses);
      return `${(await httpListener).url}/#key=${key}`;
    },
    async stop() {
      sessions.closeAll();
      await httpListener.then((listener) => listener.close(), () => {});
      tokenClient.close();
    },
  };
}

/** Proxies a request. Headers are allowlisted, so the page cannot impersonate users and the API cannot set cookies. */
async function proxyToApi(request: Request, path: string, { upstream }: Session): Promise<Response> {
  const body = await readBody(request, limits.bodyBytesMax);
  const pickHeaders = (headers: Headers, ...names: string[]) =>
    Object.fromEntries([...headers].filter(([name]) => names.includes(name)));
  const answer = await upstream.fetch(path, {
    method: request.method,
    headers: pickHeaders(request.headers, "accept", "content-type"),
    body: body.length === 0 ? null : body,
  });
  const headers = { ...securityHeaders, ...pickHeaders(answer.headers, "content-type") };
  return new Response(answer.body, { status: answer.status, headers });
}

function fileResponse(files: PageFiles, name: string): Response | null {
  const bytes = files.get(name);
  const type = contentTypeOf(name);
  if (bytes === undefined || type === undefined) return null;
  return new Response(bytes, { headers: { ...securityHeaders, "content-type": type, "content-encoding": "gzip" } });
}

function json(value: unknown, code = 200): Response {
  return Response.json(value, { status: code, headers: securityHeaders });
}

async function readBody({ body }: Request, bytesMax: number): Promise<Uint8Array<ArrayBuffer>> {
  const bytes = await readUpTo(chunksOf(body), bytesMax);
  if (bytes === null) throw status.requestEntityTooLarge(`limit is ${bytesMax}`);
  return bytes;
}

async function readJson(request: Request): Promise<Json> {
  const bytes = await readBody(request, limits.dashboardBodyBytesMax);
  try {
    return asRecord(JSON.parse(fromUtf8(bytes)));
  } catch {
    throw status.badRequest("The body is not JSON");
  }
}
