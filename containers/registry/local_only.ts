import type { HttpHandler } from "../../platform/mod.ts";
import { isLoopback } from "../images/remote/hosts.ts";
import { RegistryError } from "./errors.ts";

/**
 * Protects an unauthenticated registry from web pages. It rejects requests with an Origin header (cross-site POSTs to
 * 127.0.0.1) or a non-loopback Host (DNS rebinding). Docker, Skopeo and containerd send no Origin.
 */
export function localOnly(handler: HttpHandler): HttpHandler {
  return async (request, context) => {
    const host = request.headers.get("host") ?? new URL(request.url).host;
    if (isLoopback(host.toLowerCase()) && !request.headers.has("origin")) return await handler(request, context);
    await request.body?.cancel().catch(() => {});
    return new RegistryError("DENIED", "this registry answers only as localhost or 127.0.0.1, and to no web page")
      .response();
  };
}
