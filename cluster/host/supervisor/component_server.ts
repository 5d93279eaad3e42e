import type { DelegatedAuth } from "../../../client/mod.ts";
import { measureChecks } from "../../../platform/deno/mod.ts";
import {
  type HttpHandler,
  type HttpListener,
  type Metrics,
  metricsContentType,
  type Platform,
  type RequestContext,
  type TlsIdentity,
} from "../../../platform/mod.ts";

const healthTypes = ["healthz", "livez", "readyz"] as const;

export interface ComponentServerOptions {
  /** The URL to listen on, such as `https://127.64.0.10:10259/metrics`. */
  readonly url: string;
  /** Enables HTTPS with authorization. If omitted, plain HTTP is served without authentication. */
  readonly secure?: { readonly tls: TlsIdentity; readonly auth: DelegatedAuth };
  readonly isReady: () => boolean;
}

export async function serveComponent(
  { url, secure, isReady }: ComponentServerOptions,
  { network, metrics }: Pick<Platform, "network" | "metrics">,
): Promise<HttpListener> {
  const { host } = new URL(url);
  return await network.http.serve({
    address: `tcp:${host}`,
    ...(secure === undefined ? {} : { tls: { ...secure.tls, clientCertificates: true } }),
    handler: componentHandler({ metrics, isReady, auth: secure?.auth ?? null }),
  });
}

/**
 * Serves /healthz, /livez and /readyz without authentication, like upstream's `--authorization-always-allow-paths`, and
 * /metrics and /metrics/slis to authorized clients.
 * @param auth null disables authorization
 */
export function componentHandler(
  { metrics, isReady, auth }: { metrics: Metrics; isReady: () => boolean; auth: DelegatedAuth | null },
): HttpHandler {
  const ping = () => true;
  const health = measureChecks({ healthz: { ping }, livez: { ping }, readyz: { started: isReady } });
  return async (request: Request, { peer }: RequestContext) => {
    const { pathname: path } = new URL(request.url);
    if (request.method !== "GET" && request.method !== "HEAD") return plain(405, "Method Not Allowed");
    const type = healthTypes.find((each) => path === `/${each}`);
    if (type !== undefined) {
      return Object.values(health.checks[type]).every((check) => check()) ? plain(200, "ok") : plain(503, "not ready");
    }
    const verb = request.method.toLowerCase();
    const access = await auth?.check(
      { request, peer },
      { nonResourceAttributes: { path, verb } },
      `${verb} path "${path}"`,
    ) ?? { allowed: true };
    if (!access.allowed) return plain(access.status, access.message);
    if (path !== "/metrics" && path !== "/metrics/slis") return plain(404, "404 page not found");
    return new Response(path === "/metrics" ? metrics.text() : health.slis(), {
      headers: { "content-type": metricsContentType },
    });
  };
}

function plain(status: number, text: string): Response {
  return new Response(text, {
    status,
    headers: { "content-type": "text/plain; charset=utf-8", "x-content-type-options": "nosniff" },
  });
}
